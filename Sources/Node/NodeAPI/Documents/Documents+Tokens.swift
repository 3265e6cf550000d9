import Market

/// What an API token may sell.
public struct TokenSellingDocument: Codable, Hashable, Sendable {
  /// The lowest price of its offers, in micro-units per GPU-hour.
  public var lowestPriceMicros: Int64
  /// The most that it may have sold and on offer, in the period of its budget.
  public var gpuSeconds: Int64

  public init(lowestPriceMicros: Int64, gpuSeconds: Int64) {
    self.lowestPriceMicros = lowestPriceMicros
    self.gpuSeconds = gpuSeconds
  }
}

/// What an API token may do: the body of `POST /v1/tokens`.
public struct TokenRequest: Codable, Hashable, Sendable {
  /// 1 to 32 lowercase letters, digits and hyphens. Defaults to `token-1` and so on.
  public var name: String?
  /// The token's budget.
  public var spendMicros: Int64
  /// The budget applies to any period of this length. If nil, it applies to the token's whole lifetime.
  public var periodMs: TimeSpan?
  /// The classes that it may buy. Defaults to all.
  public var gpuClasses: [String]?
  /// How long the token is valid. If nil, it never expires.
  public var lifeMs: TimeSpan?
  /// Whether its bids may wait in the book, and it may amend and cancel its orders. `selling` implies that.
  @OmittedIfFalse public var mayTrade: Bool = false
  /// Lets it place offers.
  public var selling: TokenSellingDocument?

  /// One with the fields that are always there.
  public init(spendMicros: Int64) {
    self.spendMicros = spendMicros
  }
}

/// A new budget for an API token. Its earlier purchases count against it.
public struct TokenBudgetRequest: Codable, Hashable, Sendable {
  /// How much its bids may buy, including those that it has placed already.
  public var spendMicros: Int64
  /// The budget applies to any period of this length. If nil, it applies to the token's whole lifetime.
  public var periodMs: TimeSpan?

  public init(spendMicros: Int64, periodMs: TimeSpan?) {
    self.spendMicros = spendMicros
    self.periodMs = periodMs
  }
}

/// An API token with a budget, as listed by `GET /v1/tokens`.
public struct TokenDocument: Codable, Hashable, Sendable {
  /// Its name, which its orders carry.
  public var name: String
  /// The token's budget.
  public var spendMicros: Int64
  /// The remaining budget.
  public var leftMicros: Int64
  /// The budget applies to any period of this length. If nil, it applies to the token's whole lifetime.
  public var periodMs: TimeSpan?
  /// The classes that it may buy. Defaults to all.
  public var gpuClasses: [String]?
  /// When the token expires or was revoked. Nil if it never expires.
  public var expiryMs: Timestamp?
  /// `true` if a restore has made its secret invalid, until it is rotated.
  @OmittedIfFalse public var needsRotation: Bool = false
  /// The value to send as `Authorization: Bearer`. It is returned only when it is created or replaced.
  public var secret: String?
  /// The node's address with that secret, for `p2pnode login`. Nil if the node does not listen on TCP.
  public var link: String?
  /// What the token's bids of the requested `month` have cost.
  public var monthMicros: Int64?
  /// `true` if its bids may wait in the book, and it may amend and cancel its orders.
  @OmittedIfFalse public var mayTrade: Bool = false
  /// What it may sell. Nil if it cannot place offers.
  public var selling: TokenSellingDocument?
  /// How much more it may offer.
  public var leftGpuSeconds: Int64?

  /// One with the fields that are always there.
  public init(name: String, spendMicros: Int64, leftMicros: Int64) {
    self.name = name
    self.spendMicros = spendMicros
    self.leftMicros = leftMicros
  }
}

/// A bid of an API token.
public struct TokenPurchaseDocument: Codable, Hashable, Sendable {
  /// The token's name.
  public var token: String
  /// The bid's id.
  public var bid: String
  /// When it was placed.
  public var timeMs: Timestamp
  /// What it counts for in the token's budget.
  public var costMicros: Int64

  public init(token: String, bid: String, timeMs: Timestamp, costMicros: Int64) {
    self.token = token
    self.bid = bid
    self.timeMs = timeMs
    self.costMicros = costMicros
  }
}

extension API {
  /// The API tokens. A token sees only itself.
  public static let tokens = APIRoute<NoBody, [TokenDocument]>(.get, "tokens", access: .token)
  /// Creates a token, and reveals its secret once.
  public static let createToken = APIRoute<TokenRequest, TokenDocument>(
    .post, "tokens", repetition: .atMostOnce, need: .nothing)
  /// Changes a token's budget.
  public static let setTokenBudget = APIRoute<TokenBudgetRequest, TokenDocument>(
    .put, "tokens/:name/budget", repetition: .restartable, need: .nothing)
  /// Replaces a token's secret, and reveals the new one once.
  public static let rotateToken = APIRoute<NoBody, TokenDocument>(
    .post, "tokens/:name/rotate", repetition: .atMostOnce, need: .nothing)
  /// The bids of all tokens, the oldest first.
  public static let tokenPurchases = APIRoute<NoBody, [TokenPurchaseDocument]>(.get, "token-purchases")
  /// Revokes a token.
  public static let revokeToken = APIRoute<NoBody, TokenDocument>(
    .post, "tokens/:name/revoke", repetition: .restartable, need: .nothing)
}
