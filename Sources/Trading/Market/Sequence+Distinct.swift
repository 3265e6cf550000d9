extension Sequence {
  /// The first element with each key, in their order.
  package func distinct<Key: Hashable>(by key: (Element) -> Key) -> [Element] {
    var seen: Set<Key> = []
    return filter { seen.insert(key($0)).inserted }
  }

  /// The elements in their order, without repetitions.
  package func distinct() -> [Element] where Element: Hashable { distinct(by: \.self) }
}
