import Market

/// A notification for the node's owner.
public struct NoticeDocument: Codable, Hashable, Sendable {
  /// How a notice relates to a problem.
  public enum State: String, Codable, Sendable {
    /// Something happened once.
    case event
    /// A problem has begun, or still exists after a restart of the node.
    case firing
    /// A problem is over.
    case resolved
  }

  /// What it is about, such as `sale` or `machine_down`. The wallets' kinds are `lightning`, `wallet_gas`,
  /// `wallet_chain` and `wallet_blocked`.
  public var kind: String
  /// Whether this is a one-time event, the start of a problem, or its end.
  public var state: State
  /// One line for a person, without control characters. It may quote another node.
  public var message: String
  /// This node's id.
  public var node: String
  /// When this node noticed it.
  public var timeMs: Timestamp
  /// The id of the lease that it is about.
  public var lease: String?
  /// The id of the other node.
  public var counterparty: String?
  /// The price of a sale, a debt or a payment.
  public var amountMicros: Int64?
  /// How many earlier notices of this kind were suppressed by the rate limit.
  public var skipped: Int?

  /// A notice with the fields that are always there.
  public init(kind: String, state: State, message: String, node: String, timeMs: Timestamp) {
    self.kind = kind
    self.state = state
    self.message = message
    self.node = node
    self.timeMs = timeMs
  }
}

extension API {
  /// Sends a test notice.
  public static let testNotice = APIRoute<NoBody, NoticeDocument>(
    .post, "notify/test", repetition: .atMostOnce, need: .nothing)
}
