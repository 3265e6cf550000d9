import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// Trades and receipts, one page at a time, because their number only grows.
struct TradeRoutes: Sendable {
  let node: NodeRuntime
  let ledger: LedgerRuntime

  func addRoutes(to routes: inout Routes) {
    routes.addList(API.trades) { request in
      let page = try TradePage(request, in: node.genesis)
      return Listing(try await node.document { try page.trades(in: $0.core) }) { trades in
        await ledger.markingVoidBookings(in: node.document { trades.map($0.trade) })
      }
    }
    routes.addList(API.receipts) { request in
      let page = try TradePage(request, in: node.genesis)
      let trades = try await node.document { try page.trades(in: $0.core, where: $0.core.hasPublishedReceipt) }
      return Listing(trades) { trades in
        try trades.compactMap(\.receipt).map { try ReceiptDocument($0, network: node.genesis.networkID) }
      }
    }
    routes.add(API.trade) { request in try await ledger.markingVoidBookings(in: [trade(request).document])[0] }
    routes.add(API.receipt) { request in
      let (document, receipt) = try await trade(request)
      guard let receipt else {
        throw Problem.notFound("trade \(document.id) has no receipt because it is \(document.state)")
      }
      return try ReceiptDocument(receipt, network: node.genesis.networkID)
    }
  }

  /// The trade that the path names.
  private func trade(_ request: RouteRequest<some Any>) async throws -> (document: TradeDocument, receipt: Receipt?) {
    let query = try IdentifierQuery("trade", request.parameter("id"))
    let found: [Trade]
    if let id = TradeID(hex: query.text) {
      found = try await node.trade(id).map { [$0] } ?? []
    } else {
      found = await node.read { core, _ in core.tradeTable.trades(in: query.range()) }
    }
    try query.only(
      among: found.map(\.id),
      hint: "`trades all` lists the recent ones. An older one needs its whole id, and may have been forgotten")
    let trade = found[0]
    return await node.document { ($0.trade(trade), $0.core.hasPublishedReceipt(trade) ? trade.receipt : nil) }
  }
}

extension NodeCore {
  /// A receipt leaves the node only when our entry with it is on disk.
  fileprivate func hasPublishedReceipt(_ trade: Trade) -> Bool { trade.state == .settled && isPublished(trade) }
}

/// A page of trades: the latest ones, or those before a given trade.
private struct TradePage: Sendable {
  let isOwnOnly: Bool
  let limit: Int
  let before: TradeID?
  let gpuClass: String?
  let role: TradeDocument.Role?
  let isSettledOnly: Bool
  let order: OrderID?
  /// When the trades became final.
  let period: Range<Timestamp>?

  /// - Throws: `Problem`, which names a value that is not allowed.
  init(_ request: RouteRequest<some Any>, in genesis: Genesis) throws {
    gpuClass = try request.gpuClass(in: genesis).map { genesis.gpuClass(at: $0).id }
    role = try request.word("role", among: ["buyer", "provider"]).map(TradeDocument.Role.init(name:))
    isSettledOnly = try request.word("state", among: ["settled"]) != nil
    isOwnOnly = try request.isOwnScope()
    limit = try request.limit() ?? ListPage.defaultLimit
    before = try request.identifier("before", of: "a trade")
    order = try request.identifier("order", of: "an order")
    let from = try request.time("from_ms", until: .never)
    let to = try request.time("to_ms", until: .never)
    let start = from ?? .zero
    period = from == nil && to == nil ? nil : start..<max(start, to ?? .never)
  }

  /// The page's trades, in the order of their deadlines.
  func trades(in core: NodeCore, where isIncluded: (Trade) -> Bool = { _ in true }) throws -> [Trade] {
    let cursor = before.flatMap { core.tradeTable[$0] }
    if let before, cursor == nil {
      throw Problem.notFound("trade \(before.hex) was not found; `trades` lists the known trades")
    }
    return core.tradeTable.latest(limit, before: cursor, of: order) { trade in
      if let period {
        guard trade.state == .settled, let final = trade.finalTime, period.contains(final) else {
          return false
        }
      }
      let isInScope = !isOwnOnly || core.isOwn(trade.terms.provider) || core.isOwn(trade.terms.buyer)
      let hasRole = role.map { core.isOwn($0 == .buyer ? trade.terms.buyer : trade.terms.provider) } ?? true
      let isOfClass = gpuClass == nil || gpuClass == trade.terms.gpuClass
      return isInScope && hasRole && isOfClass && (!isSettledOnly || trade.state == .settled) && isIncluded(trade)
    }
  }
}
