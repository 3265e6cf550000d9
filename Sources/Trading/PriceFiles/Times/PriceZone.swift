import Foundation
import NodeAPI

/// Spans of time in seconds.
enum Seconds {
  static let minute: Int64 = 60
  static let hour = 60 * minute
  static let day = 24 * hour
}

/// The time zone of a file's times.
struct PriceZone: Equatable, Sendable {
  /// The European names that exchanges use for local time all year. Names such as CST or EST are not here: they mean
  /// different zones in different countries, and some markets use them without daylight saving time.
  private static let regions: [(words: Set<String>, name: String, identifier: String)] = [
    (["cet", "cest", "mez", "mesz"], "CET/CEST", "Europe/Brussels"),
    (["eet", "eest"], "EET/EEST", "Europe/Helsinki"),
    (["wet", "west"], "WET/WEST", "Europe/Lisbon"),
  ]
  private static let utcWords: Set = ["utc", "gmt"]

  let name: String
  private let calendar: LocalCalendar

  static func == (left: Self, right: Self) -> Bool { left.name == right.name }

  static func isZoneWord(_ word: String) -> Bool {
    utcWords.contains(word) || regions.contains { $0.words.contains(word) }
  }

  /// The moments at which a clock in this zone shows a time, in seconds since 1970: none if daylight saving time skips
  /// it, and two if it is repeated.
  func moments(showing clock: Int64) -> [Int64] { calendar.moments(showing: clock) }

  /// The offsets from UTC that the zone has in the year after a time: standard time, then daylight saving time.
  func offsets(around clock: Int64) -> [Int64] {
    let samples = (0..<12).map { clock + $0 * 30 * Seconds.day }
    return Set(samples.flatMap { sample in moments(showing: sample).map { sample - $0 } }).sorted()
  }
}

extension PriceZone {
  /// Reads `Europe/Berlin`, `UTC`, `+10:00`, `UTC-5` or `CET`.
  init?(name: String) {
    if let offset = TimeScanner.offset(in: name) {
      self.init(offset: offset)
    } else if name.contains("/"), let zone = TimeZone(identifier: name) {
      self.init(name: name, calendar: LocalCalendar(timeZone: zone))
    } else {
      let words = Heading(name).words.filter { $0 != "per" }
      guard words.allSatisfy(Self.isZoneWord) else { return nil }
      self.init(regionIn: words)
    }
  }

  /// The zone that a heading such as `MTU (CET/CEST)`, `TimeUTC` or `Date (GMT+1)` names.
  init?(heading: Heading) {
    if let region = PriceZone(regionIn: heading.words) {
      self = region
      return
    }
    // "GMT/BST" and "local (UTC+1/+2)" change with the seasons, by rules that they do not name.
    let hasSeveralOffsets = heading.words.contains("per") && heading.text.count { "+-".contains($0) } > 1
    let isSeasonal = hasSeveralOffsets || heading.contains(anyOf: TimeScanner.daylightAbbreviations.union(["local"]))
    guard !isSeasonal, let word = heading.words.first(where: Self.utcWords.contains),
      let range = heading.text.range(of: word, options: .caseInsensitive)
    else { return nil }
    let suffix = heading.text[range.upperBound...].prefix { $0.isASCIIDigit || "+-: ".contains($0) }
    guard let offset = suffix.contains(where: \.isASCIIDigit) ? TimeScanner.offset(in: String(suffix)) : 0 else {
      return nil
    }
    self.init(offset: offset)
  }

  init?(regionIn words: [String]) {
    let named = Self.regions.filter { !$0.words.isDisjoint(with: words) }
    guard named.count == 1, let zone = TimeZone(identifier: named[0].identifier) else { return nil }
    self.init(name: named[0].name, calendar: LocalCalendar(timeZone: zone))
  }

  private init?(offset: Int64) {
    guard let zone = TimeZone(secondsFromGMT: Int(offset)) else { return nil }
    let minutes = Int(abs(offset) / Seconds.minute)
    let suffix = (offset < 0 ? "-" : "+") + String(format: "%02d:%02d", minutes / 60, minutes % 60)
    self.init(name: offset == 0 ? "UTC" : "UTC\(suffix)", calendar: LocalCalendar(timeZone: zone))
  }
}
