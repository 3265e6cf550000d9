import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Prices, orders and trades.
extension CommandInterpreter {
  func perform(_ command: MarketCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .summary: try await showMarket { try await summary(of: $0, text) }
    case .book(let id, let limit, let hours):
      try await showMarket { try await book(of: id, limit: limit, during: hours, status: $0, text) }
    case .trades(let scope, let filter):
      show(try await client.trades(scope, filter: filter)) {
        $0.isEmpty && !filter.isEmpty ? "No trade matches." : text.trades($0, scope: scope)
      }
    case .receipts(let scope): receipts(try await client.receipts(scope), scope: scope)
    }
  }

  /// Runs a command that reads the market. It gets the status from before its requests, so that part of the market is
  /// never taken for the whole.
  func showMarket(_ read: (StatusDocument) async throws -> CommandResult) async throws -> CommandResult {
    let status = try await client.call(API.status)
    guard let rest = status.rest, rest.state != .awake || rest.lacksPrices else { return try await read(status) }
    // The first reading has the node fetch what it missed during a rest, which outdates that status.
    let result = try await CatchUpWait.retrying { try await read(status) }
    let present = try await client.call(API.status)
    return present.rest == status.rest ? result : try await read(present)
  }

  private func summary(of status: StatusDocument, _ text: DocumentText) async throws -> CommandResult {
    show(try await client.call(API.bookSummaries)) { text.summary($0, of: status) }
  }

  private func book(
    of gpuClass: String, limit: Int, during hours: Range<Timestamp>?, status: StatusDocument, _ text: DocumentText
  ) async throws
    -> CommandResult
  {
    let query: APIRequest.Query = [
      "gpu_class": gpuClass, "limit": limit, "start_ms": hours?.lowerBound.milliseconds,
      "end_ms": hours?.upperBound.milliseconds,
    ]
    let book = try await client.call(API.classBook, query: query)
    let hiddenCount = try await hiddenOrderCount(of: gpuClass)
    let isCut = max(book.offers.count, book.bids.count) == limit
    let note = isCut ? "\nOnly the best \(limit) of each side are shown. Name a period, or add top COUNT." : ""
    return show(book) { text.book($0, of: status, hiddenCount: hiddenCount) + note }
  }

  /// How many stale orders a class's book leaves out.
  private func hiddenOrderCount(of gpuClass: String) async throws -> Int {
    let summary = try await client.call(API.bookSummaries).first { $0.gpuClass == gpuClass }
    return (summary?.staleOffers ?? 0) + (summary?.staleBids ?? 0)
  }
}
