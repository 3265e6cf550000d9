import NodeAPI
import NodeClient

extension NodeClient {
  /// Places a fill-or-kill bid, and waits for its outcome.
  ///
  /// - Parameter key: an idempotency key, with which a bid that was placed before is found instead.
  /// - Returns: a lease for each machine of the bid; none if it has bought nothing.
  func leases(boughtWith bid: OrderRequest, key: String?) async throws -> [LeaseDocument] {
    let count = Int(bid.machines ?? 1)
    let id = try await place(bid, key: key).id
    return try await wait(on: [.orders, .leases]) { () -> [LeaseDocument]? in
      let now = try await call(API.status).timeMs
      let order = try await call(API.order, id)
      let hasTraded = order.gpusTraded != 0
      let bought = hasTraded ? try await leases().filter { $0.bid == id } : []
      let mayGetMore = order.state == .open || order.undecided != 0 || hasTraded
      // A provider that has died with the proposal may have accepted it. That matters until the lease would be over.
      let isPending = bought.count < count && mayGetMore && now < order.endMs
      return isPending ? nil : bought
    }
  }
}
