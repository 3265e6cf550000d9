extension [String] {
  /// The first few names, and how many more there are.
  package var excerpt: String { excerpt(upTo: 6) }

  package func excerpt(upTo shown: Int) -> String {
    prefix(shown).joined(separator: ", ") + (count > shown ? " and \(count - shown) more" : "")
  }
}
