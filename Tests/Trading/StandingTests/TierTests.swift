import Market
import NodeAPI
import Testing

@testable import Standing

@Suite("Selling hours firmly and interruptibly")
struct TierTests {
  private func makeSeller(_ line: String) throws -> Seller {
    let network = """
      {"format": "p2pnode-network-v3", "name": "test", "nonce": "\(String(repeating: "ab", count: 16))",
       "slot_seconds": 900, "bootstrap": []}
      """
    var seller = try Seller(line, power: "0.40", network: network)
    seller.situation.machine = [try #require(seller.genesis.gpuClass(named: "h100-sxm-80g")): 8]
    return seller
  }

  @Test(
    "each tier gets its own offer of the same hours",
    arguments: [
      ("all at 2 interruptible 0.80", ["2.00", "0.80"]), ("all at 2 interruptible 50% notice 30s", ["2.00", "1.00"]),
      ("all at none interruptible 0.80", ["0.80"]), ("all at 2 least cost interruptible 0.10", ["2.00", "0.28"]),
    ])
  func offers(line: String, prices: [String]) throws {
    var seller = try makeSeller(line)
    #expect(seller.book() == prices.map { "8 at \($0) 0-168" })
    #expect(seller.supply.offers.last?.offer.tier == .interruptible)
  }

  @Test(
    "a firm sale takes its hours from the interruptible offer, and not the other way round", arguments: Tier.allCases)
  func sale(tier: Tier) throws {
    var seller = try makeSeller("all at 2 interruptible 1")
    let before = seller.book()
    let offer = try #require(seller.supply.offers.first { $0.offer.tier == tier })
    var sold = seller.sold(8, 0..<10, by: offer.id)
    sold.gpuClass = offer.offer.gpuClass
    sold.tier = tier
    seller.supply.sales = [sold]
    #expect(seller.book() == (tier == .firm ? ["8 at 2.00 0-168", "8 at 1.00 10-168"] : before))
  }

  @Test(
    "terms that make no sense are refused",
    arguments: [
      "all at 2 interruptible 2", "all at 2 interruptible 100%", "all at none interruptible 50%", "all at none",
      "all at 2 notice 1m", "all at 2 interruptible 1 notice 29s", "all at 2 interruptible 1 notice 11m",
    ])
  func refusals(line: String) {
    #expect(throws: InvalidValue.self) { try makeSeller(line) }
  }

  @Test("the latest leases make way, and none that could stay")
  func victims() {
    let victims = [7, 6, 5, 3, 0].map { room in Preemption.victims(among: [4, 2, 1], room: room) { $0 } }
    #expect(victims == [[], [1], [2], [4], [4, 2, 1]])
  }
}
