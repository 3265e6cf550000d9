import Market
import NodeAPI

/// The grammar of the console, the one-shot commands and scripts. Times are not rounded to slots here: the node does
/// that, and answers with the order as it understood it.
public struct CommandParser: Sendable {
  /// The ids of the network's classes, which an order or `book` may name.
  public let gpuClasses: [String]
  /// The same classes with their models, so that a line may name them as `rent` does, such as `4090`.
  public var catalogue: [NetworkDocument.GPUClassDocument] = []
  /// The classes with orders in the book. A command that only reads takes a model to mean the one that is traded.
  public var tradedClasses: Set<String> = []
  /// The currency's code, which may follow a price.
  public let currency: String
  /// When the line was written, from which `+2h` counts.
  public let now: Timestamp
  /// The calendar and time zone of `14:00`.
  public let calendar: LocalCalendar

  /// A parser for lines written at `now`, on a network with the given classes.
  public init(gpuClasses: [String], currency: String, now: Timestamp, calendar: LocalCalendar) {
    self.gpuClasses = gpuClasses
    self.currency = currency
    self.now = now
    self.calendar = calendar
  }

  /// The longest line in bytes, far more than an order that names all the nodes that it may.
  public static let maximumLineBytes = 64 << 10

  /// The marks that open a quotation, also those of web pages, each with the one that closes it.
  private static let closingQuotes: [Character: Character] = ["\"": "\"", "'": "'", "“": "”", "‘": "’", "„": "“"]

  /// The words of `line`, separated by blanks; single or double quotes keep blanks in a word. A comment begins with a `#`
  /// that starts the line or stands alone.
  public static func words(of line: String) throws(CommandError) -> [String] { try words(of: line, before: []).words }

  /// The same up to the first of `marks` that is a word without quotes, and the text from there on.
  package static func words(of line: String, before marks: Set<Substring>) throws(CommandError) -> (
    words: [String], rest: Substring
  ) {
    guard line.utf8.count <= maximumLineBytes else {
      throw CommandError(reason: .tooLong(limit: maximumLineBytes), words: [], position: 0)
    }
    var words: [String] = []
    var word: String?
    var quote: Character?
    for (index, character) in zip(line.indices, line) {
      if quote == nil, word == nil, !character.isWhitespace {
        let next = line[index...].prefix { !$0.isWhitespace }
        if next == "#" || (character == "#" && words.isEmpty) { return (words, "") }
        if marks.contains(next) { return (words, line[index...]) }
      }
      if let open = quote {
        if character == open { quote = nil } else { word?.append(character) }
      } else if let closing = closingQuotes[character] {
        quote = closing
        word = word ?? ""
      } else if character.isWhitespace {
        if let complete = word { words.append(complete) }
        word = nil
      } else {
        if word == nil { word = "" }
        word?.append(character)
      }
    }
    if let last = word { words.append(last) }
    if quote != nil { throw CommandError(reason: .openQuote, words: words, position: words.count - 1) }
    return (words, "")
  }

  /// The command in `words`, which are not empty.
  public func parse(_ words: [String]) throws(CommandError) -> Command {
    precondition(!words.isEmpty, "an empty line is not a command")
    try Self.rejectWalletSecret(in: words)
    guard let declaration = CommandCatalog.command(for: words[0]) else {
      throw CommandError(reason: .unknownCommand(words[0]), words: words, position: 0)
    }
    var reader = WordReader(words: declaration.keepsDashes ? words : words.map(PlainText.withHyphens))
    let command = try declaration.parse(&reader, with: self)
    try reader.finish(usage: declaration.usage)
    return command
  }

  /// Any other error would repeat the word, and a connection string can spend money.
  private static func rejectWalletSecret(in words: [String]) throws(CommandError) {
    guard let position = words.firstIndex(where: { $0.lowercased().contains("walletconnect:") }) else { return }
    let advice = "a connection string is secret; run `wallet connect` alone, and paste it when it asks"
    throw CommandError(reason: .invalid(advice), words: words.prefix(position) + ["…"], position: position)
  }

  /// Reads the optional `all` or `mine` of a list.
  func scope(_ reader: inout WordReader) throws(CommandError) -> ListScope {
    guard !reader.isAtEnd else { return .mine }
    return try reader.expect("all", "mine") == "all" ? .all : .mine
  }

  /// Reads the words that narrow a list, in any order: `all` or `mine`, a class, `last COUNT`, and keywords.
  ///
  /// - Parameter keywords: the query parameter that each one sets, and its value.
  func listQuery(_ reader: inout WordReader, keywords: KeyValuePairs<String, (name: String, value: String)>)
    throws(CommandError) -> (scope: ListScope, filter: [String: String])
  {
    var query: [String: String] = [:]
    while let word = reader.upcoming {
      let parameter: (name: String, value: String)
      if reader.accept("all") || reader.accept("mine") {
        parameter = ("scope", word)
      } else if reader.accept("last") {
        parameter = ("limit", String(try reader.rowCount()))
      } else if let keyword = keywords.first(where: { $0.key == word }), reader.accept(word) {
        parameter = keyword.value
      } else {
        parameter = ("gpu_class", try shownClass(&reader, orOneOf: ["all", "mine"] + keywords.map(\.key) + ["last"]))
      }
      guard query.updateValue(parameter.value, forKey: parameter.name) == nil else {
        throw reader.failure(.repeated(word))
      }
    }
    let scope: ListScope = query.removeValue(forKey: "scope") == "all" ? .all : .mine
    return (scope, query)
  }

  /// Reads a class where `keywords` are allowed too, which the error for an unknown word names.
  func shownClass(_ reader: inout WordReader, orOneOf keywords: [String]) throws(CommandError) -> String {
    do { return try shownClass(&reader) } catch {
      guard case .unknownClass(let word, _) = error.reason, !word.contains(where: \.isNumber) else { throw error }
      throw reader.failure(.unknownWord(word, allowed: keywords + ["a GPU class"]))
    }
  }

  func orderID(_ reader: inout WordReader) throws(CommandError) -> String {
    try identifier(try reader.next("an order's id"), name: "order's id", reader)
  }

  func nodeID(_ reader: inout WordReader) throws(CommandError) -> String {
    let word = try reader.next("a node's id")
    guard let id = try? identifier(word, name: "node's id", reader) else {
      let allowed = Self.identifierForms + "; in the console, Tab turns a name into its id"
      throw reader.failure(.notAllowed(name: "node's id", value: word, allowed: allowed))
    }
    return id
  }

  static let identifierForms = "64 hexadecimal digits, or at least the first \(IdentifierPrefix.shortest)"

  /// An id or its first digits.
  func identifier(_ word: String, name: String, _ reader: WordReader) throws(CommandError) -> String {
    let id = word.lowercased()
    guard id.isLowercaseHexadecimal, (IdentifierPrefix.shortest...64).contains(id.utf8.count) else {
      throw reader.failure(.notAllowed(name: name, value: word, allowed: Self.identifierForms))
    }
    return id
  }

  /// The one class that a word names.
  func gpuClass(_ word: String, _ reader: WordReader) throws(CommandError) -> String {
    let ids = try gpuClasses(named: word, reader)
    guard ids.count == 1 else { throw reader.failure(.ambiguous(word, readings: ids)) }
    return ids[0]
  }

  /// Reads the class that a command shows. An order must not rest on what is traded, since strangers decide that.
  func shownClass(_ reader: inout WordReader) throws(CommandError) -> String {
    joinModelName(&reader)
    let word = try reader.next("a GPU class")
    let traded = try gpuClasses(named: word, reader).filter(tradedClasses.contains)
    return traded.count == 1 ? traded[0] : try gpuClass(word, reader)
  }

  /// Makes one word of a name such as `RTX 4090` or `H100 SXM 80GB`.
  func joinModelName(_ reader: inout WordReader) {
    reader.join(atMost: 5) { !AcceleratorName($0).matches(among: catalogue).isEmpty }
  }

  /// The class with that id, or else those of that model.
  func gpuClasses(named word: String, _ reader: WordReader) throws(CommandError) -> [String] {
    let id = word.lowercased()
    let ids = gpuClasses.contains(id) ? [id] : AcceleratorName(word).matches(among: catalogue)
    guard !ids.isEmpty else { throw reader.failure(.unknownClass(word, allowed: gpuClasses)) }
    return ids
  }
}

extension WordReader {
  /// Reads the count after `last`.
  mutating func rowCount() throws(CommandError) -> Int64 {
    try number("number of rows", in: 1...Int64(ListPage.maximumLimit))
  }
}
