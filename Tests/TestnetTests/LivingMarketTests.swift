import Market
import MarketFiles
import NodeAPI
import Testing

@testable import Testnet

@Suite("A living market") struct LivingMarketTests {
  private let genesis: Genesis
  private let data: MarketData

  init() throws {
    genesis = try testnetGenesis()
    data = try MarketData(realFiles(), genesis: genesis)
  }

  @Test("only a run without --replay, --seconds and --exit is one, and the others keep their defaults")
  func options() throws {
    #expect(try !TestnetCommand.parse(["--nodes", "4", "--chain"]).isReplay)
    for words in [["--exit"], ["--replay", "60"], ["--seconds", "20"]] {
      let command = try TestnetCommand.parse(words)
      #expect(command.isReplay && command.nodes == 5 && command.replay == 60 && command.seconds == 20)
    }
  }

  @Test("each provider has one small machine that is really listed", arguments: [1, 5, 32])
  func machines(count: Int) {
    let machines = Listings.machines(forProviders: count, among: data.offers)
    #expect(machines.count == count)
    #expect(machines.allSatisfy { data.offers.contains($0) && $0.gpus <= 4 })
    #expect(machines.first?.gpuClass == "rtx4090-24g")
  }

  @Test("all nodes have different names")
  func names() {
    let cast = Cast(count: 64)
    #expect(Set((1...64).map(cast.name(of:))).count == 64)
    #expect(Cast(count: 10).name(of: 6) == "you" && Cast(count: 10).role(of: 5) == .provider)
  }

  @Test("a second run in the same directory adds no GPUs")
  func keptGPUs() {
    let offers = ReplayPlan(livingWithProviders: 1, data: data, genesis: genesis, seed: 1).offers
    let first = StandInGPUs.covering(offers, node: 1, genesis: genesis)
    #expect(first.count == Int(offers[0].machine.gpus) + 1)
    #expect(StandInGPUs.covering(offers, node: 1, genesis: genesis, kept: first) == first)
  }

  @Test(
    "bids rest and buy beyond the trace's end, and never hold a class's last GPU",
    arguments: 1...5 as ClosedRange<UInt64>)
  func demand(seed: UInt64) throws {
    let machines = Listings.machines(forProviders: 5, among: data.offers)
    var demand = Demand(jobs: Array(data.jobs.suffix(200)), genesis: genesis, seed: seed)
    var nowMs: Timestamp = 0
    var purchases: [(bid: OrderRequest, endMs: Timestamp)] = []
    var lastRestingMs: Timestamp = 0
    for _ in 0..<600 {
      let (bid, pauseMs) = demand.next(among: machines, nowMs: nowMs)
      defer { nowMs += pauseMs }
      guard let bid else { continue }
      let ofClass = machines.filter { [$0.gpuClass] == bid.gpuClasses }
      guard ofClass.contains(where: { $0.priceMicros <= bid.priceMicros }) else {
        lastRestingMs = nowMs
        continue
      }
      purchases.append((bid, nowMs + (try #require(bid.withinMs))))
      let held = purchases.filter { $0.endMs > nowMs && $0.bid.gpuClasses == bid.gpuClasses }
      let heldGPUs = held.reduce(0) { $0 + $1.bid.gpus }
      #expect(heldGPUs < ofClass.reduce(0) { $0 + $1.gpus })
    }
    #expect(nowMs - lastRestingMs < 300_000)
    #expect(try #require(purchases.last).endMs > nowMs)
  }
}
