import Foundation
import Market
import NodeAPI

/// A moment as a person writes it, before it is resolved with a clock. It reads whatever ``TimeText`` prints.
public enum TimeExpression: Hashable, Sendable {
  /// `now`.
  case now
  /// `+2h`: a span from now, in milliseconds.
  case fromNow(milliseconds: TimeSpan)
  /// `14:00` or `2pm`.
  case clock(ClockTime)
  /// `tomorrow`, `next tue 9am`, `12 Jan 00:00` or `2026-11-24T14:00Z`.
  case day(DayExpression, ClockTime?)

  /// What a moment is for. That decides which `14:00` or which Tuesday is meant.
  public enum Purpose: Hashable, Sendable {
    /// The beginning of a period that lies ahead.
    case start
    /// The end of a period. A day ends it as that day begins.
    case end(after: Timestamp)
    /// The same, but a day is included.
    case lastDay(after: Timestamp)
    /// Something that has happened.
    case past
  }

  /// Why an expression names no single moment.
  public enum Problem: Error, Equatable {
    /// Such as 30 February, or a time that daylight saving skips.
    case nonexistent
    /// People may mean any of these.
    case ambiguous([Timestamp])
  }

  /// The forms that are allowed, for an error.
  public static let allowed: String = "now, +2h, 14:00, tue 9am, 12 Jan or 2026-11-24T14:00Z"
  /// The most words of one, as in `tue 12 jan 2027 at 9 am utc`.
  static let maximumWords: Int = 8
  /// For so long after a time of day, somebody who types it may well mean the one that has passed.
  private static let justPassedMilliseconds: TimeSpan = 3_600_000

  /// Reads `text`; nil when it has none of the forms.
  public init?(_ text: String) {
    let plain = text.lowercased().replacing(/([0-9]{4}-[0-9]{2}-[0-9]{2})t/) { "\($0.1) " }
    let words = plain.split { $0 == " " || $0 == "," }
    if words == ["now"] {
      self = .now
    } else if plain.hasPrefix("+") {
      guard let span = DurationText.parse(plain.dropFirst()) else { return nil }
      self = .fromNow(milliseconds: span)
    } else if let clock = ClockTime(words == ["midnight"] ? ["0:00"] : words[...]) {
      self = .clock(clock)
    } else if let day = DayExpression(words[...]) {
      self = .day(day, nil)
    } else if let both = words.indices.dropFirst().lazy.compactMap({ Self(words[..<$0], words[$0...]) }).first {
      self = both
    } else {
      return nil
    }
  }

  /// A day and a time, in either order.
  private init?(_ first: ArraySlice<Substring>, _ second: ArraySlice<Substring>) {
    if let day = DayExpression(first), let clock = ClockTime(second.trimmingPrefix(["at"])) {
      self = .day(day, clock)
    } else if let clock = ClockTime(first), let day = DayExpression(second.trimmingPrefix(["on"])) {
      self = .day(day, clock)
    } else {
      return nil
    }
  }

  /// Whether it names a day without a time.
  var isWholeDay: Bool {
    if case .day(_, nil) = self { true } else { false }
  }

  /// The moment meant by somebody who writes it at `now`.
  public func resolve(as purpose: Purpose, now: Timestamp, calendar: LocalCalendar) throws(Problem) -> Timestamp {
    let readings: [Timestamp] =
      switch self {
      case .now: [now]
      case .fromNow(let span): span <= Timestamp.maximum - now ? [now + span] : []
      case .clock(let clock): Self.readings(of: clock, as: purpose, now: now, calendar: clock.calendar ?? calendar)
      case .day(let day, let clock): Self.readings(of: day, at: clock, as: purpose, now: now, calendar: calendar)
      }
    guard readings.count <= 1 else { throw .ambiguous(readings) }
    guard let moment = readings.first, (.zero ... .maximum).contains(moment) else { throw .nonexistent }
    return moment
  }

  private static func readings(of clock: ClockTime, as purpose: Purpose, now: Timestamp, calendar: LocalCalendar)
    -> [Timestamp]
  {
    let references: [Timestamp] =
      switch purpose {
      case .start: [now - justPassedMilliseconds, now]
      case .end(let start), .lastDay(let start): [start]
      case .past: [now - TimeSpan.day]
      }
    return Set(references.compactMap { calendar.next(secondOfDay: clock.secondOfDay, after: $0) }).sorted()
  }

  private static func readings(
    of day: DayExpression, at clock: ClockTime?, as purpose: Purpose, now: Timestamp, calendar: LocalCalendar
  ) -> [Timestamp] {
    let today = calendar.day(of: now)
    func moments(on day: Int64) -> [Timestamp] {
      if let clock { return (clock.calendar ?? calendar).moments(onDay: day, secondOfDay: clock.secondOfDay) }
      if case .lastDay = purpose { return [calendar.start(ofDay: day + 1)] }
      return [purpose == .start && day == today ? now : calendar.start(ofDay: day)]
    }
    let start: Timestamp
    switch purpose {
    case .past: return day.days(from: today - 6, today: today).flatMap(moments)
    case .start: start = now
    case .end(let time), .lastDay(let time): start = time
    }
    let first = calendar.day(of: start)
    let named = day.days(from: first, today: today).flatMap(moments)
    let ahead = named.filter { $0 > start }
    guard ahead.isEmpty else { return ahead }
    guard case .weekday = day, !named.isEmpty else { return Array(named.suffix(1)) }
    let aWeekLater = day.days(from: first + 1, today: today).flatMap(moments)
    return purpose == .start ? named + aWeekLater : aWeekLater
  }
}
