/// How far a node has caught up with the market: `catch_up` in ``StatusDocument`` and ``ProblemDocument``.
public struct CatchUpDocument: Codable, Hashable, Sendable {
  /// What the node still lacks.
  public enum Stage: String, OpenEnum {
    /// No peer has said yet which feeds there are.
    case waitingForPeers = "waiting_for_peers"
    /// The book is partial.
    case fetchingFeeds = "fetching_feeds"
    /// The book is whole, and the receipts behind the spot index are arriving.
    case fetchingPrices = "fetching_prices"
    case unknown
  }

  /// The kind of the problem with which a node refuses to buy or price from part of the market.
  public static let problemKind = "catching-up"

  /// What the node still lacks. With `fetching_prices`, the book is whole and only the spot index is incomplete.
  public var stage: Stage
  /// The feeds that have arrived. Present only with `fetching_feeds`.
  public var fetchedFeeds: Int?
  /// The feeds to fetch, including those that have arrived. Present only with `fetching_feeds`.
  public var totalFeeds: Int?
  /// Whether the node has been without peers for so long that no progress is to be expected.
  public var isolated = false

  /// A stage, with the progress of the feeds if they are being fetched.
  public init(_ stage: Stage, fetchedFeeds: Int? = nil, totalFeeds: Int? = nil) {
    self.stage = stage
    self.fetchedFeeds = fetchedFeeds
    self.totalFeeds = totalFeeds
  }

  /// Whether offers and bids may be missing from the book.
  public var isBookPartial: Bool { stage != .fetchingPrices }

  /// Such as `12 of 20 feeds fetched`.
  public var progress: String {
    if isolated { return "no peers are connected" }
    return switch stage {
    case .waitingForPeers: "waiting for peers"
    case .fetchingFeeds: "\(fetchedFeeds ?? 0) of \(totalFeeds ?? 0) feeds fetched"
    case .fetchingPrices: "fetching recent prices"
    case .unknown: "in progress"
    }
  }

  /// Such as `catching up with the market (12 of 20 feeds fetched)`.
  public var summary: String { "catching up with the market (\(progress))" }
}

/// The use of the allowance for keys that are new to the market.
public struct NewKeysDocument: Codable, Hashable, Sendable {
  /// What the owner is told while the allowance is full.
  public static let fullWarning =
    "The allowance for new keys is full, so offers of new providers may be missing. To see more of them, raise "
    + "new_key_allowance and restart the node."

  /// The new keys whose data the node holds.
  public var keys: Int
  /// How much of the allowance they use.
  public var usedBytes: Int64
  /// The setting `new_key_allowance`.
  public var allowanceBytes: Int64
  /// Whether keys were turned away or dropped within the last hour.
  public var full: Bool

  public init(keys: Int, usedBytes: Int64, allowanceBytes: Int64, full: Bool) {
    self.keys = keys
    self.usedBytes = usedBytes
    self.allowanceBytes = allowanceBytes
    self.full = full
  }
}
