import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Prices, orders and trades.
extension CommandInterpreter {
  func perform(_ command: MarketCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .summary: try await summary(text)
    case .book(let id, let limit): try await book(of: id, limit: limit, text)
    case .trades(let scope): show(try await client.trades(scope)) { text.trades($0, scope: scope) }
    case .receipts(let scope): receipts(try await client.receipts(scope), scope: scope)
    }
  }

  private func summary(_ text: DocumentText) async throws -> CommandResult {
    // The status comes first, so that a partial book is never taken for a whole one.
    let status = try await client.call(API.status)
    return show(try await client.call(API.bookSummaries)) { text.summary($0, of: status) }
  }

  private func book(of gpuClass: String, limit: Int, _ text: DocumentText) async throws -> CommandResult {
    let status = try await client.call(API.status)
    let book = try await client.call(API.classBook, query: ["gpu_class": gpuClass, "limit": limit])
    let hiddenCount = try await hiddenOrderCount(of: gpuClass)
    return show(book) { text.book($0, of: status, hiddenCount: hiddenCount) }
  }

  /// Only a market with heartbeats leaves stale orders out of a class's book.
  private func hiddenOrderCount(of gpuClass: String) async throws -> Int {
    guard try await network().format.flatMap(GenesisFormat.init)?.hasHeartbeats == true else { return 0 }
    let summary = try await client.call(API.bookSummaries).first { $0.gpuClass == gpuClass }
    return (summary?.staleOffers ?? 0) + (summary?.staleBids ?? 0)
  }
}
