import Market

/// A node that an order is waiting for. An item of `waits_for_owners`.
public struct AwaitedOwnerDocument: Codable, Hashable, Sendable {
  /// The owner's node id.
  public var owner: String
  /// Why this node avoids the owner's orders, or why a proposal to the owner is still pending. It is a value of an
  /// order's `stale_because`, or `credit` if your credit with that node is used up.
  public var because: String
  /// The time of the owner's last feed entry or heartbeat.
  public var lastEntryMs: Timestamp
  /// When this node tries the owner's orders again. Nil where that depends on the owner.
  public var retryMs: Timestamp?
  /// The number of pending proposals to the owner. 0 means that the owner has the only matching order.
  public var trades: Int

  /// The feed has had no entry for three ticks.
  public static let silent = "silent"
  /// The owner did not answer this node.
  public static let noAnswer = "no_answer"
  /// The credit between the two nodes is used up.
  public static let credit = "credit"

  public init(owner: String, because: String, lastEntryMs: Timestamp, retryMs: Timestamp?, trades: Int) {
    self.owner = owner
    self.because = because
    self.lastEntryMs = lastEntryMs
    self.retryMs = retryMs
    self.trades = trades
  }
}
