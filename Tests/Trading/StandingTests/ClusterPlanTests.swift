import Market
import NodeAPI
import Testing

@testable import Standing

@Suite("Standing offers in a cluster")
struct ClusterPlanTests {
  private var seller: Seller
  private var supplies: [MachineName: Supply] = [:]

  init() throws {
    seller = try Seller()
    let sizes: [String: Int64] = ["a": 8, "b": 8, "c": 4]
    seller.situation.machine = [Seller.h100: 20]
    seller.situation.cluster = sizes.reduce(into: [:]) {
      $0[MachineName($1.key)] = PlannedMachine(gpus: [Seller.h100: $1.value])
    }
  }

  private mutating func book(_ lines: String...) throws -> [String] {
    try seller.go(by: lines)
    seller.situation.settle(&supplies, at: seller.time, using: &seller.generator)
    return supplies.sorted { $0.key < $1.key }.flatMap { name, supply in
      supply.offers.map { "\(name): \($0.offer.gpus) at \($0.offer.price.micros.decimal)" }
    }
  }

  @Test("each machine gets offers of its own, and a standing offer that names a machine comes first there")
  mutating func perMachine() throws {
    #expect(try book("all at 2") == ["a: 8 at 2.00", "b: 8 at 2.00", "c: 4 at 2.00"])
    let named = try book("all at 2", "6 at 3 on b,c")
    #expect(named.sorted() == ["a: 8 at 2.00", "b: 2 at 2.00", "b: 6 at 3.00", "c: 4 at 3.00"])
    #expect(seller.situation.troubles(at: seller.time).isEmpty)

    let week = seller.situation.week(of: Array(supplies.values), devices: [:], at: seller.time)
    #expect(week.map(\.gpus) == [20] && week[0].hours[0].onSale == 20 && week[0].hours[0].priceMicros == 2_000_000)
  }

  @Test("a power event takes only its own machines off the market")
  mutating func shedding() throws {
    seller.situation.cluster?[MachineName("a")]?.shedUntil = .maximum
    #expect(try book("all at 2") == ["b: 8 at 2.00", "c: 4 at 2.00"])
    let idle = seller.situation.machineGroups.map { $0.situation.idleGPUs(at: seller.time)[Seller.h100] }
    #expect(idle == [0, 8, 4])
  }

  @Test("a standing offer for a machine that does not exist says so")
  mutating func unknownMachine() throws {
    #expect(try book("all at 2 on z").isEmpty)
    #expect(
      seller.situation.troubles(at: seller.time) == [
        "Standing offer 1 is not selling anything: none of its machines is selling such GPUs right now."
      ])
    #expect(throws: InvalidValue.self) { try seller.go(by: ["all at 2 on ../a"]) }
  }
}
