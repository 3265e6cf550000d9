import NodeAPI

/// Decides which fills to tell a person of: each own trade once, when it is settled.
public struct FillNotices: Sendable {
  private var known: Set<String> = []

  /// The settled ones of `trades` are already known.
  public init(after trades: [TradeDocument]) {
    for trade in trades { _ = isNews(trade) }
  }

  /// Whether `trade` is an own settled trade that was not told of before.
  public mutating func isNews(_ trade: TradeDocument) -> Bool {
    trade.state == .settled && trade.role != .observer && known.insert(trade.id).inserted
  }
}
