/// A day in UTC, from 1970-01-01 to 9999-12-31.
public struct CalendarDate: Hashable, Comparable, Sendable, CustomStringConvertible {
  public let month: Month
  /// The day of the month, from 1.
  public let day: Int

  /// A day of a month; nil if the month has no such day.
  public init?(month: Month, day: Int) {
    guard (1...month.dayCount).contains(day) else { return nil }
    self.month = month
    self.day = day
  }

  /// The day of a moment.
  public init(of moment: Timestamp) {
    month = Month(of: moment)
    day = Month.daysSinceEpoch(at: moment) - month.firstDaySinceEpoch + 1
  }

  /// The date a number of days later.
  public func adding(days: Int) -> CalendarDate {
    CalendarDate(of: month.times.lowerBound + .day * Int64(day - 1 + days))
  }

  /// `2026-12-05`.
  public var description: String { "\(month)-\(day < 10 ? "0" : "")\(day)" }

  /// Earlier days come first.
  public static func < (left: Self, right: Self) -> Bool { (left.month, left.day) < (right.month, right.day) }
}

extension Month {
  public var firstDay: CalendarDate { CalendarDate(of: times.lowerBound) }
  public var lastDay: CalendarDate { CalendarDate(of: times.upperBound - 1) }
}
