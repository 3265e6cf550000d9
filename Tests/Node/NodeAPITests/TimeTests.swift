import Foundation
import Market
import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("Durations and times")
struct TimeTests {
  @Test(
    "durations are exact",
    arguments: [
      ("90s", 90_000), ("30m", 1_800_000), ("3h", 10_800_000), ("2d", 172_800_000), ("1h30m", 5_400_000),
      ("1d2h3m4s", 93_784_000), ("90m", 5_400_000), ("1w2d", 777_600_000), ("106751991167d", 9_223_372_036_828_800_000),
    ] as [(String, TimeSpan)])
  func durations(text: String, milliseconds: TimeSpan) {
    #expect(DurationText.parse(text) == milliseconds)
  }

  @Test(
    "an invalid duration is refused",
    arguments: [
      "", "h", "3", "3x", "-3h", "+3h", "3.5s", "30m1h", "1h1h", "0s", "0h0m", "1h30", "３h", "106751991168d",
      "9223372036854775808s", "1 1h",
    ])
  func notDurations(text: String) {
    #expect(DurationText.parse(text) == nil)
  }

  @Test("a formatted duration reads back")
  func roundTrip() {
    var milliseconds: TimeSpan = 1000
    while milliseconds < 400 * 86_400_000 {
      #expect(DurationText.parse(DurationText.format(milliseconds)) == milliseconds)
      milliseconds = (milliseconds / 1000 * 7 / 5 + 1) * 1000
    }
  }

  @Test("a brief duration has its two largest units")
  func brief() {
    #expect(DurationText.brief(93_784_000) == "1d2h")
    #expect(DurationText.brief(7_384_000) == "2h3m")
    #expect(DurationText.brief(184_000) == "3m4s")
    #expect(DurationText.brief(340) == "340ms")
  }

  private func resolve(_ text: String, now: Timestamp = noon, in zone: TimeZone = .gmt) -> Timestamp? {
    try? TimeExpression(text)?.resolve(as: .start, now: now, calendar: LocalCalendar(timeZone: zone))
  }

  @Test(
    "each form of a time is understood",
    arguments: [
      ("now", 0), ("+2h", 2 * hour), ("+90s", 90_000), ("14:00", 2 * hour), ("14:00:30", 2 * hour + 30_000),
      ("9:30", 21 * hour + hour / 2), ("10:59", 23 * hour - 60_000), ("tomorrow", 12 * hour), ("2026-11-24", 12 * hour),
      ("fri", 84 * hour), ("Fri 14:00", 98 * hour), ("9am on Friday", 93 * hour), ("24 Nov 14:00", 26 * hour),
      ("Tue, November 24th at 2 pm", 26 * hour), ("next mon 9am", 165 * hour),
      ("2026-11-24T14:00Z", 26 * hour), ("2026-11-24t14:00z", 26 * hour), ("2026-11-24T14:00:10Z", 26 * hour + 10_000),
      ("2026-11-24T14:00", 26 * hour), ("2026-11-24T14:00+01:00", 25 * hour),
      ("2026-11-24T14:00-05:30", 31 * hour + hour / 2),
      ("2026-11-23T11:00Z", -hour),
    ] as [(String, TimeSpan)])
  func times(text: String, fromNoon: TimeSpan) {
    #expect(resolve(text) == noon + fromNoon)
  }

  @Test(
    "an invalid time is refused",
    arguments: [
      "", "+", "+2", "2h", "24:00", "14:60", "14", "14:0", "14:00:60", "Wed 24 Nov", "2026-02-30T10:00Z",
      "2026-13-01T10:00Z", "2026-11-24T14:00+15:00", "2026-11-24T14:00Q", "26-11-24T14:00Z", "T", "-1:00",
    ])
  func notTimes(text: String) {
    #expect(resolve(text) == nil)
  }

  @Test("a clock time is in the local zone; on a day that skips it, it becomes the next time that exists")
  func daylightSaving() throws {
    let berlin = try #require(TimeZone(identifier: "Europe/Berlin"))
    #expect(resolve("14:00", in: berlin) == noon + hour)
    // 2027-03-28 01:30 in Berlin; at 02:00 the clocks go on to 03:00.
    let before = Timestamp(milliseconds: 1_806_193_800_000)
    #expect(resolve("02:30", now: before, in: berlin) == before + hour / 2)
    #expect(resolve("03:00", now: before, in: berlin) == before + hour / 2)
    #expect(resolve("2027-03-28T02:30", now: before, in: berlin) == nil)
  }

  @Test("in the hour that comes twice, a time shows its offset")
  func twice() throws {
    let calendar = LocalCalendar(timeZone: try #require(TimeZone(identifier: "Europe/Berlin")))
    // 2027-10-31 02:30 in Berlin, before and after the clocks go back from 03:00 to 02:00.
    let first = Timestamp(milliseconds: 1_824_942_600_000)
    let text = TimeText(calendar: calendar, now: first, showsSeconds: false)
    #expect(text.short(first) == "Sun 02:30+02:00")
    #expect(text.short(first + hour) == "Sun 02:30+01:00")
    #expect(text.short(first + 2 * hour) == "Sun 03:30")
    #expect(
      try TimeExpression("02:30")?.resolve(as: .end(after: first), now: first, calendar: calendar) == first + hour)
  }

  @Test(
    "every printed moment reads back, in every zone and around its changes of the clock",
    arguments: [
      "UTC", "Europe/Berlin", "America/Santiago", "America/St_Johns", "Australia/Lord_Howe", "Asia/Kathmandu",
    ])
  func readsBack(zone name: String) throws {
    let zone = try #require(TimeZone(identifier: name))
    let calendar = LocalCalendar(timeZone: zone)
    var chance = SplitMix64(seed: 120)
    func draw(minutes: Int64) -> TimeSpan { .minute * Int64.random(in: -minutes...minutes, using: &chance) }
    for round in 0..<400 {
      let some = Date(timeIntervalSince1970: Double((noon + draw(minutes: 2_000_000)).seconds))
      let change = round.isMultiple(of: 2) ? zone.nextDaylightSavingTimeTransition(after: some) ?? some : some
      let moment = Timestamp(milliseconds: Int64(change.timeIntervalSince1970) * 1000) + draw(minutes: 90)
      let now = moment + draw(minutes: [200, 10_000, 600_000][round % 3])
      let text = TimeText(calendar: calendar, now: now, showsSeconds: round.isMultiple(of: 5)).short(moment)
      let purposes: [TimeExpression.Purpose] = moment > now ? [.start, .end(after: now)] : [.past]
      for purpose in purposes {
        let read = try TimeExpression(text)?.resolve(as: purpose, now: now, calendar: calendar)
        #expect(read == moment, "\(text) as \(purpose) at \(now)")
      }
    }
  }

  @Test("a moment is shown as short as possible without being ambiguous")
  func shown() {
    let text = TimeText(calendar: utc, now: noon, showsSeconds: true)
    #expect(text.short(noon) == "Mon 12:00:00")
    #expect(text.short(noon - 37 * hour) == "21 Nov 23:00:00")
    #expect(text.short(noon - 36 * hour) == "22 Nov 00:00:00")
    #expect(text.short(noon + 5 * 24 * hour) == "Sat 12:00:00")
    #expect(text.short(noon + 6 * 24 * hour) == "29 Nov 12:00:00")
    #expect(text.short(noon + 60 * 24 * hour) == "2027-01-22 12:00:00")
    #expect(TimeText(calendar: utc, now: noon, showsSeconds: false).short(noon + 90_000) == "Mon 12:01")
  }
}
