import NodeAPI

/// From the request for a bid, sent to one node's API, until the receipt is durable on both: over loopback, one
/// trade at a time on an idle network.
struct SettleWorkload {
  private let trades: Int

  /// A workload of so many trades.
  init(_ scale: Scale) { trades = scale.settledTrades }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    let provider = try laboratory.subject("provider")
    let renter = try laboratory.subject("renter")
    try await renter.start(peers: [try await provider.start()])
    var offer = OrderRequest(side: .offer, gpuClasses: [Laboratory.classes[0]], gpus: 64, priceMicros: 2_000_000)
    offer.durationMs = 600 * 3_600_000
    _ = try await provider.client.place(offer)
    try await renter.wait("the renter sees the offer") { status in status.orders == 1 ? () : nil }
    let bare = try BareSettlement(file: laboratory.path("bare"), network: laboratory.genesis.networkID)
    let buyer = try TimedBuyer(renter, from: provider, in: laboratory)
    var spans: [Double] = []
    var floors: [Double] = []
    laboratory.tell("\(trades) trades, one at a time")
    for _ in 1...trades {
      floors.append(try bare.run() * 1000)
      let span = try buyer.buy(Self.bid)
      spans.append((span.upperBound - span.lowerBound).seconds * 1000)
      try await buyer.waitUntilIdle()
    }
    spans.sort()
    floors.sort()
    func row(_ name: String, _ part: Int, _ goal: Double) -> Row {
      let (place, floor) = (spans.count * part / 100, floors[floors.count / 2])
      return Row("settle/\(name)", spans[place], "ms", floor: floor, goal: .atMost(goal))
    }
    return [row("p50", 50, 1.3), row("p99", 99, 3)]
  }

  private static var bid: OrderRequest {
    var bid = OrderRequest(side: .bid, gpuClasses: [Laboratory.classes[0]], gpus: 1, priceMicros: 2_000_000)
    bid.durationMs = 3_600_000
    bid.withinMs = 590 * 3_600_000
    return bid
  }
}
