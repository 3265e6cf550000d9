extension String {
  /// The longest text that an error quotes whole, in bytes: more than any name, address or id has.
  package static let maximumExcerptBytes = 160

  /// The text as an error quotes it: of a longer one only the beginning, and how long it is. So an error about a file
  /// or a request is short, whatever is in it.
  package var excerpt: String {
    guard utf8.count > Self.maximumExcerptBytes else { return self }
    // The index is rounded down to a whole scalar.
    let end = utf8.index(startIndex, offsetBy: Self.maximumExcerptBytes)
    return "\(String(unicodeScalars[..<end]))… (\(utf8.count) bytes)"
  }
}
