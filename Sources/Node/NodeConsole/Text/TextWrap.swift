import NodeAPI

/// Breaks text into lines for a terminal. It never breaks a word, or a command that the reader may want to paste.
public enum TextWrap {
  /// Text that stays on one line, and the blanks in front of it.
  private struct Piece {
    var gap: Substring
    var text: String
  }

  /// What a piece that is still growing waits for.
  private enum Span {
    case backticks
    case command
    case nextWord
  }

  private static let programs: Set<Substring> = ["p2pnode", "sudo", "ssh", "scp"]

  /// Wraps each line of `text`. Continuation lines keep the indentation of their first line.
  ///
  /// - Parameter width: the terminal's columns; nil for a file or a pipe, which get the text as it is.
  public static func wrapped(_ text: String, to width: Int?) -> String {
    guard let width else { return text }
    let paragraphs = text.split(separator: "\n", omittingEmptySubsequences: false)
    return paragraphs.flatMap { lines(of: String($0), width: width) }.joined(separator: "\n")
  }

  /// The lines for text without line breaks. A word or command that is wider than `width` gets a line of its own.
  static func lines(of text: String, width: Int) -> [String] {
    guard columns(of: text) > width else { return [text] }
    let indentation = String(text.prefix { $0 == " " })
    var lines: [String] = []
    var line = ""
    for piece in pieces(of: text) {
      let longer = line + piece.gap + piece.text
      if line.isEmpty || columns(of: longer) <= width {
        line = longer
      } else {
        lines.append(line)
        line = indentation + piece.text
      }
    }
    return lines + [line]
  }

  /// Whether `text` begins with the name of a program that messages tell the reader to run.
  static func isCommand(_ text: String) -> Bool {
    guard let name = withoutStyles(text).split(separator: " ").first?.split(separator: "/").last else { return false }
    return programs.contains(name)
  }

  private static func pieces(of text: String) -> [Piece] {
    var pieces: [Piece] = []
    var span: Span?
    var rest = text[...]
    while let start = rest.firstIndex(where: { $0 != " " }) {
      let gap = rest[..<start]
      let word = rest[start...].prefix { $0 != " " }
      rest = rest[word.endIndex...]
      let plain = withoutStyles(String(word))
      if let open = span {
        pieces[pieces.count - 1].text += gap + word
        if ends(open, with: plain) { span = nil }
        continue
      }
      let isIntroduced = gap.count > 1 || pieces.last.map { withoutStyles($0.text).hasSuffix(":") } ?? true
      if plain.count(where: { $0 == "`" }) == 1, rest.contains("`") {
        span = .backticks
      } else if isCommand(plain) {
        // In the middle of a sentence there is no telling where the command ends.
        span = isIntroduced ? .command : .nextWord
      }
      pieces.append(Piece(gap: gap, text: String(word)))
    }
    return pieces
  }

  private static func ends(_ span: Span, with word: String) -> Bool {
    switch span {
    case .backticks: word.contains("`")
    case .command: word.count > 1 && word.last.map(".,;".contains) == true
    case .nextWord: true
    }
  }

  /// The columns that a line with colours takes.
  package static func columns(of text: String) -> Int { TerminalText.width(withoutStyles(text)) }

  private static func withoutStyles(_ text: String) -> String {
    text.contains("\u{1B}") ? text.replacing(/\u{1B}\[[0-9;]*m/, with: "") : text
  }
}
