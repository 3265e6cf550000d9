import Foundation
import Market

/// A month in UTC, so that both parties book a line under the same one.
public struct Month: Hashable, Sendable, CustomStringConvertible {
  /// The form that is allowed, for an error.
  public static let allowed = "a month such as 2026-12"
  private static let calendar = LocalCalendar(timeZone: .gmt)

  /// Its moments.
  public let times: Range<Timestamp>

  /// The month that `2026-12` names.
  public init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.map(\.count) == [4, 2], parts.allSatisfy(\.isDigits), let year = Int(parts[0]),
      let month = Int(parts[1]),
      year >= 1970, (1...12).contains(month)
    else { return nil }
    self.init(year: year, month: month)
  }

  /// The month of a moment.
  public init(of moment: Timestamp) {
    let day = Self.calendar.reading(at: moment)
    self.init(year: day.year, month: day.month)
  }

  private init(year: Int, month: Int) {
    func start(_ month: Int) -> Timestamp { Self.calendar.moment(of: .init(year: year, month: month, day: 1)) ?? .zero }
    times = start(month)..<start(month + 1)
  }

  /// `2026-12`.
  public var description: String { String(UTCText.format(times.lowerBound).prefix(7)) }

  /// A span of time, cut where months begin.
  public static func pieces(from start: Timestamp, to end: Timestamp) -> [(month: Month, milliseconds: Int64)] {
    guard start < end else { return [] }
    return sequence(first: Month(of: start)) { $0.times.upperBound < end ? Month(of: $0.times.upperBound) : nil }.map {
      ($0, min(end, $0.times.upperBound) - max(start, $0.times.lowerBound))
    }
  }
}
