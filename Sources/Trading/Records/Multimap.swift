/// A set of values for each key. A key without values is removed.
public struct Multimap<Key: Hashable & Sendable, Value: Hashable & Sendable>: Sendable {
  private var sets: [Key: Set<Value>] = [:]

  /// A map without keys.
  public init() {}

  /// The keys that have values, in any order.
  public var keys: some Collection<Key> { sets.keys }

  /// A key's values.
  public subscript(key: Key) -> Set<Value> { sets[key] ?? [] }

  /// Removes a key with its values.
  public mutating func removeAll(under key: Key) { sets[key] = nil }

  /// Adds a value under a key, or removes it.
  public mutating func set(_ value: Value, under key: Key, isMember: Bool) {
    if isMember {
      sets[key, default: []].insert(value)
    } else if sets[key]?.remove(value) != nil, sets[key]?.isEmpty == true {
      sets[key] = nil
    }
  }
}
