import Market
import TestLength
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("A provider and a renter")
struct WorldTests {
  /// Three leases of a machine with four GPUs: two at the same time, and one of all GPUs right after them.
  private static let sales = [
    makeSale(gpus: 2, from: 0, minutes: 30, number: 1), makeSale(gpus: 2, from: 15 * minute, minutes: 30, number: 2),
    makeSale(gpus: 4, from: 45 * minute, minutes: 15, number: 3),
  ]

  private func world(seed: UInt64, peace: Timestamp) -> World {
    let world = World(seed: seed, sales: Self.sales, from: start - 20 * minute, peace: peace)
    world.disconnect()
    world.connect()
    world.meter()
    for sale in Self.sales {
      let settled = world.draw(15 * minute)
      for side in 0...1 { world.after(settled + world.draw(second)) { $0.settle(sale, on: side) } }
      world.use(sale)
    }
    return world
  }

  private func expectAgreement(_ world: World, seed: UInt64) -> [LeaseState] {
    #expect(world.violations == [], "seed \(seed)")
    #expect(world.running.isEmpty, "seed \(seed)")
    return Self.sales.map { sale in
      let records = (0...1).map { world.record(sale, on: $0) }
      #expect(records[0] == records[1], "seed \(seed), \(sale.trade.short())")
      if !records[0].ends.contains(where: { $0.end.reason == .givenUp }) {
        let ran = world.meters[sale.trade].map { sale.gpuSeconds(from: $0.since, to: $0.until) } ?? 0
        #expect(records[0].agreedReading?.reading.gpuSeconds ?? 0 <= ran, "seed \(seed): more is owed than ran")
      }
      return LeaseState(of: sale, record: records[0], now: world.now)
    }
  }

  @Test("without faults every lease can be used from its start to its end")
  func oneRun() { expectFullUse(seed: 0) }

  @Test("that holds whatever the delays are")
  func peaceful() {
    for seed in UInt64(1)..<20 { expectFullUse(seed: seed) }
  }

  private func expectFullUse(seed: UInt64) {
    let world = world(seed: seed, peace: start - 20 * minute)
    world.run(until: start + 2 * 60 * minute)
    #expect(expectAgreement(world, seed: seed) == Self.sales.map { _ in .ended(.windowOver) })
    #expect(world.record(Self.sales[0], on: 1).agreedReading?.reading.gpuSeconds == 3600, "seed \(seed)")
    // The last lease has to wait for the GPUs of the second.
    #expect(world.uses >= 2 * (30 + 30 + 14), "seed \(seed)")
  }

  @Test("whatever is lost, late, doubled or forgotten, both agree at the end, and nothing runs past its end")
  func faults() {
    var outcomes: [String: Int] = [:]
    let seeds = TestLength.isFull ? 200 : 50
    for seed in 0..<UInt64(seeds) {
      let world = world(seed: seed, peace: start + 65 * minute)
      for _ in 0..<Int(world.draw(8)) {
        let (side, longest) = (Int(world.draw(2)), world.draw(8) == 0 ? 90 * minute : 10 * minute)
        let (length, restoring) = (world.draw(longest), world.draw(3) == 0)
        let time = world.draw(75 * minute)
        world.after(world.draw(time + 1)) { $0.sides[side].backup = $0.sides[side].disk }
        world.after(time) { $0.crash(side, for: length, restoring: restoring) }
      }
      for _ in 0..<Int(world.draw(4)) {
        let time = world.draw(70 * minute)
        world.after(time) { $0.disconnect() }
        world.after(time + world.draw(15 * minute)) { $0.connect() }
      }
      if world.draw(4) == 0 {
        let (side, sale) = (Int(world.draw(2)), Self.sales[Int(world.draw(3))])
        world.after(world.draw(80 * minute)) {
          if $0.sides[side].isUp { $0.post(.givenUp(sale.trade, note: "a test"), to: side) }
        }
      }
      world.run(until: start + 3 * 60 * minute)
      for state in expectAgreement(world, seed: seed) { outcomes[name(state), default: 0] += 1 }
    }
    // The runs are hard enough to fail, and not so hard that nothing works.
    for outcome in ["ended: over", "failed: over", "ended: givenUp", "failed: notPrepared", "failed: renterAbsent"] {
      #expect(outcomes[outcome, default: 0] > 0, "\(outcome): \(outcomes)")
    }
    #expect(outcomes["ended: over", default: 0] > seeds * 3 / 2, "\(outcomes)")
  }

  private func name(_ state: LeaseState) -> String {
    switch state {
    case .ended(let ending): "ended: \(reason(ending))"
    case .failed(let ending): "failed: \(reason(ending))"
    default: "open"
    }
  }

  private func reason(_ ending: LeaseEnding) -> String {
    switch ending {
    case .windowOver: "over"
    case .agreed(let end), .claimed(let end, _): "\(end.reason)"
    case .disputed: "disputed"
    }
  }
}
