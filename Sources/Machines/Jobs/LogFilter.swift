import NodeAPI

/// Makes a task's output safe for a terminal, and keeps its colors and progress bars.
///
/// A stranger's machine has written it. So the cursor may move only within the lines that the task itself has written
/// since the job's last message, and every other control sequence is dropped.
package struct LogFilter {
  private static let escape: UInt8 = 0x1B
  /// A sequence that is still incomplete at this length is not waited for.
  private static let longestSequence = 4096
  /// The most lines that the cursor moves up, and the most columns sideways.
  private static let longestMove = 200

  /// What leaves the terminal as it was, at the end of the output.
  package static let reset = "\u{1B}[0m"

  private let keepsStyles: Bool
  /// The bytes of a character or a sequence whose end has not arrived.
  private var pending: [UInt8] = []
  /// How many lines above the cursor are the task's.
  private var linesAbove = 0
  /// The first and the last character of the present line.
  private var lineEnds: (first: Unicode.Scalar, last: Unicode.Scalar)?
  /// Whether a color or another style may be switched on.
  package private(set) var isStyled = false

  /// - Parameter keepsStyles: false for output that goes to a file or a program.
  package init(keepsStyles: Bool) { self.keepsStyles = keepsStyles }

  /// What can be shown of the next part of the log.
  package mutating func text(of bytes: some Sequence<UInt8>) -> String {
    var rest = (pending + bytes)[...]
    var text = ""
    while let first = rest.first {
      guard let length = first == Self.escape ? Self.sequenceLength(rest) : Self.textLength(rest) else { break }
      let part = String(decoding: rest.prefix(length), as: UTF8.self)
      text += first == Self.escape ? allowed(sequence: part) : allowed(text: part)
      rest = rest.dropFirst(length)
    }
    pending = Array(rest)
    return text
  }

  // MARK: Text

  /// The bytes before the next sequence, without a last character that is incomplete; nil if that leaves none.
  private static func textLength(_ bytes: ArraySlice<UInt8>) -> Int? {
    if let end = bytes.firstIndex(of: escape) { return end - bytes.startIndex }
    let continuations = bytes.suffix(3).reversed().prefix { $0 & 0xC0 == 0x80 }.count
    let expected = bytes.dropLast(continuations).last.map { (~$0).leadingZeroBitCount } ?? 0
    let isIncomplete = expected <= 4 && expected > continuations + 1
    let length = isIncomplete ? bytes.count - continuations - 1 : bytes.count
    return length > 0 ? length : nil
  }

  private mutating func allowed(text: String) -> String {
    var allowed = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\n": allowed += endLine()
      case "\r", "\t": allowed.unicodeScalars.append(scalar)
      case "\u{8}": if keepsStyles { allowed.unicodeScalars.append(scalar) }
      // The bell, and the switches between character sets.
      case "\u{7}", "\u{E}", "\u{F}": break
      default:
        if lineEnds == nil, scalar == "[", isStyled {
          allowed += Self.reset
          isStyled = false
        }
        lineEnds = (lineEnds?.first ?? scalar, scalar)
        allowed += TerminalText.clean(String(scalar))
      }
    }
    return allowed
  }

  /// The job's own messages are lines in square brackets.
  private mutating func endLine() -> String {
    let isMessage = lineEnds.map { $0.first == "[" && $0.last == "]" } ?? false
    linesAbove = isMessage ? 0 : min(linesAbove + 1, Self.longestMove)
    lineEnds = nil
    return "\n"
  }

  // MARK: Control sequences

  /// The length of the sequence at the start, by ECMA-48; nil while it is incomplete.
  private static func sequenceLength(_ bytes: ArraySlice<UInt8>) -> Int? {
    let window = Array(bytes.prefix(longestSequence))
    guard window.count > 1 else { return nil }
    let end: Int?
    switch Unicode.Scalar(window[1]) {
    case "[": end = window.dropFirst(2).firstIndex { !(0x20...0x3F).contains($0) }
    // Strings, such as a window's title. One without an end must not swallow more than its line.
    case "]", "P", "X", "^", "_": end = window.dropFirst(2).firstIndex { [0x07, 0x0A, escape].contains($0) }
    default: end = window.dropFirst().firstIndex { !(0x20...0x2F).contains($0) }
    }
    guard let end else { return window.count == longestSequence ? 1 : nil }
    return (0x30...0x7E).contains(window[end]) ? end + 1 : end
  }

  private mutating func allowed(sequence: String) -> String {
    guard keepsStyles, let match = sequence.wholeMatch(of: /\u{1B}\[([0-9;]{0,64})([mKABCDEFG])/) else { return "" }
    let numbers = match.1.split(separator: ";", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
    let count = min(max(1, numbers[0]), Self.longestMove)
    switch match.2 {
    case "m": return allowed(style: numbers)
    case "K": return "\u{1B}[\(min(numbers[0], 2))K"
    case "A", "F":
      let lines = min(count, linesAbove)
      linesAbove -= lines
      return lines > 0 ? "\u{1B}[\(lines)\(match.2)" : ""
    // Moving down stops at the bottom of the screen, so it earns no lines to move up again.
    default: return "\u{1B}[\(count)\(match.2)"
    }
  }

  /// Colors, weight, italics, underlining and reversal, but neither blinking nor hidden text.
  private mutating func allowed(style numbers: [Int]) -> String {
    var rest = numbers[...]
    var kept: [Int] = []
    while let number = rest.popFirst() {
      switch number {
      case 38, 48:
        let count = rest.first == 5 ? 2 : 4
        let color = rest.prefix(count)
        rest = rest.dropFirst(count)
        if color.count == count, [2, 5].contains(color.first), color.allSatisfy({ $0 < 256 }) {
          kept += [number] + color
        }
      case 0...4, 7, 9, 22...24, 27, 29...37, 39...47, 49, 90...97, 100...107: kept.append(number)
      default: break
      }
    }
    guard !kept.isEmpty else { return "" }
    isStyled = kept != [0]
    return "\u{1B}[\(kept.map(String.init).joined(separator: ";"))m"
  }
}
