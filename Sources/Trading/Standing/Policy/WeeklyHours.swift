/// Times of a week by the local clock: `22:00-08:00, Sat, Sun`, or `Mon-Fri 18-23`.
package struct WeeklyHours: Equatable, Sendable {
  static let allowed = "a comma-separated list of times and days, such as 22:00-08:00, Sat, Sun or Mon-Fri 18:00-23:00"
  static let always = WeeklyHours(spans: [0..<week])
  private static let week = 7 * 1440
  private static let days = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]

  /// Minutes since Monday 00:00. Sunday's night reaches beyond the week.
  private var spans: [Range<Int>]

  func contains(minute: Int) -> Bool { spans.contains { $0.contains(minute) || $0.contains(minute + Self.week) } }

  /// The minutes of an hour at which it may begin or end.
  var edges: [Int] { spans.flatMap { [$0.lowerBound % 60, $0.upperBound % 60] } }
}

extension WeeklyHours {
  init?(_ text: some StringProtocol) {
    spans = []
    for item in text.lowercased().filter({ !$0.isWhitespace }).split(separator: ",") {
      let names = item.prefix { !$0.isNumber }
      let clock = item[names.endIndex...]
      guard let days = names.isEmpty || names == "always" ? (0, 6) : Self.range(names, Self.day),
        let (start, end) = clock.isEmpty ? (0, 1440) : Self.range(clock, Self.minute), start != end
      else { return nil }
      for day in days.0...days.1 + (days.1 < days.0 ? 7 : 0) {
        let midnight = day % 7 * 1440
        spans.append(midnight + start..<midnight + end + (end < start ? 1440 : 0))
      }
    }
    if spans.isEmpty { return nil }
  }

  private static func range(_ text: Substring, _ read: (Substring) -> Int?) -> (Int, Int)? {
    let ends = text.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map(read)
    guard let first = ends[0], let last = ends[ends.count - 1] else { return nil }
    return (first, last)
  }

  private static func day(_ name: Substring) -> Int? { name.count < 2 ? nil : days.firstIndex { $0.hasPrefix(name) } }

  private static func minute(_ text: Substring) -> Int? {
    let half = ["am", "pm"].firstIndex(of: text.suffix(2))
    let parts = text.dropLast(half == nil ? 0 : 2).split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    guard let hour = UInt8(parts[0]).map(Int.init), let minute = parts.count == 2 ? UInt8(parts[1]).map(Int.init) : 0,
      minute < 60, hour * 60 + minute <= 1440, half == nil || (1...12).contains(hour)
    else { return nil }
    return (half.map { hour % 12 + 12 * $0 } ?? hour) * 60 + minute
  }
}
