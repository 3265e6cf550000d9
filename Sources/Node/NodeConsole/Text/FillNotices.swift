import Market
import NodeAPI
import NodeCrypto

/// Decides which fills to tell a person of: each own trade once, when it is settled.
public struct FillNotices: Sendable {
  /// What became final before this time is no news.
  public let sinceMs: Timestamp
  private var known: Set<TradeID> = []

  /// The settled ones of `trades` are already known.
  public init(after trades: [TradeDocument], sinceMs: Timestamp = 0) {
    self.sinceMs = sinceMs
    for trade in trades { _ = isNews(trade) }
  }

  /// Whether `trade` is an own settled trade that was not told of before.
  public mutating func isNews(_ trade: TradeDocument) -> Bool {
    let isRecent = trade.settledMs ?? sinceMs >= sinceMs
    return trade.state == .settled && trade.role != .observer && isRecent && known.insert(trade.id).inserted
  }
}
