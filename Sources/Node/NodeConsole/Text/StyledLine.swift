import NodeAPI

/// One line in several styles, which can be cut to a width without cutting an escape code.
package struct StyledLine: Sendable {
  private var parts: [(text: String, style: TextStyle)]

  /// - Parameter text: may come from a peer.
  package init(_ text: String, _ style: TextStyle = .plain) { parts = [(TerminalText.clean(text), style)] }

  var width: Int { parts.reduce(0) { $0 + TerminalText.width($1.text) } }

  static func += (line: inout StyledLine, more: StyledLine) { line.parts += more.parts }

  static func + (line: StyledLine, more: StyledLine) -> StyledLine {
    var sum = line
    sum += more
    return sum
  }

  /// Cut or filled with blanks.
  func fitted(to width: Int) -> StyledLine {
    let line = cut(to: width)
    return line + StyledLine(String(repeating: " ", count: max(0, width - line.width)))
  }

  /// The text for a terminal, without blanks at its end.
  package func rendered(width: Int, colours: Bool) -> String {
    let text = cut(to: width).parts.map { $0.style.apply(to: $0.text, colours: colours) }.joined()
    return String(text.dropLast(text.reversed().prefix { $0 == " " }.count))
  }

  private func cut(to width: Int) -> StyledLine {
    var line = self
    var room = width
    for index in line.parts.indices {
      let kept = line.parts[index].text.prefix { character in
        room -= TerminalText.width(String(character))
        return room >= 0
      }
      line.parts[index].text = String(kept)
    }
    return line
  }
}
