import NodeConsole

/// The lines directly above the prompt, which are redrawn in place. Without a scroll region or an alternate screen, the
/// scrollback stays as it is.
struct PromptArea {
  private static let eraseLine: String = "\u{1B}[K"
  /// From the first column of the first row, tmux would move what is erased to the scrollback.
  private static let eraseBelow: String = "\u{1B}[K\u{1B}[C\u{1B}[J\r"

  private(set) var lines: [String] = []

  /// The characters that replace the area, write notices above it, and leave the cursor where the prompt begins.
  ///
  /// - Parameters:
  ///   - cursor: how many columns the prompt and the text before the cursor take.
  ///   - columns: the terminal's present width. A terminal that was made narrower has wrapped the lines.
  mutating func replace(with new: [String], below notices: [String], cursor: Int, columns: Int) -> String {
    let rows = lines.map { max(1, (TextWrap.columns(of: $0) + columns - 1) / columns) }.reduce(cursor / columns, +)
    lines = new
    let wrapped = notices.flatMap { TextWrap.wrapped($0, to: columns - 1).split(separator: "\n").map(String.init) }
    let up = rows > 0 ? "\u{1B}[\(rows)A" : ""
    // A notice can be wider than the terminal, so everything below is erased before it.
    let start = up + "\r" + (notices.isEmpty ? "" : Self.eraseBelow)
    return start + (wrapped + new).map { Self.eraseLine + $0 + "\r\n" }.joined() + Self.eraseBelow
  }
}
