import Market
import NodeCrypto

/// The nodes with which this one makes no new trades until a debt is paid. Trades that lessen the debt go on.
public struct CreditStops: Hashable, Sendable {
  /// Those that owe this node as much as they may.
  public var buyers: Set<NodeID> = []
  /// Those to which this node owes as much as it may.
  public var providers: Set<NodeID> = []

  /// No stops.
  public init() {}

  /// The nodes with which own orders of a side do not trade.
  public subscript(side: Side) -> Set<NodeID> { side == .offer ? buyers : providers }
}
