import NodeAPI
import NodeClient

/// Prices, orders and trades.
extension CommandInterpreter {
  func perform(_ command: MarketCommand, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    switch command {
    case .quote(let request): show(try await client.quote(request), text.quote)
    case .summary: try await summary(text)
    case .book(let id, let limit): show(try await client.book(gpuClass: id, limit: limit), text.book)
    case .profile(let node): show(try await client.call(.profile(node)), text.profile)
    case .depth(let id, let span, let gpus):
      show(try await client.depth(gpuClass: id, spanMs: span, gpus: gpus), text.depth)
    case .index: show(try await client.index(), text.index)
    case .candles(let id, let range):
      show(try await client.candles(gpuClass: id, range)) { text.candles($0, gpuClass: id, range: range) }
    case .orders(let scope): show(try await client.orders(scope)) { text.orders($0, scope: scope) }
    case .trades(let scope): show(try await client.trades(scope)) { text.trades($0, scope: scope) }
    case .receipts(let scope): receipts(try await client.receipts(scope), scope: scope)
    }
  }

  private func summary(_ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    var unknownClasses: Int?
    if try await network().hasCatalogue == true { unknownClasses = try await client.status().unknownClasses }
    return show(try await client.book()) { text.summary($0, unknownClasses: unknownClasses) }
  }
}
