import Foundation
import Market
import NodeAPI
import Testing
import WorkerProtocol

@testable import Standing

@Suite("The price of power")
struct PowerTests {
  @Test(
    "day-ahead files give the same prices, however they are written and saved",
    arguments: [
      "2026-12-21T00:00Z,0.1205\n2026-12-21T01:00Z,-0.002",
      "start,ct/kWh\n2026-12-21 00:00,12.05\n\n2026-12-21 01:00,\"-0,2\"\n",
      "Datum von;Datum bis;DE [€/MWh];BE [€/MWh]\n21.12.2026 00:00;x;120,50;1\n21.12.2026 01:00;x;-2,00;1\n21.12.2026 02:00;x;-;1",
      "\"MTU (CET/CEST)\",\"Day-ahead Price [EUR/MWh]\"\n\"21.12.2026 01:00 - 21.12.2026 02:00\",\"120.5\"\n21/12/2026 02:00:00,-2",
      #"[{"start": "2026-12-21T02:00:00.000+01:00", "price": -0.002}, {"start": 1797811200000, "price": "0.1205"}]"#,
      #"{"unix_seconds": [1797811200, 1797814800, 1797818400], "price": [120.5, -2, null], "unit": "EUR / MWh"}"#,
    ])
  func files(text: String) throws {
    let windows = "\u{FEFF}" + text.replacing("\n", with: "\r\n")
    for file in [Array(text.utf8), Array(windows.utf8), windows.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }] {
      var tariff = try #require(Tariff("0.30"))
      (tariff.curve, tariff.curveFactor, tariff.surchargeMicros) = (
        try PriceCurve(file: file, calendar: .utc), 2_000_000, 1000
      )
      #expect(
        [0, 119, 120].map { tariff.price(at: Seller.monday + $0 * Int64.minute, calendar: .utc) } == [
          242_000, -3000, 300_000,
        ])
    }
  }

  @Test("the hour that comes twice has two prices")
  func twice() throws {
    let curve = try PriceCurve(file: Array("CET;price\n25.10.2026 02:00;1\n25.10.2026 02:00;2".utf8), calendar: .utc)
    #expect(curve.steps.map { UTCText.format($0.times.lowerBound).dropFirst(11).prefix(2) } == ["00", "01"])
  }

  @Test(
    "a bad file is refused with its place",
    arguments: [
      ("", "the text"), ("{", "the JSON"), ("a,b\nnoon,1", "the time in line 2"),
      ("2026-12-21T00:00Z,120", "the price in line 1"),
      ("a,b\n2026-12-21T00:00Z,0,3", "line 2"), ("2026-12-21T00:00Z,nan", "the price in line 1"),
      ("[{}]", "the time in entry 1"),
    ])
  func bad(text: String, name: String) {
    let error = #expect(throws: ValueError.self) { try PriceCurve(file: Array(text.utf8), calendar: .utc) }
    #expect(error?.name == name)
  }

  @Test(
    "a bad standing offer is refused with its part",
    arguments: [
      ("0 at 2", "gpus"), ("h10 at 2", "gpus"), ("all", "price"), ("at index - 100%", "price"), ("at 2 least", "least"),
      ("at 2 ahead 31d", "ahead"), ("at 2 hours 25-3", "hours"), ("at 2 hours -", "hours"),
      ("at 2 shortest 4d", "shortest"),
      ("at 2 in Mars", "region"), ("at 2 at 3", "line"),
    ])
  func refused(line: String, name: String) {
    let error = #expect(throws: ValueError.self) { try Seller(line) }
    #expect(error?.name == name)
  }

  @Test("measured watts make the day's cost, and what an event has shed")
  func meter() throws {
    var seller = try Seller(power: "0.50")
    seller.situation.idleEarnings = try #require(IdleEarnings("0.36", genesis: seller.genesis))
    var (meter, gpu) = (PowerMeter(), GPUUseDocument(id: "a", use: .idle, hasIdleWork: true))
    func run(steps: Int) {
      for _ in 0..<steps {
        seller.time = seller.time + 10_000
        meter.note([Seller.h100: [gpu]], in: seller.situation, at: seller.time)
      }
    }
    (gpu.watts, gpu.loadPercent, gpu.source) = (396, 99, "nvml")
    run(steps: 361)
    #expect(meter.watts(of: ["a"], isIdle: true) == 400 && meter.watts(of: ["a"], isIdle: false) == nil)
    meter.event = ShedReportDocument(cause: "file", [Seller.h100: [gpu]], genesis: seller.genesis, at: seller.time)
    (gpu.use, gpu.watts, gpu.loadPercent) = (.off, 36, 0)
    run(steps: 360)
    let event = try #require(meter.event)
    #expect((event.watts, event.joules, event.gpus[0].measuredBy) == (360, 1_296_000, "nvml"))
    #expect(
      meter.today(leaseMicros: 0).map { [$0.earnedMicros, $0.costMicros] } == [
        [0, 0], [360_000, 198_000], [0, 18_000],
      ])
    seller.time = seller.time + .day
    run(steps: 1)
    #expect(meter.today(leaseMicros: 0).isEmpty)
  }
}
