import NodeAPI
import NodeClient
import NodeConsole

/// Prices, orders and trades.
extension CommandInterpreter {
  func perform(_ command: MarketCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .summary: try await summary(text)
    case .book(let id, let limit):
      show(try await client.call(API.classBook, query: ["gpu_class": id, "limit": limit]), text.book)
    case .trades(let scope): show(try await client.trades(scope)) { text.trades($0, scope: scope) }
    case .receipts(let scope): receipts(try await client.receipts(scope), scope: scope)
    }
  }

  private func summary(_ text: DocumentText) async throws -> CommandResult {
    var unknownClasses: Int?
    if try await network().hasCatalogue == true { unknownClasses = try await client.call(API.status).unknownClasses }
    return show(try await client.call(API.bookSummaries)) { text.summary($0, unknownClasses: unknownClasses) }
  }
}
