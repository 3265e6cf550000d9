import Market
import NodeAPI

/// The clauses of a line that grants a claim. They may come in any order, so times are resolved at the end.
struct ClaimClauses {
  /// How a line says when the hours or the period end.
  enum End {
    case time(TypedTime)
    case lastDay(TypedTime)
    case duration(TimeSpan)
    case months(Int)
  }

  var request: ClaimRequest
  var end: End?
  var due: TypedTime?
  private var start: TypedTime?
  private var seen: Set<String> = []
  private let keywords: [String]
  private let parser: CommandParser

  init(_ kind: ClaimDocument.Kind, keywords: [String], parser: CommandParser) {
    request = ClaimRequest(kind)
    self.keywords = keywords
    self.parser = parser
  }

  func has(_ keyword: String) -> Bool { seen.contains(keyword) }

  /// The word that begins the next clause; nil at the end of the line. `4 gpus` is read here, like `gpus 4`.
  mutating func nextKeyword(_ reader: inout WordReader) throws(CommandError) -> String? {
    guard let word = reader.upcoming else { return nil }
    if keywords.contains("gpus"), word.isDigits {
      try readHours("gpus", &reader)
      _ = try reader.expect("gpus", "gpu")
      guard seen.insert("gpus").inserted else { throw reader.failure(.repeated("gpus")) }
      return try nextKeyword(&reader)
    }
    _ = reader.accept(word)
    guard keywords.contains(word) else { throw reader.failure(.unknownWord(word, allowed: keywords)) }
    guard seen.insert(word).inserted else { throw reader.failure(.repeated(word)) }
    return word
  }

  /// Reads the value of `gpus` or `from`.
  mutating func readHours(_ keyword: String, _ reader: inout WordReader) throws(CommandError) {
    if keyword == "gpus" {
      request.gpus = try reader.number("number of GPUs", in: 1...Int64(Int32.max))
    } else {
      start = try reader.time()
    }
  }

  /// Reads the length of a period, which may be in months or years.
  func period(_ reader: inout WordReader) throws(CommandError) -> End {
    var ahead = reader
    if let count = try? ahead.number("duration", in: 1...120),
      let unit = try? ahead.expect("month", "months", "year", "years")
    {
      reader = ahead
      return .months(Int(count) * (unit.hasPrefix("year") ? 12 : 1))
    }
    return .duration(try reader.duration())
  }

  func require(_ keyword: String, as part: String, _ reader: WordReader, in command: any CommandDeclaration)
    throws(CommandError)
  {
    guard has(keyword) else { throw reader.failure(lacking: "\(part) (\(keyword))", in: command) }
  }

  /// The request with its times.
  func resolved(_ reader: WordReader) throws(CommandError) -> ClaimRequest {
    let now = parser.now
    var request = request
    if let due { request.dueMs = try parser.resolve(due, as: .end(after: now), reader) }
    if let start { request.startMs = try parser.resolve(start, as: .start, reader) }
    let first = request.startMs ?? now
    switch end {
    case .time(let time): request.endMs = try parser.resolve(time, as: .end(after: first), reader)
    case .lastDay(let day): request.endMs = try parser.resolve(day, as: .lastDay(after: first), reader)
    case .duration(let milliseconds):
      guard request.kind == .share || start != nil else { throw reader.failure(.alone("for", with: "from TIME")) }
      guard milliseconds <= Timestamp.maximum - first else {
        throw reader.failure(.invalid("the time is too far in the future"))
      }
      request.endMs = first + milliseconds
    case .months(let count): request.endMs = Self.adding(months: count, to: first)
    case nil: break
    }
    return request
  }

  /// The same day and time in UTC some months later, or the last day of a month that is too short for that.
  private static func adding(months: Int, to time: Timestamp) -> Timestamp {
    let month = Month(of: time)
    let index = month.year * 12 + month.number - 1 + months
    guard let later = Month(year: index / 12, number: index % 12 + 1)?.times else { return .maximum }
    let offset = time - month.times.lowerBound
    return min(later.lowerBound + offset, later.upperBound - TimeSpan.day + offset % TimeSpan.day)
  }
}

extension WordReader {
  /// Reads a percentage such as `2.5%`, in hundredths of a percent.
  mutating func percentage(_ name: String, in allowed: ClosedRange<Int64>) throws(CommandError) -> Int64 {
    let word = try next("the \(name) in percent")
    let hasSign = word.hasSuffix("%") || accept("%")
    guard hasSign, let basisPoints = Decimal.basisPoints(percent: word), allowed.contains(basisPoints) else {
      let range = [allowed.lowerBound, allowed.upperBound].map(Decimal.percent).joined(separator: " to ")
      throw failure(.notAllowed(name: name, value: word, allowed: "\(range), with the percent sign"))
    }
    return basisPoints
  }
}
