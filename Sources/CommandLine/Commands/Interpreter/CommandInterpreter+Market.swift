import CommandSupport
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Prices, orders and trades.
extension CommandInterpreter {
  func perform(_ command: MarketCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .summary:
      try await showMarket { status in show(try await client.call(API.bookSummaries)) { text.summary($0, of: status) } }
    case .book(let id, let limit, let hours):
      try await showMarket { try await book(of: id, limit: limit, during: hours, status: $0, text) }
    case .trades(let scope, let filter):
      try await showLatest("trade", filter, read: { try await client.trades(scope, filter: $0) }) {
        text.trades($0, scope: scope)
      }
    case .receipts(let scope, let filter):
      try await showLatest("receipt", filter, read: { try await client.receipts(scope, filter: $0) }) {
        receiptsText($0, scope: scope)
      }
    }
  }

  /// Whether a person reads the result.
  var isOnTerminal: Bool { if case .text = format { width() != nil } else { false } }

  /// Shows a list that only grows. A terminal gets its latest rows, and a program all of them.
  private func showLatest<Row: Codable & Sendable>(
    _ noun: String, _ filter: [String: String], read: ([String: String]) async throws -> [Row], table: ([Row]) -> String
  ) async throws -> CommandResult {
    var query = filter
    if isOnTerminal, filter["limit"] == nil { query["limit"] = String(ListPage.shownCount) }
    let rows = try await read(query)
    let isCut = query != filter && rows.count == ListPage.shownCount
    let note = isCut ? "\n" + ListPage.moreNote : ""
    let isNarrowed = filter.keys.contains { $0 != "limit" }
    return show(rows) { $0.isEmpty && isNarrowed ? "No \(noun) matches." : table($0) + note }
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

  private func book(
    of gpuClass: String, limit: Int, during hours: Range<Timestamp>?, status: StatusDocument, _ text: DocumentText
  ) async throws
    -> CommandResult
  {
    let query: APIRequest.Query = [
      "gpu_class": gpuClass, "limit": limit, "start_ms": hours?.lowerBound,
      "end_ms": hours?.upperBound,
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
