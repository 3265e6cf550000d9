import Market
import NodeAPI

/// Orders for thousands of trades between two nodes, at a price at which all of them fit into a stranger's credit.
enum CheapOrders {
  /// One millionth for each GPU-second, so that each reading changes a balance.
  private static let priceMicros: Int64 = 3600
  private static let hour: TimeSpan = 3_600_000

  /// 64 GPUs for 480 hours.
  static var offer: OrderRequest {
    var offer = OrderRequest(side: .offer, gpuClasses: [Laboratory.classes[0]], gpus: 64, priceMicros: priceMicros)
    offer.durationMs = 480 * hour
    return offer
  }

  /// One GPU for ten minutes, at any time of the offer.
  static var bid: OrderRequest {
    var bid = OrderRequest(side: .bid, gpuClasses: [Laboratory.classes[0]], gpus: 1, priceMicros: priceMicros)
    bid.durationMs = hour / 6
    bid.withinMs = 480 * hour
    return bid
  }
}
