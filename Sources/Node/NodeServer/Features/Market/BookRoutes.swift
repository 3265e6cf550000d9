import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// The open orders of everybody.
extension APIServer {
  /// Orders of each side that a book answer has at most when the request does not say.
  private static let defaultBookLimit = 50

  func addBookRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("book") { request, _ in
      let limit = try number(request, "limit", allowed: 1...100_000) ?? Self.defaultBookLimit
      guard let name = request.uri.queryParameters["gpu_class"].map(String.init) else {
        return try await json(runtime.read { core, now in DocumentBuilder(core: core, now: now).bookSummaries() })
      }
      let gpuClass = try gpuClass(named: name)
      let (offers, bids) = await runtime.read { core, now in
        let builder = DocumentBuilder(core: core, now: now)
        let stale = core.ownersNotTaken(now: now)
        return (
          builder.openOrders(gpuClass, .offer, limit: limit, stale: stale),
          builder.openOrders(gpuClass, .bid, limit: limit, stale: stale)
        )
      }
      return try json(
        BookDocument(gpuClass: name, offers: await openOrders(offers), bids: await openOrders(bids)))
    }
  }

  /// The orders whose documents the writer makes at a time, less than a millisecond's work.
  private static let ordersPerTurn = 256

  /// The documents of open orders. They are made in groups, so that the writer can do other work in between; orders
  /// that are closed by then are left out.
  func openOrders(_ ids: [OrderID]) async -> [OrderDocument] {
    var documents: [OrderDocument] = []
    for start in stride(from: 0, to: ids.count, by: Self.ordersPerTurn) {
      let some = ids[start..<min(start + Self.ordersPerTurn, ids.count)]
      documents += await runtime.read { core, now in
        let builder = DocumentBuilder(core: core, now: now)
        return some.compactMap { builder.openOrder($0) }
      }
    }
    return documents
  }

  /// All open orders, each once, although a bid is in the ladder of every class that it accepts.
  func openOrderIDs() async -> [OrderID] {
    await runtime.read { core, now in
      var seen: Set<OrderID> = []
      return Self.restingOrders(core, expiringAfter: now).filter { seen.insert($0).inserted }
    }
  }

  /// The orders in the ladders of all classes.
  static func restingOrders(_ core: borrowing NodeCore, expiringAfter time: Timestamp) -> [OrderID] {
    var orders: [OrderID] = []
    for gpuClass in core.genesis.gpuClassIndices {
      for side in [Side.offer, .bid] {
        orders += core.book.restingOrders(gpuClass: gpuClass, side: side, expiringAfter: time)
      }
    }
    return orders
  }
}
