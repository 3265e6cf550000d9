import Market

/// Whether a node follows the market or rests: `rest` in ``StatusDocument``.
public struct RestDocument: Codable, Hashable, Sendable {
  /// Whether a node follows the market.
  public enum State: String, OpenEnum {
    case awake, resting, waking, unknown
  }

  /// Why a node does not rest.
  public enum Reason: String, OpenEnum {
    case setting, provider, server, relay, recovery, order, lease, claim, payment, creditor, job, service, client
    case unknown
  }

  /// Whether the node follows the market.
  public var state: State
  /// When it began to rest. Present only while it rests.
  public var sinceMs: Timestamp?
  /// Why it does not rest. Nil if it does, or will once it has been idle for long enough.
  public var awakeFor: Reason?
  /// Whether it has not yet fetched the trades that it missed while it rested.
  public var lacksPrices: Bool

  public init(_ state: State, sinceMs: Timestamp? = nil, awakeFor: Reason? = nil, lacksPrices: Bool) {
    self.state = state
    self.sinceMs = sinceMs
    self.awakeFor = awakeFor
    self.lacksPrices = lacksPrices
  }
}

extension StatusDocument {
  /// Whether the node has no peers because it needs none.
  public var isResting: Bool { rest?.state == .resting }
}
