import Foundation
import Market
import NodeAPI
import Testing
import WorkerProtocol

@testable import Standing

@Suite("The price of power")
struct PowerTests {
  @Test("day-ahead prices are converted and surcharged, and the fixed price fills their gaps")
  func tariff() throws {
    var tariff = try #require(Tariff("0.30"))
    tariff.curve = PriceCurve(steps: [
      .init(times: Seller.monday..<Seller.monday + TimeSpan.hour, micros: 120_500),
      .init(times: Seller.monday + TimeSpan.hour..<Seller.monday + 2 * TimeSpan.hour, micros: -2000),
    ])
    tariff.curveFactor = 2_000_000
    tariff.surchargeMicros = 1000
    let prices = [0, 119, 120].map { tariff.price(at: Seller.monday + $0 * TimeSpan.minute, calendar: .utc) }
    #expect(prices == [242_000, -3000, 300_000])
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
    let error = #expect(throws: InvalidValue.self) { try Seller(line) }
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
