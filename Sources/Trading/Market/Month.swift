/// A month in UTC, so that both parties book a line under the same one.
public struct Month: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The form that is allowed, for an error.
  public static let allowed = "a month such as 2026-12"
  /// The years that a ``Timestamp`` can be in.
  private static let years = 1970...9999

  /// The year, 1970 to 9999.
  public let year: Int
  /// The month of the year, 1 to 12.
  public let number: Int

  /// The month with a number from 1 to 12 in a year from 1970 to 9999; nil for any other.
  public init?(year: Int, number: Int) {
    guard Self.years.contains(year), (1...12).contains(number) else { return nil }
    self.year = year
    self.number = number
  }

  /// The month that `2026-12` names.
  public init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.map(\.count) == [4, 2], parts.allSatisfy(\.isDigits) else { return nil }
    guard let year = Int(parts[0]), let number = Int(parts[1]) else { return nil }
    self.init(year: year, number: number)
  }

  /// The month of a moment. Moments outside the years 1970 to 9999 count as the nearest one inside.
  public init(of moment: Timestamp) {
    let day = Self.daysSinceEpoch(at: moment)
    // No year is longer than 366 days, so this estimate is never too late.
    var year = Self.years.lowerBound + day / 366
    while Self.daysSinceEpoch(year: year + 1, number: 1) <= day { year += 1 }
    self.year = year
    number = (1...12).last { Self.daysSinceEpoch(year: year, number: $0) <= day } ?? 1
  }

  /// Its moments.
  public var times: Range<Timestamp> {
    let start = Timestamp.zero + .day * Int64(firstDaySinceEpoch)
    return start..<(start + .day * Int64(dayCount))
  }

  /// `2026-12`.
  public var description: String { "\(year)-\(number < 10 ? "0" : "")\(number)" }

  /// Earlier months come first.
  public static func < (left: Self, right: Self) -> Bool { (left.year, left.number) < (right.year, right.number) }

  /// A span of time, cut where months begin.
  public static func pieces(from start: Timestamp, to end: Timestamp) -> [(month: Month, milliseconds: TimeSpan)] {
    guard start < end else { return [] }
    let months = sequence(first: Month(of: start)) { month in
      month.times.upperBound < min(end, .maximum) ? Month(of: month.times.upperBound) : nil
    }
    return months.map { ($0, min(end, $0.times.upperBound) - max(start, $0.times.lowerBound)) }
  }

  // MARK: The Gregorian calendar

  var firstDaySinceEpoch: Int { Self.daysSinceEpoch(year: year, number: number) }

  var dayCount: Int { Self.daysSinceEpoch(year: year, number: number + 1) - firstDaySinceEpoch }

  static func daysSinceEpoch(at moment: Timestamp) -> Int {
    let clamped = min(max(moment, .zero), .maximum)
    return Int(clamped.sinceEpoch / .day)
  }

  /// The days in a common year before each month, and before the next year.
  private static let daysBeforeMonth = [0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365]

  /// The days from 1970-01-01 to the first of a month. Month 13 is January of the next year.
  private static func daysSinceEpoch(year: Int, number: Int) -> Int {
    func leapDays(through year: Int) -> Int { year / 4 - year / 100 + year / 400 }
    let lastYearPastFebruary = number > 2 ? year : year - 1
    let leapDaysSinceEpoch = leapDays(through: lastYearPastFebruary) - leapDays(through: years.lowerBound - 1)
    return (year - years.lowerBound) * 365 + daysBeforeMonth[number - 1] + leapDaysSinceEpoch
  }
}
