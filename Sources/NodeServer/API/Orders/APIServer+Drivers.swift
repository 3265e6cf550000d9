import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// Applies a request's demand for a driver, with the offers that are in the book now.
extension APIServer {
  /// The order, limited to suitable providers if it is a bid that demands a driver.
  func applyingDriver(of requirements: RequirementsDocument?, to body: OrderBody) async throws(OrderError) -> OrderBody
  {
    guard case .bid(let bid) = body else { return body }
    return .bid(try await applyingDriver(of: requirements, to: bid))
  }

  /// The bid, limited to suitable providers if it demands a driver.
  func applyingDriver(of requirements: RequirementsDocument?, to bid: Bid) async throws(OrderError) -> Bid {
    guard let version = requirements?.minimumDriver else { return bid }
    let demand = try DriverDemand(version)
    let listings = await runtime.read { core, now in core.listings(for: bid, now: now) }
    return try demand.applied(to: bid, among: listings)
  }
}

extension NodeCore {
  /// The open offers of other nodes in the classes of a bid.
  fileprivate func listings(for bid: Bid, now: Timestamp) -> [DriverDemand.Listing] {
    let skipped = ownersNotTaken(now: now).union([own])
    let ids = bid.gpuClasses.flatMap { book.restingOrders(gpuClass: $0, side: .offer, expiringAfter: now) }
    return ids.compactMap { id in
      guard let order = book.order(id), case .offer(let offer) = order.body, !skipped.contains(order.owner) else {
        return nil
      }
      let unmet = bid.requirements.firstUnmet(
        by: offer.attributes, classVRAMMiB: UInt32(clamping: genesis.gpuClass(at: offer.gpuClass).vramMiB),
        provider: order.owner, predecessors: keyChain(of: order.owner), record: { record(of: order.owner) })
      return DriverDemand.Listing(provider: order.owner, offer: offer, meetsOtherDemands: unmet == nil)
    }
  }

  private func keyChain(of node: NodeID) -> Predecessors {
    let former = predecessors(of: node)
    var chain = Predecessors()
    for (key, before) in zip([node] + former, former) { chain[key] = before }
    return chain
  }
}
