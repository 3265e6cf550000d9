import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// The open orders of everybody.
struct BookRoutes: Sendable {
  let node: NodeRuntime

  /// Orders of each side that a book answer has at most when the request does not say.
  private static let defaultBookLimit = 50

  func addRoutes(to routes: inout Routes) {
    routes.addResponse(API.book) { request in
      let start = try request.time("start_ms") ?? .zero
      let end = try request.time("end_ms") ?? .maximum
      let limit = try request.number("limit", allowed: 1...100_000) ?? Self.defaultBookLimit
      guard let name = request.query("gpu_class") else {
        return try await Response.json(node.document { $0.bookSummaries() })
      }
      let gpuClass = try node.genesis.requireClass(named: name)
      let slots = SlotRange(
        start: node.genesis.slot(containing: start), end: node.genesis.slot(startingFrom: max(start, end)))
      let (offers, bids) = await node.document { builder in
        let stale = builder.core.ownersNotTaken(now: builder.now)
        return (
          builder.openOrders(gpuClass, .offer, limit: limit, stale: stale, during: slots),
          builder.openOrders(gpuClass, .bid, limit: limit, stale: stale, during: slots)
        )
      }
      return try Response.json(
        BookDocument(gpuClass: name, offers: await openOrders(offers), bids: await openOrders(bids)))
    }
  }

  /// The documents of open orders. They are made in groups, so that the writer can do other work in between; orders
  /// that are closed by then are left out.
  func openOrders(_ ids: [OrderID]) async -> [OrderDocument] {
    await ids.latest(.max) { slice in await node.document { slice.compactMap($0.openOrder) } }
  }

  /// All open orders, each once, although a bid is in the ladder of every class that it accepts.
  func openOrderIDs(where isIncluded: @Sendable (OrderBody) -> Bool) async -> [OrderID] {
    await node.read { core, now in
      var seen: Set<OrderID> = []
      return core.restingOrders(expiringAfter: now).filter { id in
        seen.insert(id).inserted && core.book.order(id).map { isIncluded($0.body) } == true
      }
    }
  }
}

extension RouteRequest {
  /// A moment that the query gives in milliseconds.
  func time(_ name: String, until latest: Timestamp = .maximum) throws -> Timestamp? {
    try number(name, allowed: 0...Int(latest)).map { Timestamp(milliseconds: Int64($0)) }
  }
}
