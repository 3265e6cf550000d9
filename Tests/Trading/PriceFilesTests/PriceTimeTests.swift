import Market
import NodeAPI
import PriceFiles
import Standing
import Testing

@Suite("Times in price files")
struct PriceTimeTests {
  /// A file whose rows cost 1, 2, 3 and so on.
  private static func file(_ heading: String, _ times: [String]) -> String {
    (["\(heading);EUR/kWh"] + times.enumerated().map { "\($1);\($0 + 1)" }).joined(separator: "\n")
  }

  @Test(
    "a time is read however it is written",
    arguments: [
      "2027-06-14T14:00", "2027-06-14 12:00:00.000Z", "2027-06-14 07:00:00-05:00", "2027-06-14T15:00+0300",
      "2027-06-14 14:00-15:00", "2027/06/14 14:00", "14.6.2027 klo 14.00", "14/06/2027 14:00", "6/14/2027 2:00 PM",
      "Jun 14, 2027 2:00 p.m.", "Mon, 14 Jun 2027 12:00:00 GMT", "14. Juni 2027 14:00 Uhr", "202706141400",
      "20270614T120000Z", "14.06.2027 14:00 - 14.06.2027 15:00", "14.06.2027 14 - 15", "14.06.2027 14:00 - 14:59",
      "2027-06-14T12:00Z/2027-06-14T13:00Z", "2027-06-14T14:00+02:00[Europe/Berlin]", "2027年6月14日 14:00", "1812974400",
    ])
  func spellings(time: String) throws {
    #expect(try Reading(Self.file("Time (CET)", [time])).steps() == ["06-14T12:00 60 1.00"])
  }

  @Test(
    "a heading's zone is used",
    arguments: [("HourUTC", "14"), ("Zeit (MEZ)", "12"), ("MTU (EET/EEST)", "11"), ("Date (UTC-5)", "19")])
  func zones(heading: String, hour: String) throws {
    #expect(try Reading(Self.file(heading, ["2027-06-14 14:00"])).steps() == ["06-14T\(hour):00 60 1.00"])
  }

  @Test("a fixed offset overrides the daylight saving time of CET")
  func standardTime() throws {
    #expect(try Reading(Self.file("CET", ["2027-06-14 14:00"]), "zone: +01:00").steps() == ["06-14T13:00 60 1.00"])
  }

  @Test(
    "what the file leaves open or contradicts is refused with the setting",
    arguments: [
      (Reading(file("Time", ["2027-06-14 14:00"])), .zone), (Reading(file("Time (CST)", ["2027-06-14 14:00"])), .zone),
      (Reading(file("GMT/BST", ["2027-06-14 14:00"])), .zone),
      (Reading(file("UTC+1/+2", ["2027-06-14 14:00"])), .zone),
      (Reading(file("UTC", ["2027-01-14 14:00"]), "zone: Europe/London"), .zone),
      (Reading(file("CET", ["2027-03-28 02:00"])), .zone), (Reading(file("UTC", ["05/01/2027 14:00"])), .dateOrder),
      (Reading(file("UTC", ["14.06.27 14:00"])), .dateOrder),
      (Reading(file("UTC", ["14/06/2027 14:00"]), "date_order: mdy"), .dateOrder),
      (Reading(file("A;B", ["2027-06-14T14:00Z;2027-06-14T15:00Z"])), .time),
      (Reading(file("UTC;Hour", ["2027-06-14;1", "2027-06-14;2"])), .period),
      (Reading(file("UTC;Hour", ["2027-06-14;1", "2027-06-14;2"]), "time: UTC + Hour"), .timeMarks),
      (Reading(file("UTC", ["2027-06-14 01:00", "2027-06-14 02:00", "2027-06-15 00:00"])), .timeMarks),
      (Reading(file("Hour ending (UTC)", ["2027-06-14 01:00"]), "time_marks: start"), .timeMarks),
      (Reading(file("UTC;N", ["2027-06-14;1"]), "period: N"), .step),
      (Reading(file("UTC;N", ["2027-06-14;24"]), "period: N", "step: 15m"), .step),
      (Reading(file("UTC;N", ["2027-06-14;25"]), "period: N", "step: 1h"), .step),
      (Reading(file("UTC;N", ["2027-06-14;0"]), "period: N", "step: 1h"), .period),
      (Reading(file("UTC", ["2027-06-14 01:00", "2027-06-14 01:15"]), "step: 1h"), .step),
    ] as [(Reading, PriceFormat.Setting)])
  func refusals(reading: Reading, setting: PriceFormat.Setting) throws {
    #expect(try reading.refusal().settings.first == setting)
  }

  @Test("a date order that only today's dates prove comes with a warning")
  func warning() throws {
    let text = Self.file("UTC", ["14/06/2027 14:00"])
    #expect(try Reading(text).curve().file?.warnings.first?.contains(#"power.date_order to "dmy""#) == true)
    #expect(try Reading(text, "date_order: dmy").curve().file?.warnings == [])
  }

  @Test(
    "the repeated hour has two prices",
    arguments: [
      Reading(file("CET", ["01:00", "02:00", "02:00", "03:00"].map { "31.10.2027 \($0)" })),
      Reading(
        file("CET", ["01:00 - 02:00", "02:00 - 03:00", "02:00 - 03:00", "03:00 - 04:00"].map { "31.10.2027 \($0)" })),
      Reading(file("Time", ["01:00", "02:00 (CEST)", "02:00 (CET)", "03:00"].map { "31.10.2027 \($0)" })),
      Reading(file("CET;Hour ending", ["02:00", "03:00", "03:00", "04:00"].map { "31.10.2027;\($0)" })),
      Reading(file("CET;N", ["2", "3", "4", "5"].map { "31.10.2027;\($0)" }), "period: N", "step: 1h"),
      Reading("CET;EUR/kWh\n31.10.2027 03:00;4\n31.10.2027 02:00;3\n31.10.2027 02:00;2\n31.10.2027 01:00;1"),
    ])
  func autumn(reading: Reading) throws {
    #expect(
      try reading.steps() == [
        "10-30T23:00 60 1.00", "10-31T00:00 60 2.00", "10-31T01:00 60 3.00", "10-31T02:00 60 4.00",
      ])
  }

  @Test("the repeated hour has no price if the rows are not sorted")
  func unsorted() throws {
    let times = ["03:00", "02:00", "01:00", "02:00", "04:00"].map { "31.10.2027 \($0)" }
    #expect(
      try Reading(Self.file("CET", times)).steps() == [
        "10-30T23:00 60 3.00", "10-31T02:00 60 1.00", "10-31T03:00 60 5.00",
      ])
  }

  @Test(
    "the skipped hour leaves no gap",
    arguments: [
      Reading("CET;EUR/kWh\n28.03.2027 01:00 - 02:00;1\n28.03.2027 02:00 - 03:00;\n28.03.2027 03:00 - 04:00;2"),
      Reading(file("CET", ["28.03.2027 01:00 - 28.03.2027 03:00", "28.03.2027 03:00 - 28.03.2027 04:00"])),
      Reading(file("CET;Hour ending", ["28.03.2027;02:00", "28.03.2027;04:00"]), "step: 1h"),
      Reading(file("CET;Hour ending", ["28.03.2027;03:00", "28.03.2027;04:00"])),
      Reading(file("CET;N", ["28.03.2027;2", "28.03.2027;3"]), "period: N", "step: 1h"),
    ])
  func spring(reading: Reading) throws {
    #expect(try reading.steps() == ["03-28T00:00 60 1.00", "03-28T01:00 60 2.00"])
  }

  @Test("hour 24 ends a day, and hour 0 starts one")
  func hourNumbers() throws {
    let ending = Reading(Self.file("UTC;H", ["2027-06-14;24", "2027-06-15;1"]), "time: UTC + H", "time_marks: end")
    let starting = Reading(Self.file("UTC;H", ["2027-06-14;23", "2027-06-15;0"]), "time: UTC + H")
    for reading in [ending, starting] {
      #expect(try reading.steps() == ["06-14T23:00 60 1.00", "06-15T00:00 60 2.00"])
    }
  }

  @Test("a price is not stretched over a missing row, and follows a change of resolution")
  func gaps() throws {
    let times = ["07:00", "08:00", "09:00", "10:00", "10:15", "10:45"].map { "2027-06-14 \($0)" }
    let curve = try Reading(Self.file("UTC", times)).curve()
    #expect(curve.steps.map { ($0.times.upperBound - $0.times.lowerBound) / 60_000 } == [60, 60, 60, 15, 15, 15])
    #expect(curve.file?.gaps == 1)
  }

  @Test("a repeated row is ignored, and rows that disagree or overlap are refused")
  func duplicates() throws {
    let row = "2027-06-14T10:00Z,0.1\n"
    #expect(try Reading(row + row).steps() == ["06-14T10:00 60 0.10"])
    #expect(try Reading(row + "2027-06-14T12:00+02:00,0.2").refusal().description.hasPrefix("line 1 and line 2 have"))
    let overlapping = Self.file("UTC", ["2027-06-14 10:00 - 11:00", "2027-06-14 10:15 - 10:30"])
    #expect(try Reading(overlapping).refusal().description == "line 2 and line 3 overlap")
  }
}
