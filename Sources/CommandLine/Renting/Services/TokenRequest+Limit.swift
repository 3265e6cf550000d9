import NodeAPI

extension TokenRequest {
  /// A token with a spending limit as it is typed: `20` or `20/day`.
  package init(limit: String, option: String) throws {
    let parts = limit.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    let period = parts.dropFirst().first.map { ["hour": "1h", "day": "1d", "week": "7d", "month": "30d"][$0] ?? $0 }
    self.init(spendMicros: try LaunchOptions.amount(parts[0], option))
    periodMs = try LaunchOptions.span(period, "the period of \(option)")
  }
}
