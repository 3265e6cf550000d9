import NodeAPI

/// A day as a person writes it. Days are counted from 1 January 1970, weekdays from Monday as 0.
public enum DayExpression: Hashable, Sendable {
  /// `yesterday`, `today` or `tomorrow`.
  case fromToday(Int64)
  /// `tue`.
  case weekday(Int64)
  /// `next tue`.
  case nextWeekday(Int64)
  /// `2027-01-12`, `12 Jan`, `January 12th 2027` or `Tue 12 Jan`.
  case date(year: Int?, month: Int, day: Int, weekday: Int64?)

  private static let weekdayNames: [String] = [
    "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday",
  ]
  private static let monthNames: [String] = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november",
    "december",
  ]

  /// - Parameter words: in lowercase.
  init?(_ words: ArraySlice<Substring>) {
    guard let first = words.first, let last = words.last else { return nil }
    let weekday = Self.index(of: first, among: Self.weekdayNames).map(Int64.init)
    if words.count == 1, let index = ["yesterday", "today", "tomorrow"].firstIndex(of: first) {
      self = .fromToday(Int64(index) - 1)
    } else if words.count == 1, let weekday {
      self = .weekday(weekday)
    } else if words.count == 2, first == "next", let index = Self.index(of: last, among: Self.weekdayNames) {
      self = .nextWeekday(Int64(index))
    } else {
      self.init(date: words.dropFirst(weekday == nil ? 0 : 1).joined(separator: " "), weekday: weekday)
    }
  }

  private init?(date text: String, weekday: Int64?) {
    if let iso = text.wholeMatch(of: /([0-9]{4})-([0-9]{2})-([0-9]{2})/), let month = Int(iso.2), let day = Int(iso.3) {
      self = .date(year: Int(iso.1), month: month, day: day, weekday: weekday)
      return
    }
    let dayFirst = text.replacing(/^([a-z]+) ([0-9]{1,2}[a-z]*)\b/) { "\($0.2) \($0.1)" }
    guard let match = dayFirst.wholeMatch(of: /([0-9]{1,2})(?:st|nd|rd|th)? ([a-z]+)(?: ([0-9]{4}))?/),
      let day = Int(match.1), let month = Self.index(of: match.2, among: Self.monthNames)
    else { return nil }
    self = .date(year: match.3.flatMap { Int($0) }, month: month + 1, day: day, weekday: weekday)
  }

  private static func index(of word: Substring, among names: [String]) -> Int? {
    word.count >= 3 ? names.firstIndex { $0.hasPrefix(word) } : nil
  }

  /// The days that it can mean, ascending.
  ///
  /// - Parameter first: the day from which a bare weekday is looked for.
  func days(from first: Int64, today: Int64) -> [Int64] {
    switch self {
    case .fromToday(let count): return [today + count]
    case .weekday(let weekday): return [Self.day(weekday, from: first)]
    case .nextWeekday(let weekday):
      // Some people mean the coming one, and others that of next week.
      return Set([Self.day(weekday, from: today + 1), Self.day(0, from: today + 1) + weekday]).sorted()
    case .date(let year, let month, let day, let weekday):
      let thisYear = LocalCalendar.year(ofDay: today)
      let years = year.map { [$0] } ?? [thisYear - 1, thisYear, thisYear + 1]
      let days = years.compactMap { LocalCalendar.day(year: $0, month: month, day: day) }
      guard let nearest = days.min(by: { abs($0 - today) < abs($1 - today) }) else { return [] }
      return weekday.map { Self.day($0, from: nearest) == nearest } ?? true ? [nearest] : []
    }
  }

  private static func day(_ weekday: Int64, from first: Int64) -> Int64 {
    // The epoch was a Thursday.
    first + (weekday + 7 - (first + 3) % 7) % 7
  }
}
