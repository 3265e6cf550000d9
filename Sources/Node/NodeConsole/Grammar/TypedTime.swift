import Market
import NodeAPI

/// A moment in a command line, and the words that wrote it.
struct TypedTime: Hashable, Sendable {
  let expression: TimeExpression
  let text: String
  /// The index of its first word.
  let position: Int
}

extension CommandParser {
  func resolve(_ time: TypedTime, as purpose: TimeExpression.Purpose, _ reader: WordReader) throws(CommandError)
    -> Timestamp
  {
    do {
      return try time.expression.resolve(as: purpose, now: now, calendar: calendar)
    } catch {
      switch error {
      case .nonexistent:
        let allowed = "a day and a time that exist, up to the end of the year 9999"
        throw reader.failure(.notAllowed(name: "time", value: time.text, allowed: allowed), at: time.position)
      case .ambiguous(let moments):
        let words = TimeText(calendar: calendar, now: now, showsSeconds: false)
        let readings = moments.map { $0 <= now ? "now" : words.dated($0) }
        throw reader.failure(.ambiguous(time.text, readings: readings), at: time.position)
      }
    }
  }
}
