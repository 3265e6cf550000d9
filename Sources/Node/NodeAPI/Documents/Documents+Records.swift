import Market

/// A node's trading history, computed from the feeds. An unknown node has an empty record.
/// spec/TRADING.md defines each count.
public struct RecordDocument: Codable, Hashable, Sendable {
  /// The proposals that a maker declined, by the reason that it gave.
  public struct Rejects: Codable, Hashable, Sendable {
    /// Its order was not open.
    public var orderClosed = 0
    /// The window had less capacity left than was proposed.
    public var noCapacity = 0
    /// The terms did not follow from the two orders.
    public var badTerms = 0
    /// It was shutting down.
    public var stopping = 0
    /// It would not reserve any more of the order for purchases, or any for that taker.
    public var noHold = 0

    /// No proposals declined.
    public init() {}
  }

  /// The time of the first entry in its feed. Nil without one.
  public var sinceMs: Timestamp?
  /// Trades that settled, on either side of the market.
  public var settled: Int
  /// Proposals that it did not answer, or declined because it was shutting down. Lost races for an offer do not count.
  public var failed: Int
  /// `failed` as a percentage of settled and failed trades, rounded up. Nil if there are none.
  public var failurePercent: Int?
  /// Leases that both parties signed as its failure, at most 64 per key.
  public var brokenLeases: Int?
  /// `broken_leases` as a percentage of settled trades, rounded up. Nil if there are none.
  public var brokenPercent: Int?
  /// The share of its trades that it answered and delivered, in thousandths. A broken lease counts as ten trades. Nil
  /// without any.
  public var reliabilityPermille: Int?
  /// Proposals that it accepted.
  public var accepts = 0
  /// Proposals that it declined.
  public var rejects = Rejects()
  /// Proposals that it did not answer in time.
  public var expiries = 0
  /// `accepts` as a percentage of the proposals that it answered or let expire, rounded down. Nil if there are none.
  public var acceptPercent: Int?
  /// Trades that it proposed, counting each leg of a purchase, and cutouts.
  public var proposals = 0
  /// Its own proposals that it withdrew, including cutouts.
  public var releases = 0
  /// `releases` as a percentage of `proposals`, rounded up. Nil if there are none.
  public var releasePercent: Int?
  /// The number of times that others reserved GPUs for one of its purchases that then failed.
  public var holdsLapsed = 0
  /// GPU-seconds that it sold.
  public var soldGpuSeconds: Int64 = 0
  /// GPU-seconds that it bought.
  public var boughtGpuSeconds: Int64 = 0
  /// Proofs of fraud that name it.
  public var proofs = 0

  /// A record of settled and failed trades; the other counts are zero until they are set.
  public init(settled: Int = 0, failed: Int = 0) {
    self.settled = settled
    self.failed = failed
  }
}

/// One node's public record, as returned by `GET /v1/records/{node}`.
public struct NodeRecordDocument: Codable, Hashable, Sendable {
  /// The node's id.
  public var node: String
  /// Whether it is this node.
  public var own: Bool
  /// Its record.
  public var record: RecordDocument
  /// This node's newcomer limit, if it still applies.
  public var newcomer: NewcomerDocument?
  /// This node's account with it. Nil without one.
  public var account: AccountDocument?
  /// The node's earlier keys, newest first. Their records are included. Nil if there are none.
  public var predecessors: [String]?
  /// The key that replaced this one. Nil unless the key was rotated.
  public var successor: String?
  /// When the key was replaced.
  public var handedOverMs: Timestamp?

  public init(node: String, own: Bool, record: RecordDocument, newcomer: NewcomerDocument? = nil) {
    self.node = node
    self.own = own
    self.record = record
    self.newcomer = newcomer
  }
}

/// The limit on open orders for a node with few settled trades.
public struct NewcomerDocument: Codable, Hashable, Sendable {
  /// Settled trades in its own feed.
  public var settled: Int
  /// The number of settled trades at which the limit is lifted.
  public var trades: Int
  /// GPUs in its open orders.
  public var openGpus: Int64
  /// The most GPUs that it may have in open orders.
  public var maximumGpus: Int64

  /// What a newcomer has and may have open.
  public init(settled: Int, trades: Int, openGpus: Int64, maximumGpus: Int64) {
    self.settled = settled
    self.trades = trades
    self.openGpus = openGpus
    self.maximumGpus = maximumGpus
  }
}

extension API {
  /// This node's public record.
  public static let ownRecord = APIRoute<NoBody, NodeRecordDocument>(.get, "records")
  /// Any node's public record.
  public static let record = APIRoute<NoBody, NodeRecordDocument>(.get, "records/:node", need: .book)
}

extension RecordDocument {
  /// How many trades one lease counts for if its outcome is proven. Anybody can make up trades.
  package static let provenWeight = 10

  /// What counts against the node when providers are ranked. Declined proposals do not: most are races for an offer that
  /// another buyer won.
  package var weightedFailures: Int { expiries + Self.provenWeight * (brokenLeases ?? 0) }
}
