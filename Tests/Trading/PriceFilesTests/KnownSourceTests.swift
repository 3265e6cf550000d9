import Foundation
import PriceFiles
import Standing
import TestFiles
import Testing

/// Every sample has 0.101 and -0.007 per kWh for the two intervals from 2027-06-04 10:00 UTC.
@Suite("Price files of well-known sources")
struct KnownSourceTests {
  struct Sample: Sendable, CustomTestStringConvertible {
    let source: String
    let minutes: Int
    let text: String

    init(_ source: String, minutes: Int, _ text: String) {
      self.source = source
      self.minutes = minutes
      self.text = text
    }

    var testDescription: String { source }

    var steps: [String] {
      let second = minutes == 60 ? "11:00" : minutes == 5 ? "10:05" : "10:\(minutes)"
      return ["06-04T10:00 \(minutes) 0.101", "06-04T\(second) \(minutes) -0.007"]
    }
  }

  static let samples = [
    Sample(
      "AEMO price and demand, CSV", minutes: 5,
      """
      REGION,SETTLEMENTDATE,TOTALDEMAND,RRP,PERIODTYPE
      VIC1,2027/06/04 20:05:00,6120.4,101,TRADE
      VIC1,2027/06/04 20:10:00,6098.1,-7,TRADE
      """),
    Sample(
      "aWATTar, JSON", minutes: 60,
      """
      {"object": "list", "data": [
        {"start_timestamp": 1812103200000, "end_timestamp": 1812106800000, "marketprice": 101, "unit": "Eur/MWh"},
        {"start_timestamp": 1812106800000, "end_timestamp": 1812110400000, "marketprice": -7, "unit": "Eur/MWh"}]}
      """),
    Sample(
      "CAISO OASIS, CSV", minutes: 60,
      """
      INTERVALSTARTTIME_GMT,INTERVALENDTIME_GMT,OPR_DT,OPR_HR,NODE,LMP_TYPE,MW,GROUP
      2027-06-04T11:00:00-00:00,2027-06-04T12:00:00-00:00,2027-06-04,5,N1,LMP,-7,1
      2027-06-04T10:00:00-00:00,2027-06-04T11:00:00-00:00,2027-06-04,4,N1,LMP,101,1
      2027-06-04T10:00:00-00:00,2027-06-04T11:00:00-00:00,2027-06-04,4,N1,MCL,2.2,2
      """),
    Sample(
      "ComEd five-minute feed, JSON", minutes: 5,
      #"[{"millisUTC": "1812103800000", "price": "-0.7"}, {"millisUTC": "1812103500000", "price": "10.1"}]"#),
    Sample(
      "elprisetjustnu.se, JSON", minutes: 15,
      """
      [{"SEK_per_kWh": 0.101, "EUR_per_kWh": 0.009, "EXR": 11.2,
        "time_start": "2027-06-04T12:00:00+02:00", "time_end": "2027-06-04T12:15:00+02:00"},
       {"SEK_per_kWh": -0.007, "EUR_per_kWh": -0.001, "EXR": 11.2,
        "time_start": "2027-06-04T12:15:00+02:00", "time_end": "2027-06-04T12:30:00+02:00"}]
      """),
    Sample(
      "Energi Data Service, CSV", minutes: 15,
      """
      TimeUTC;TimeDK;PriceArea;DayAheadPriceEUR;DayAheadPriceDKK
      2027-06-04 10:15;2027-06-04 12:15;DK1;-7,000000;-52,220000
      2027-06-04 10:15;2027-06-04 12:15;DK2;3,000000;22,380000
      2027-06-04 10:00;2027-06-04 12:00;DK1;101,000000;753,460000
      """),
    Sample(
      "Energy-Charts, CSV", minutes: 15,
      """
      Date (GMT+2),Day Ahead Auction (AT)
      ,"Price (EUR/MWh, EUR/tCO2)"
      2027-06-04T12:00+02:00,101
      2027-06-04T12:15+02:00,-7
      """),
    Sample(
      "Energy-Charts, JSON", minutes: 15,
      #"{"unix_seconds": [1812103200, 1812104100, 1812105000], "price": [101, -7, null], "unit": "EUR / MWh"}"#),
    Sample(
      "ENTSO-E, CSV", minutes: 15,
      """
      "MTU (EET/EEST)","Area","Day-ahead Price (EUR/MWh)","Intraday Period (EET/EEST)","Intraday Price (EUR/MWh)"
      "04/06/2027 13:00:00 - 04/06/2027 13:15:00","BZN|EE","101.00","",""
      "04/06/2027 13:15:00 - 04/06/2027 13:30:00","BZN|EE","-7.00","",""
      """),
    Sample(
      "ENTSO-E with two auctions, CSV", minutes: 15,
      """
      "MTU (CET/CEST)","Area","Sequence","Day-ahead Price (EUR/MWh)"
      "04/06/2027 12:00:00 - 04/06/2027 12:15:00","BZN|AT","Sequence 2","99.00"
      "04/06/2027 12:00:00 - 04/06/2027 12:15:00","BZN|AT","Sequence 1","101.00"
      "04/06/2027 12:15:00 - 04/06/2027 12:30:00","BZN|AT","Sequence 1","-7.00"
      """),
    Sample("entsoe-py, CSV", minutes: 60, ",0\n2027-06-04 12:00:00+02:00,101.0\n2027-06-04 13:00:00+02:00,-7.0"),
    Sample(
      "EpexPredictor, JSON", minutes: 15,
      """
      {"knownUntil": "2027-06-04T23:45:00+02:00", "prices": [
        {"startsAt": "2027-06-04T12:00:00+02:00", "total": 10.1}, {"startsAt": "2027-06-04T12:15:00+02:00", "total": -0.7}]}
      """),
    Sample(
      "ERCOT day-ahead, CSV", minutes: 60,
      """
      DeliveryDate,HourEnding,SettlementPoint,SettlementPointPrice,DSTFlag
      06/04/2027,06:00,LZ_HOUSTON, 101,N
      06/04/2027,06:00,LZ_NORTH, 88,N
      06/04/2027,07:00,LZ_HOUSTON, -7,N
      """),
    Sample(
      "evcc, JSON", minutes: 30,
      """
      {"rates": [{"start": "2027-06-04T10:00:00Z", "end": "2027-06-04T10:30:00Z", "value": 0.101},
        {"start": "2027-06-04T10:30:00Z", "end": "2027-06-04T11:00:00Z", "value": -0.007}]}
      """),
    Sample(
      "Nord Pool data portal, CSV", minutes: 15,
      """
      Delivery Start (CET);Delivery End (CET);SE2 Price (EUR);SE3 Price (EUR)
      04.06.2027 12:00:00;04.06.2027 12:15:00;1.10;101.00
      04.06.2027 12:15:00;04.06.2027 12:30:00;0.90;-7.00
      """),
    Sample(
      "Nord Pool, JSON", minutes: 15,
      """
      {"deliveryDateCET": "2027-06-04", "updatedAt": "2027-06-03T10:55:58.9728151Z", "deliveryAreas": ["NL"],
       "multiAreaEntries": [
        {"deliveryStart": "2027-06-04T10:00:00Z", "deliveryEnd": "2027-06-04T10:15:00Z", "entryPerArea": {"NL": 101}},
        {"deliveryStart": "2027-06-04T10:15:00Z", "deliveryEnd": "2027-06-04T10:30:00Z", "entryPerArea": {"NL": -7}}],
       "blockPriceAggregates": [{"deliveryStart": "2027-06-04T06:00:00Z", "deliveryEnd": "2027-06-04T18:00:00Z",
         "averagePricePerArea": {"NL": {"average": 47}}}],
       "areaAverages": [{"areaCode": "NL", "price": 47}], "currency": "EUR"}
      """),
    Sample(
      "NYISO day-ahead, CSV", minutes: 60,
      """
      Time Stamp,Name,PTID,LBMP ($/MWHr),Marginal Cost Losses ($/MWHr)
      06/04/2027 06:00,NORTH,61755,77.00,0.10
      06/04/2027 06:00,WEST,61752,101.00,0.20
      06/04/2027 07:00,WEST,61752,-7.00,0.20
      """),
    Sample(
      "Octopus Agile, JSON", minutes: 30,
      """
      {"count": 2, "next": null, "results": [
        {"value_exc_vat": -0.67, "value_inc_vat": -0.7, "valid_from": "2027-06-04T10:30:00Z", "valid_to": null},
        {"value_exc_vat": 9.62, "value_inc_vat": 10.1, "valid_from": "2027-06-04T10:00:00Z",
         "valid_to": "2027-06-04T10:30:00Z"}]}
      """),
    Sample("OMIE marginalpdbc, Spain", minutes: 15, "MARGINALPDBC;\n2027;06;04;49;95;101;\n2027;06;04;50;0;-7;\n*"),
    Sample(
      "SMARD, CSV", minutes: 60,
      """
      Datum;Anfang;Ende;Belgien [€/MWh] Originalauflösungen;Deutschland/Luxemburg [€/MWh] Originalauflösungen
      04.06.2027;12:00;13:00;-;101,00
      04.06.2027;13:00;14:00;-;-7,00
      """),
    Sample("SMARD, JSON", minutes: 15, #"{"series": [[1812103200000, 101.0], [1812104100000, -7.0]]}"#),
    Sample(
      "Tibber, JSON", minutes: 60,
      """
      {"data": {"viewer": {"homes": [{"currentSubscription": {"priceInfo": {
        "current": {"total": 0.101, "startsAt": "2027-06-04T12:00:00.000+02:00"},
        "today": [{"total": 0.101, "tax": 0.02, "startsAt": "2027-06-04T12:00:00.000+02:00"}],
        "tomorrow": [{"total": -0.007, "tax": 0, "startsAt": "2027-06-04T13:00:00.000+02:00"}]}}}]}}}
      """),
  ]

  /// The rows of the manual's table: each source with its settings.
  private static func documented() throws -> [String: [String]] {
    let manual = repositoryRoot.appending(path: "docs/reference/PRICE_FILES.md")
    let lines = try String(contentsOf: manual, encoding: .utf8).components(separatedBy: "\n")
    let rows = lines.drop { $0 != "| source | settings |" }.dropFirst(2).prefix { $0.hasPrefix("|") }
    return rows.reduce(into: [:]) { settings, row in
      let cells = row.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
      settings[cells[0]] = cells[1].components(separatedBy: "`").filter { $0.contains(": ") }
    }
  }

  private func reading(_ sample: Sample) throws -> Reading {
    var reading = Reading(sample.text)
    reading.settings = try #require(Self.documented()[sample.source])
    return reading
  }

  @Test("every source in the manual has a sample")
  func coverage() throws {
    #expect(try Self.documented().keys.sorted() == Self.samples.map(\.source).sorted())
  }

  @Test("the manual's settings read each source, however the file is saved", arguments: samples)
  func read(sample: Sample) throws {
    let format = try reading(sample).format()
    let windows = "\u{FEFF}" + sample.text.replacing("\n", with: "\r\n")
    let files = [
      Array(sample.text.utf8), Array(windows.utf8), windows.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] },
      Array(try #require(sample.text.data(using: .windowsCP1252))),
    ]
    for file in files { #expect(try PriceCurve(file: file, format: format).steps.map(\.summary) == sample.steps) }
  }

  @Test("with any settings left out, a source is read correctly or refused for a missing one", arguments: samples)
  func incomplete(sample: Sample) throws {
    let complete = try reading(sample)
    for mask in 1..<(1 << complete.settings.count) {
      let missing = complete.settings.indices.filter { mask >> $0 & 1 == 1 }.map { complete.settings[$0] }
      var partial = complete
      partial.settings.removeAll(where: missing.contains)
      do {
        let steps = try partial.steps()
        #expect(steps == sample.steps, "without \(missing)")
      } catch let error as PriceFileError {
        let namesMissing = error.settings.contains { setting in
          missing.contains { $0.hasPrefix("\(setting.rawValue):") }
        }
        #expect(namesMissing || error.description.contains("power.period"), "without \(missing): \(error)")
      }
    }
  }
}
