extension [String] {
  /// The first few names, and how many more there are.
  package var excerpt: String {
    let shown = 6
    return prefix(shown).joined(separator: ", ") + (count > shown ? " and \(count - shown) more" : "")
  }
}
