import Hummingbird
import Market
import NodeAPI
import NodeCore
import OrderBook
import Standing

/// What a provider could ask for its GPUs.
extension StandingRuntime {
  /// Only the cheapest offers of a class count, so that a large book does not hold up the writer.
  private static let mostAsks = 1000

  func suggestedPrices() async throws -> SuggestedPricesDocument {
    try await gate.wait(for: .recentPrices)
    let now = node.clock.now
    let index = await index(of: genesis.gpuClassIndices, since: now)
    let ignored = await node.read { core, now in core.ownersNotTaken(now: now).union(core.ownKeys) }
    var prices: [SuggestedPriceDocument] = []
    for gpuClass in genesis.gpuClassIndices {
      let asks = await node.read { core, now in
        let offers = core.book.restingOrders(
          gpuClass: gpuClass, side: .offer, expiringAfter: now, limit: Self.mostAsks, without: ignored)
        let orders = offers.compactMap { core.book.state(of: $0)?.order }.filter { $0.body.tier == .firm }
        return orders.map { SuggestedPrice.Ask(provider: $0.owner, price: $0.body.price) }
      }
      let name = genesis.gpuClass(at: gpuClass).id
      if let price = SuggestedPrice.of(name, index: index(gpuClass, now), asks: asks, genesis: genesis) {
        prices.append(price)
      }
    }
    return SuggestedPricesDocument(prices: prices)
  }
}
