import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// Trades and receipts, one page at a time, because their number only grows.
struct TradeRoutes: Sendable {
  let node: NodeRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.trades) { request in
      let query = try TradeQuery(request)
      let page = await node.read { core, now in
        query.page(core).map { page in
          let builder = DocumentBuilder(core: core, now: now)
          return builder.trades(page).map(builder.trade)
        }
      }
      return try page.get()
    }
    routes.add(API.receipts) { request in
      let query = try TradeQuery(request)
      let page = await node.read { core, now in
        query.page(core).map { DocumentBuilder(core: core, now: now).receipts($0).compactMap(\.receipt) }
      }
      let network = node.genesis.networkID
      return try page.get().map { try ReceiptDocument($0, network: network) }
    }
    routes.add(API.trade) { request in try await trade(request).document }
    routes.add(API.receipt) { request in
      let (document, receipt) = try await trade(request)
      guard let receipt else {
        throw Problem.notFound("trade \(document.id) has no receipt because it is \(document.state)")
      }
      return try ReceiptDocument(receipt, network: node.genesis.networkID)
    }
  }

  /// The trade that the path names. Its receipt leaves the node only when the own entry with it is on disk.
  private func trade(_ request: RouteRequest<some Any>) async throws -> (document: TradeDocument, receipt: Receipt?) {
    let query = try IdentifierQuery("trade", request.parameter("id"))
    let found = await node.read { core, now in
      let trades =
        TradeID(hex: query.text).map { core.ledger[$0].map { [$0] } ?? [] }
        ?? core.ledger.latest(.max, before: nil) { query.matches($0.id) }
      return trades.map {
        (
          $0.id, DocumentBuilder(core: core, now: now).trade($0),
          $0.state == .settled && core.isPublished($0) ? $0.receipt : nil
        )
      }
    }
    try query.only(among: found.map(\.0), hint: "`trades all` lists them")
    return (found[0].1, found[0].2)
  }
}

/// A page of trades: the latest ones, or those before `cursor`.
struct TradePage {
  var isOwnOnly: Bool
  var limit: Int
  /// The trade before which the page ends; nil for the latest page.
  var cursor: Trade?
}

/// A page of trades as a request describes it.
private struct TradeQuery: Sendable {
  let isOwnOnly: Bool
  let limit: Int
  let before: TradeID?

  /// - Throws: `Problem`, which names a value that is not allowed.
  init(_ request: RouteRequest<some Any>) throws {
    isOwnOnly = try request.isOwnScope()
    limit = try request.number("limit", allowed: 1...ListPage.maximumLimit) ?? ListPage.defaultLimit
    guard let text = request.query("before") else {
      before = nil
      return
    }
    before = TradeID(hex: text)
    guard before != nil else {
      throw Problem.badRequest("before is \"\(text)\"; allowed: the id of a trade, 64 hexadecimal digits")
    }
  }

  /// The page; a failure when `before` is an unknown trade.
  func page(_ core: NodeCore) -> Result<TradePage, Problem> {
    guard let before else { return .success(TradePage(isOwnOnly: isOwnOnly, limit: limit)) }
    guard let cursor = core.ledger[before] else {
      return .failure(.notFound("trade \(before.hex) was not found; `trades` lists the known trades"))
    }
    return .success(TradePage(isOwnOnly: isOwnOnly, limit: limit, cursor: cursor))
  }
}
