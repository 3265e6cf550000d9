import Jobs
import WorkerProtocol

/// The end of what the latest run of a lease's start command has written, fit for a terminal.
struct StartLog: Equatable {
  /// How much of the log's end it needs.
  static let byteCount: Int = 16_384
  private static let shownLines: Int = 20

  private let lines: [String]

  init(_ text: String) {
    var filter = LogFilter(keepsStyles: false)
    let plain = filter.text(of: text.utf8)
    let written = plain.split(whereSeparator: \.isNewline).filter { !$0.allSatisfy(\.isWhitespace) }
    let marks = [StartCommand.restartMark, StartCommand.newContainerMark]
    let start = written.lastIndex { line in marks.contains(where: line.hasSuffix) }.map { $0 + 1 } ?? 0
    lines = written[start...].suffix(Self.shownLines).map { String($0.prefix(300)).replacing("\t", with: "  ") }
  }

  var lastLine: String? { lines.last }
  var text: String { lines.map { "  " + $0 }.joined(separator: "\n") }

  /// Nil unless the log ends with the command's end.
  var exitStatus: Int? {
    guard let last = lines.last, let mark = last.firstRange(of: StartCommand.endMark) else { return nil }
    return Int(last[mark.upperBound...].prefix(while: \.isNumber))
  }
}
