import Foundation
import Market

/// The Gregorian calendar in one time zone: converts between moments and what a local clock shows.
public struct LocalCalendar: Sendable {
  /// How many seconds a local clock is ahead of UTC, at a moment in seconds since the Unix epoch.
  private let offset: @Sendable (Int64) -> Int64

  /// The calendar of this machine's time zone, as the C library and so `date` know it: `TZ` may name a zone or a file,
  /// or state a rule such as `CET-1CEST,M3.5.0,M10.5.0/3`.
  public init() {
    tzset()
    offset = { moment in
      var seconds = time_t(moment)
      var parts = tm()
      localtime_r(&seconds, &parts)
      return Int64(parts.tm_gmtoff)
    }
  }

  /// The calendar of UTC.
  package static let utc = LocalCalendar(timeZone: .gmt)

  /// The calendar of `timeZone`.
  public init(timeZone: TimeZone) {
    offset = { Int64(timeZone.secondsFromGMT(for: Date(timeIntervalSince1970: Double($0)))) }
  }

  /// What a calendar and a clock show at one moment.
  package struct Reading: Hashable {
    package var year: Int
    package var month: Int
    package var day: Int
    package var hour: Int
    package var minute: Int
    package var second: Int
    /// From 1, Sunday, to 7, Saturday.
    package var weekday: Int
  }

  package func reading(at moment: Timestamp) -> Reading {
    var local = time_t(self.local(moment))
    var parts = tm()
    gmtime_r(&local, &parts)
    return Reading(
      year: Int(parts.tm_year) + 1900, month: Int(parts.tm_mon) + 1, day: Int(parts.tm_mday), hour: Int(parts.tm_hour),
      minute: Int(parts.tm_min), second: Int(parts.tm_sec), weekday: Int(parts.tm_wday) + 1)
  }

  /// The first moment after `moment` at which the clock shows the given time; on a day that skips that time, the next
  /// one that exists.
  package func next(secondOfDay: Int, after moment: Timestamp) -> Timestamp? {
    let today = day(of: moment)
    return (today...today + 2).lazy.flatMap { existingMoments(onDay: $0, secondOfDay: secondOfDay) }.first {
      $0 > moment
    }
  }

  /// The moments at which the clock shows a time of a day; see ``moments(showing:)``.
  package func moments(onDay day: Int64, secondOfDay: Int) -> [Timestamp] {
    moments(showing: day * Self.daySeconds + Int64(secondOfDay)).map { Timestamp(milliseconds: $0 * 1000) }
  }

  private func existingMoments(onDay day: Int64, secondOfDay: Int) -> [Timestamp] {
    let shown = moments(onDay: day, secondOfDay: secondOfDay)
    guard shown.isEmpty else { return shown }
    return [Timestamp(milliseconds: 1000 * end(ofGapAround: day * Self.daySeconds + Int64(secondOfDay)))]
  }

  /// The first moment of a day.
  package func start(ofDay day: Int64) -> Timestamp { existingMoments(onDay: day, secondOfDay: 0)[0] }

  /// The days from 1 January 1970 to a date; nil if there is no such date.
  package static func day(year: Int, month: Int, day: Int) -> Int64? {
    var parts = tm()
    parts.tm_year = Int32(year - 1900)
    parts.tm_mon = Int32(month - 1)
    parts.tm_mday = Int32(day)
    let seconds = Int64(timegm(&parts))
    // The library turns a day such as 30 February into the one that it would be.
    return Int(parts.tm_mday) == day && Int(parts.tm_mon) == month - 1 && seconds >= 0 ? seconds / daySeconds : nil
  }

  package static func year(ofDay day: Int64) -> Int { utc.reading(at: utc.start(ofDay: day)).year }

  /// The minutes since Monday 00:00 by the local clock.
  package func minuteOfWeek(at moment: Timestamp) -> Int {
    // The epoch was a Thursday.
    Int((local(moment) / 60 + 3 * 1440) % (7 * 1440))
  }

  /// The first moment of the local day.
  package func midnight(before moment: Timestamp) -> Timestamp { start(ofDay: day(of: moment)) }

  /// Days from the day of `start` to the day of `end`.
  func days(from start: Timestamp, to end: Timestamp) -> Int { Int(day(of: end) - day(of: start)) }

  /// The zone's offset at a moment, such as `UTC+1` or `UTC-3:30`.
  package func zone(at moment: Timestamp) -> String {
    let minutes = Int(offset(moment.seconds) / 60)
    guard minutes != 0 else { return "UTC" }
    let rest = minutes.magnitude % 60
    return "UTC\(minutes < 0 ? "-" : "+")\(minutes.magnitude / 60)" + (rest == 0 ? "" : ":\(rest)")
  }

  /// What tells `moment` from the other one at which the clock shows the same, such as `+02:00`; nil without another one.
  func distinction(of moment: Timestamp) -> String? {
    guard moments(showing: local(moment)).count > 1 else { return nil }
    let minutes = Int(offset(moment.seconds) / 60)
    let parts = [minutes.magnitude / 60, minutes.magnitude % 60].map { $0 < 10 ? "0\($0)" : String($0) }
    return (minutes < 0 ? "-" : "+") + parts.joined(separator: ":")
  }

  private static let daySeconds: Int64 = 86_400

  /// The seconds from the epoch to `moment` by a local clock.
  private func local(_ moment: Timestamp) -> Int64 {
    let seconds = moment.seconds
    return seconds + offset(seconds)
  }

  /// The days from 1 January 1970 to the local day of a moment.
  package func day(of moment: Timestamp) -> Int64 {
    let local = local(moment)
    return (local - ((local % Self.daySeconds) + Self.daySeconds) % Self.daySeconds) / Self.daySeconds
  }

  /// The moments at which a local clock shows `local`, ascending: mostly one, two in the hour that comes twice, none in
  /// one that is skipped. No zone changes its offset twice within two days.
  package func moments(showing local: Int64) -> [Int64] {
    let offsets = Set([offset(local - Self.daySeconds), offset(local + Self.daySeconds)])
    return offsets.map { local - $0 }.filter { $0 + offset($0) == local }.sorted()
  }

  /// The first moment after the time that is skipped around `local`.
  private func end(ofGapAround local: Int64) -> Int64 {
    var (before, after) = (local - Self.daySeconds, local + Self.daySeconds)
    let old = offset(before)
    while after - before > 1 {
      let middle = before + (after - before) / 2
      if offset(middle) == old { before = middle } else { after = middle }
    }
    return after
  }
}

/// Moments in local time, as short as possible without being ambiguous.
public struct TimeText: Sendable {
  /// The calendar in which moments are read.
  public let calendar: LocalCalendar
  /// The reader's present, from which "Mon" is understood.
  public let now: Timestamp
  /// Whether to show seconds, which a market with slots of whole minutes does not need.
  public let showsSeconds: Bool

  /// Moments as `calendar` shows them to someone who reads them at `now`.
  public init(calendar: LocalCalendar, now: Timestamp, showsSeconds: Bool) {
    self.calendar = calendar
    self.now = now
    self.showsSeconds = showsSeconds
  }

  /// `Mon 14:00:10` from today to five days ahead, `24 Nov 14:00:10` for nearby days of the same year, else
  /// `2027-01-03 14:00:10`. In the hour that comes twice when summer time ends, the offset follows: `Sun 02:30+01:00`.
  public func short(_ moment: Timestamp) -> String {
    let reading = calendar.reading(at: moment)
    let clock = clock(reading) + (calendar.distinction(of: moment) ?? "")
    let days = calendar.days(from: now, to: moment)
    if (0...5).contains(days) {
      return "\(Self.weekdays[reading.weekday - 1]) \(clock)"
    }
    // A date without a year is read as the nearest one.
    if reading.year == calendar.reading(at: now).year, abs(days) <= 180 {
      return "\(reading.day) \(Self.months[reading.month - 1]) \(clock)"
    }
    return "\(reading.year)-\(Self.padded(reading.month))-\(Self.padded(reading.day)) \(clock)"
  }

  /// `Mon 14:00 to Tue 09:00`.
  package func short(from start: Timestamp, to end: Timestamp) -> String { "\(short(start)) to \(short(end))" }

  /// `Tue 12 Jan 09:00`.
  package func dated(_ moment: Timestamp) -> String {
    "\(date(moment)) \(clock(calendar.reading(at: moment)))\(calendar.distinction(of: moment) ?? "")"
  }

  /// `Tue 12 Jan`.
  package func date(_ moment: Timestamp) -> String {
    let reading = calendar.reading(at: moment)
    return "\(Self.weekdays[reading.weekday - 1]) \(reading.day) \(Self.months[reading.month - 1])"
  }

  /// `Tue12`, for the heading of a narrow column.
  package func day(_ moment: Timestamp) -> String {
    let reading = calendar.reading(at: moment)
    return "\(Self.weekdays[reading.weekday - 1])\(reading.day)"
  }

  /// Whether it falls on the reader's day.
  package func isToday(_ moment: Timestamp) -> Bool { calendar.days(from: now, to: moment) == 0 }

  /// `09:00` today, and ``day(_:)`` on any other day.
  package func brief(_ moment: Timestamp) -> String {
    isToday(moment) ? withoutSeconds.clock(calendar.reading(at: moment)) : day(moment)
  }

  /// The same moments, to the minute.
  package var withoutSeconds: TimeText { TimeText(calendar: calendar, now: now, showsSeconds: false) }

  private func clock(_ reading: LocalCalendar.Reading) -> String {
    let minutes = "\(Self.padded(reading.hour)):\(Self.padded(reading.minute))"
    return showsSeconds ? "\(minutes):\(Self.padded(reading.second))" : minutes
  }

  private static func padded(_ number: Int) -> String { number < 10 ? "0\(number)" : String(number) }

  package static let weekdays = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
  private static let months = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
  ]
}
