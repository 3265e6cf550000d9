/// An owner for which an order waits: the element of `waits_for_owners` in ``WhyDocument``.
public struct AwaitedOwnerDocument: Codable, Hashable, Sendable {
  /// The owner's node id.
  public var owner: String
  /// Why the owner's orders are not taken, or a proposal is not decided: `silent`, `no_answer`, `credit` or `false_checkpoint`.
  public var because: String
  /// The time of the last entry in the owner's feed.
  public var lastEntryMs: Int64
  /// When this node tries the owner's orders again; nil where that depends on the owner.
  public var retryMs: Int64?
  /// The order's trades that are proposed to the owner and undecided. With 0, only an order of the owner's would fit.
  public var trades: Int

  /// The feed has had no entry for three ticks.
  public static let silent = "silent"
  /// The owner did not answer this node.
  public static let noAnswer = "no_answer"
  /// The credit between the two nodes is used up.
  public static let credit = "credit"

  /// An owner with the given facts.
  public init(owner: String, because: String, lastEntryMs: Int64, retryMs: Int64?, trades: Int) {
    self.owner = owner
    self.because = because
    self.lastEntryMs = lastEntryMs
    self.retryMs = retryMs
    self.trades = trades
  }
}
