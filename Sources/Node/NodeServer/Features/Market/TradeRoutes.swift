import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// Trades and receipts, one page at a time, because their number only grows.
extension APIServer {
  func addTradeRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("trades") { request, _ in
      let query = try TradeQuery(request, self)
      let page = await runtime.read { core, now in
        query.page(core).map { page in
          let builder = DocumentBuilder(core: core, now: now)
          return builder.trades(page).map(builder.trade)
        }
      }
      return try json(page.get())
    }
    api.get("receipts") { request, _ in
      let query = try TradeQuery(request, self)
      let page = await runtime.read { core, now in
        query.page(core).map { DocumentBuilder(core: core, now: now).receipts($0).compactMap(\.receipt) }
      }
      let network = runtime.genesis.networkID
      return try json(page.get().map { try ReceiptDocument($0, network: network) })
    }
    api.get("trades/:id") { _, context in try await json(trade(context).document) }
    api.get("receipts/:id") { _, context in
      let (document, receipt) = try await trade(context)
      guard let receipt else {
        throw Problem.notFound("trade \(document.id) has no receipt because it is \(document.state)")
      }
      return try json(ReceiptDocument(receipt, network: runtime.genesis.networkID))
    }
  }

  /// The trade that the path names. Its receipt leaves the node only when the own entry with it is on disk.
  private func trade(_ context: BasicRequestContext) async throws -> (document: TradeDocument, receipt: Receipt?) {
    let text = try context.parameters.require("id").lowercased()
    let prefix = try prefix("trade", named: text)
    let found = await runtime.read { core, now in
      let trades =
        TradeID(hex: text).map { core.ledger[$0].map { [$0] } ?? [] }
        ?? core.ledger.latest(.max, before: nil) { prefix.matches($0.id) }
      return trades.map {
        (
          $0.id, DocumentBuilder(core: core, now: now).trade($0),
          $0.state == .settled && core.isPublished($0) ? $0.receipt : nil
        )
      }
    }
    _ = try only("trade", named: text, hint: "; `trades all` lists them", found: found.map(\.0))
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
  init(_ request: Request, _ server: APIServer) throws {
    isOwnOnly = try server.isOwnScope(request)
    limit = try server.number(request, "limit", allowed: 1...ListPage.maximumLimit) ?? ListPage.defaultLimit
    guard let text = request.uri.queryParameters["before"].map(String.init) else {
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
