import Market
import NodeAPI

/// The delivery hours that a command shows.
package struct DeliveryPeriod: Sendable {
  static let help: String = """
    PERIOD is next week, this week, or a start such as tue or from 12 Jan, with or
    without for DURATION, until TIME or through DAY.
    """

  let range: Range<Timestamp>
  /// Whether the line has named any part of it.
  var isNamed: Bool = false
  private let calendar: LocalCalendar

  /// So many days of the calendar, of which the first may have begun.
  package init(from start: Timestamp, days: Int64, calendar: LocalCalendar) {
    self.init(start..<calendar.start(ofDay: calendar.day(of: start) + days), calendar: calendar)
  }

  init(_ range: Range<Timestamp>, calendar: LocalCalendar) {
    self.range = range
    self.calendar = calendar
  }

  /// The value of `edges_ms` for rows that begin at round times; nil if there would be too many.
  ///
  /// - Parameter stepMs: the length of a row. Whole days follow the calendar, also where daylight saving time changes.
  package func edges(every stepMs: TimeSpan = .day) -> String? {
    let firstDay = calendar.day(of: range.lowerBound)
    let midnight = calendar.start(ofDay: firstDay)
    let isInDays = stepMs.isMultiple(of: .day)
    let passed = isInDays ? 0 : (range.lowerBound - midnight) / stepMs
    let later = ((passed + 1)...).lazy.map { row in
      isInDays ? calendar.start(ofDay: firstDay + row * (stepMs / TimeSpan.day)) : midnight + row * stepMs
    }
    let inner = Array(later.prefix { $0 < range.upperBound }.prefix(CurveDocument.maximumRows))
    guard inner.count < CurveDocument.maximumRows else { return nil }
    return ([range.lowerBound] + inner + [range.upperBound]).map { $0.description }.joined(separator: ",")
  }
}

extension CommandParser {
  /// Reads the rest of a line, whose words of time mean what they do in an offer.
  ///
  /// - Parameter other: reads what is no part of the period.
  func period(_ reader: inout WordReader, defaultDays: Int64, other: (inout WordReader) throws(CommandError) -> Void)
    throws(CommandError) -> DeliveryPeriod
  {
    var clauses = OrderClauses()
    while let word = reader.upcoming {
      let isClause = [.from, .for, .until, .through].contains(OrderClause(word: word))
      if isClause || reader.isAtPeriod { try clause(.offer, &reader, &clauses) } else { try other(&reader) }
    }
    clauses = try completing(clauses, in: .offer, reader)
    let times = try times(clauses, reader)
    let start = times.startMs ?? now
    let day = TimeSpan.day
    let lengthMs = min(clauses.durationMs ?? defaultDays * day, Timestamp.maximum - start)
    var period =
      if let endMs = times.endMs {
        DeliveryPeriod(start..<endMs, calendar: calendar)
      } else if lengthMs.isMultiple(of: day), lengthMs > day || clauses.durationMs == nil {
        DeliveryPeriod(from: start, days: max(1, lengthMs / day), calendar: calendar)
      } else {
        DeliveryPeriod(start..<start + lengthMs, calendar: calendar)
      }
    period.isNamed = !clauses.inOrder.isEmpty
    return period
  }
}
