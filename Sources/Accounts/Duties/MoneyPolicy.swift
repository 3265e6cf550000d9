import Leases
import NodeCrypto

/// What a node's owner has decided about money.
public struct MoneyPolicy: Hashable, Sendable {
  /// How much a node may owe that has never paid, in micro-units.
  public var strangerMicros: Int64 = 20_000_000
  /// How much a known node may owe.
  public var knownMicros: Int64 = 500_000_000
  /// The nodes that the owner knows.
  public var known: Set<NodeID> = []
  /// The times of notice, pause and end.
  public var rules = LeaseRules()
  /// How the node takes money.
  public var ways: [Way] = []
  /// Who the owner is.
  public var business = Business()

  /// The usual limits.
  public init() {}

  /// A stranger's limit grows by what it has paid, so that a small payment buys no large credit.
  func limit(of node: NodeID, _ balance: Balance) -> Int64 {
    let earned = strangerMicros + max(0, min(balance.received - balance.paid, balance.sold))
    return known.contains(node) ? knownMicros : max(strangerMicros, min(knownMicros, earned))
  }
}
