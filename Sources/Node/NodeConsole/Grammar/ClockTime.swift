import Foundation
import NodeAPI

/// A time of day as a person writes it: `14:00`, `14:00:30`, `2pm` or `noon`, perhaps with `UTC` or `+01:00`.
public struct ClockTime: Hashable, Sendable {
  private static let largestOffsetHours: Int = 14

  let secondOfDay: Int
  /// Nil for local time.
  private var zone: TimeZone?

  /// The calendar of the zone that it states.
  var calendar: LocalCalendar? { zone.map(LocalCalendar.init(timeZone:)) }

  /// - Parameter words: in lowercase.
  init?(_ words: ArraySlice<Substring>) {
    let pattern =
      #/
      (?<hour>[0-9]{1,2}) (?: :(?<minute>[0-5][0-9]) (?: :(?<second>[0-5][0-9]) (?:\.[0-9]+)? )? )?
      (?: \ ?(?<half>[ap])m )?
      (?: \ ?(?<zone> z | utc | gmt | (?<sign>[+-]) (?<zoneHours>[0-9]{2}) (?: :?(?<zoneMinutes>[0-5][0-9]) )? ) )?
      /#
    let text = words == ["noon"] ? "12:00" : words.joined(separator: " ")
    guard let match = text.wholeMatch(of: pattern) else { return nil }
    func number(_ digits: Substring?) -> Int { digits.flatMap { Int($0) } ?? 0 }

    var hour = number(match.hour)
    if let half = match.half {
      guard (1...12).contains(hour) else { return nil }
      hour = hour % 12 + (half == "p" ? 12 : 0)
    } else if match.minute == nil || hour > 23 {
      // A bare number is more likely a price.
      return nil
    }
    secondOfDay = hour * 3600 + number(match.minute) * 60 + number(match.second)

    guard match.zone != nil else { return }
    guard number(match.zoneHours) <= Self.largestOffsetHours else { return nil }
    let offset = number(match.zoneHours) * 3600 + number(match.zoneMinutes) * 60
    zone = TimeZone(secondsFromGMT: match.sign == "-" ? -offset : offset)
  }
}
