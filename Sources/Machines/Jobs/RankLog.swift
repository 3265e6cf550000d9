/// Joins the logs of a job's machines into one.
package enum RankLog {
  /// The part of a machine's new output that can be shown now, with the rank before each line.
  ///
  /// - Parameter takesAll: whether to take a last line that has no end, because no more of it will come or fit.
  /// - Returns: the text, and how many of `bytes` it has used.
  package static func lines(
    of bytes: ArraySlice<UInt8>, rank: Int, takesAll: Bool
  ) -> (text: [UInt8], byteCount: Int) {
    let newline = UInt8(ascii: "\n")
    // A progress bar ends its line with a carriage return alone.
    let lastEnd = bytes.lastIndex { $0 == newline || $0 == UInt8(ascii: "\r") }
    let used = takesAll ? bytes : bytes[..<(lastEnd.map { $0 + 1 } ?? bytes.startIndex)]
    var lines = used.split(separator: newline, omittingEmptySubsequences: false)
    if lines.last?.isEmpty == true { lines.removeLast() }
    let prefix = Array("(rank \(rank)) ".utf8)
    return (lines.flatMap { prefix + $0 + [newline] }, used.count)
  }
}
