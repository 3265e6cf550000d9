import NodeAPI

/// Decides which fills to tell a person of: each own trade once, when it is settled.
public struct FillNotices: Sendable {
  /// What became final before this time is no news.
  public let sinceMs: Int64
  private var known: Set<String> = []

  /// The settled ones of the latest `trades` are already known.
  public init(after trades: [TradeDocument], areAll: Bool = true) {
    // A trade is accepted by its deadline, and those that are left out have earlier deadlines.
    sinceMs = areAll ? 0 : (trades.first?.deadlineMs ?? 0) + 1
    for trade in trades { _ = isNews(trade) }
  }

  /// Whether `trade` is an own settled trade that was not told of before.
  public mutating func isNews(_ trade: TradeDocument) -> Bool {
    let isRecent = trade.settledMs ?? sinceMs >= sinceMs
    return trade.state == .settled && trade.role != .observer && isRecent && known.insert(trade.id).inserted
  }
}
