import NodeAPI
import NodeClient

extension NodeClient {
  /// Places a fill-or-kill bid, and waits for its outcome.
  ///
  /// - Parameter key: an idempotency key, with which a bid that was placed before is found instead.
  /// - Returns: a lease for each machine of the bid; none if it has bought nothing.
  func leases(boughtWith bid: OrderRequest, key: String?) async throws -> [LeaseDocument] {
    let count = Int(bid.machines ?? 1)
    var bought: [LeaseDocument] = []
    var order = if let key { try await place(bid, key: key) } else { try await place(bid) }
    // A provider that has died with the proposal may have accepted it. That matters until the lease would be over.
    while bought.count < count, order.state == "open" || order.undecided != 0 || order.gpusTraded != 0,
      try await status().timeMs < order.endMs
    {
      try await Task.sleep(for: .milliseconds(100))
      bought = try await leases().filter { $0.bid == order.id }
      order = try await self.order(order.id)
    }
    guard bought.count < count, order.gpusTraded != 0 else { return bought }
    return try await leases().filter { $0.bid == order.id }
  }
}
