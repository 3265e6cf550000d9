extension String {
  /// Whether the text is one line of at most so many bytes in UTF-8. It may have letters of any script, but nothing
  /// invisible, so it is safe to print on a terminal.
  public func isSingleLine(maximumBytes: Int) -> Bool {
    let invisible: [Unicode.GeneralCategory] = [.control, .format, .lineSeparator, .paragraphSeparator]
    return utf8.count <= maximumBytes && !unicodeScalars.contains { invisible.contains($0.properties.generalCategory) }
  }
}
