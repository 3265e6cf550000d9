import NodeAPI

/// One buyer with thousands of open bids, all of which one older offer can fill. The buyer proposes each trade and
/// waits for the answer before it proposes the next.
struct BacklogWorkload {
  private let bids: Int

  /// A workload of so many bids.
  init(_ scale: Scale) { bids = scale.tradedBids }

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    // The two nodes meet only when all orders are placed, so that no trade settles before.
    let provider = try laboratory.subject("provider")
    try await provider.start()
    _ = try await provider.client.place(CheapOrders.offer)
    try await provider.stop()
    let buyer = try laboratory.subject("buyer")
    let address = try await buyer.start()
    laboratory.tell("placing \(bids) bids")
    try await buyer.place(CheapOrders.bid, times: bids)

    laboratory.tell("trading")
    try await provider.launch(peers: [address])
    try await buyer.wait("the first trade settles") { status in status.trades > 0 ? () : nil }
    let before = try ProcessUse(buyer.identifier)
    try await buyer.wait("all bids are settled", every: .milliseconds(100)) { status in
      status.trades == bids && status.undecided == 0 ? () : nil
    }
    let processorSeconds = try ProcessUse(buyer.identifier).processorSeconds - before.processorSeconds

    return [Row("backlog/processor", processorSeconds * 1000 / Double(bids), "ms")]
  }
}
