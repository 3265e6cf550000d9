import Foundation
import Market
import NodeAPI

/// A moment as a person writes it, before it is resolved with a clock.
public enum TimeExpression: Hashable, Sendable {
  /// `now`.
  case now
  /// `+2h`: a span from now, in milliseconds.
  case fromNow(milliseconds: Int64)
  /// `14:00`, `14:00:30` or `2pm`: the next moment at which a local clock shows it.
  case clock(hour: Int, minute: Int, second: Int)
  /// `today 14:00`, `tomorrow 9am`: that time of day, so many days from now.
  case day(after: Int, hour: Int, minute: Int, second: Int)
  /// `2026-11-24T14:00Z`, with `+01:00`, or without either in local time; a blank may stand for the `T`.
  case moment(Timestamp)

  /// The forms that are allowed, for an error.
  public static let allowed = "now, +2h, 14:00 or 2026-11-24T14:00Z"

  /// Reads `text`; nil when it has none of the forms, or names a day or time that does not exist.
  ///
  /// - Parameter calendar: the calendar of dates without a time zone.
  public init?(_ text: String, calendar: LocalCalendar) {
    let text = text.lowercased()
    let words = text.split(separator: " ", maxSplits: 1)
    if text == "now" {
      self = .now
    } else if text.hasPrefix("+") {
      guard let span = DurationText.parse(text.dropFirst()) else { return nil }
      self = .fromNow(milliseconds: span)
    } else if words.count == 2, let days = ["today", "tomorrow"].firstIndex(of: words[0]) {
      guard let time = Self.timeOfDay(words[1]) else { return nil }
      self = .day(after: days, hour: time.hour, minute: time.minute, second: time.second)
    } else if let time = Self.timeOfDay(text[...]) {
      self = .clock(hour: time.hour, minute: time.minute, second: time.second)
    } else if let moment = Self.iso8601(text, calendar: calendar) {
      self = .moment(moment)
    } else {
      return nil
    }
  }

  /// The moment meant.
  ///
  /// - Parameters:
  ///   - now: the moment at which the text was written.
  ///   - reference: a clock time means the first one after this moment, which is the start when it is an end.
  public func resolve(now: Timestamp, after reference: Timestamp, calendar: LocalCalendar) -> Timestamp? {
    switch self {
    case .now: return now
    case .fromNow(let span):
      return span <= Timestamp.maximum.milliseconds - now.milliseconds ? now + span : nil
    case .clock(let hour, let minute, let second):
      return calendar.next(hour: hour, minute: minute, second: second, after: reference)
    case .day(let days, let hour, let minute, let second):
      // By way of noon, since a day may have 23 or 25 hours.
      var reading = calendar.reading(at: now)
      reading.hour = 12
      guard let noon = calendar.moment(of: reading) else { return nil }
      reading = calendar.reading(at: noon + Int64(days) * 86_400_000)
      (reading.hour, reading.minute, reading.second) = (hour, minute, second)
      return calendar.moment(of: reading)
    case .moment(let moment): return moment
    }
  }

  /// A time on a clock of 24 hours, or of 12 with `am` or `pm`.
  private static func timeOfDay(_ text: Substring) -> (hour: Int, minute: Int, second: Int)? {
    guard let half = ["am", "pm"].firstIndex(of: text.suffix(2)) else { return clockTime(text) }
    let digits = text.dropLast(text.dropLast(2).hasSuffix(" ") ? 3 : 2)
    guard let time = clockTime(digits.contains(":") ? digits : digits + ":00"), (1...12).contains(time.hour) else {
      return nil
    }
    return (time.hour % 12 + half * 12, time.minute, time.second)
  }

  private static func clockTime(_ text: Substring) -> (hour: Int, minute: Int, second: Int)? {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard
      (2...3).contains(parts.count), let hour = number(parts[0], digits: 1...2, in: 0...23),
      let minute = number(parts[1], digits: 2...2, in: 0...59),
      let second = parts.count == 3 ? number(parts[2], digits: 2...2, in: 0...59) : 0
    else { return nil }
    return (hour, minute, second)
  }

  private static func iso8601(_ text: String, calendar: LocalCalendar) -> Timestamp? {
    let halves = text.split(maxSplits: 1, whereSeparator: { $0 == "t" || $0 == " " })
    guard halves.count == 2 else { return nil }
    let date = halves[0].split(separator: "-", omittingEmptySubsequences: false)
    guard
      date.count == 3, let year = number(date[0], digits: 4...4, in: 1970...9999),
      let month = number(date[1], digits: 2...2, in: 1...12), let day = number(date[2], digits: 2...2, in: 1...31)
    else { return nil }

    var clock = halves[1]
    var zoned = calendar
    if clock.hasSuffix("z") {
      clock = clock.dropLast()
      zoned = .utc
    } else if let sign = clock.lastIndex(where: { $0 == "+" || $0 == "-" }) {
      guard
        let offset = clockTime(clock[clock.index(after: sign)...]), offset.hour <= 14,
        let zone = TimeZone(
          secondsFromGMT: (clock[sign] == "-" ? -1 : 1) * (offset.hour * 3600 + offset.minute * 60))
      else { return nil }
      clock = clock[..<sign]
      zoned = LocalCalendar(timeZone: zone)
    }
    guard let time = timeOfDay(clock) else { return nil }
    return zoned.moment(
      of: LocalCalendar.Reading(
        year: year, month: month, day: day, hour: time.hour, minute: time.minute, second: time.second))
  }

  private static func number(
    _ text: Substring, digits: ClosedRange<Int>, in allowed: ClosedRange<Int>
  ) -> Int? {
    guard
      digits.contains(text.utf8.count), text.isDigits, let value = Int(text),
      allowed.contains(value)
    else { return nil }
    return value
  }
}
