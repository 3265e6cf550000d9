import NodeAPI

/// Why a command line was not understood, and at which word.
public struct CommandError: Error, Equatable, Sendable {
  /// What can be wrong with a line.
  public enum Reason: Equatable, Sendable {
    /// The first word is not a command.
    case unknownCommand(String)
    /// The network has no such GPU class; with the classes that it has.
    case unknownClass(String, allowed: [String])
    /// The word is not allowed there.
    case unknownWord(String, allowed: [String])
    /// The line ends after the given word, although something must follow.
    case missing(String, after: String)
    /// The named thing has a value that is not allowed.
    case notAllowed(name: String, value: String, allowed: String)
    /// The word breaks a rule, which the sentence explains.
    case invalid(String)
    /// Words that people mean in more than one way.
    case ambiguous(String, readings: [String])
    /// A clause of an order is there twice.
    case repeated(String)
    /// Two clauses of an order say the same thing.
    case conflict(String, String, both: String)
    /// Two clauses of an order contradict each other.
    case exclusive(String, String, because: String)
    /// A clause says nothing without another one.
    case alone(String, with: String)
    /// A clause has no meaning in this line; says which line that is and what to do.
    case misplaced(String, in: String)
    /// The line lacks a clause that the command needs.
    case lacks(command: String, part: String, usage: String)
    /// Words follow after the end of the command.
    case excess(String, usage: String)
    /// A quotation mark is not closed.
    case openQuote
    /// The line is longer than is allowed, in bytes.
    case tooLong(limit: Int)
  }

  /// What is wrong.
  public let reason: Reason
  /// The words of the line.
  public let words: [String]
  /// The index of the word that is wrong; `words.count` for one that is missing at the end.
  public let position: Int

  /// The line, and under it a mark below the word that is wrong.
  public var pointer: String {
    let shown = words.map(TerminalText.clean)
    let before = shown.prefix(position).reduce(0) { $0 + TerminalText.width($1) + 1 }
    let length = position < shown.count ? max(1, TerminalText.width(shown[position])) : 1
    return shown.joined(separator: " ") + "\n" + String(repeating: " ", count: before)
      + String(repeating: "^", count: length)
  }
}

extension CommandError: CustomStringConvertible {
  public var description: String {
    switch reason {
    case .unknownCommand(let word):
      let near = NearestWord.question(for: word, among: CommandCatalog.names + ["buy", "sell"])
      return "\(quoted(word)) is not a command\(near.map { "; " + $0 } ?? ".") Run `help` to list the commands."
    case .unknownClass(let word, let allowed):
      let near = NearestWord.question(for: word, among: allowed)
      return "unknown GPU class \(quoted(word))\(near.map { "; " + $0 } ?? ".") Run `classes` to list them."
    case .unknownWord(let word, let allowed):
      let near = NearestWord.question(for: word, among: allowed).map { $0 + " " } ?? ""
      let isFew = allowed.count <= Self.mostListedWords
      let others =
        isFew ? "allowed here: " + allowed.joined(separator: ", ") : "`help \(command)` lists what is allowed"
      return "\(quoted(word)) is not understood; \(near)\(others)"
    case .missing(let what, let after):
      return "expected \(what) after \(quoted(after))"
    case .notAllowed(let name, let value, let allowed):
      return "the \(name) is \(quoted(value)); allowed: \(allowed)"
    case .invalid(let explanation):
      return explanation
    case .ambiguous(let words, let readings):
      return "\(quoted(words)) can mean \(readings.joined(separator: " or ")); write the one that you want"
    case .repeated(let word):
      return "\(quoted(word)) is given twice"
    case .conflict(let first, let second, let both):
      return "\(quoted(first)) and \(quoted(second)) both set \(both); use only one of them"
    case .exclusive(let first, let second, let why):
      return "\(quoted(first)) and \(quoted(second)) cannot be used together: \(why)"
    case .alone(let word, let companion):
      return "\(quoted(word)) can only be used with \(quoted(companion))"
    case .misplaced(let word, let line):
      return "\(quoted(word)) cannot be used in \(line)"
    case .lacks(let command, let part, let usage):
      return "\(command) needs \(part); usage: \(usage)"
    case .excess(let word, let usage):
      return "unexpected extra word \(quoted(word)); usage: \(usage)"
    case .openQuote:
      return "a closing quotation mark is missing"
    case .tooLong(let limit):
      return "the line is too long: the limit is \(limit) bytes"
    }
  }

  private static let mostListedWords: Int = 12

  private var command: String { words.first.flatMap(CommandCatalog.command(for:))?.name ?? "all" }

  private func quoted(_ word: String) -> String { "\"\(TerminalText.clean(word.excerpt))\"" }
}
