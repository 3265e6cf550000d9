/// What an API token may do: the body of `POST /v1/tokens`.
public struct TokenRequest: Codable, Hashable, Sendable {
  /// 1 to 32 lowercase letters, digits and hyphens; nil for `token-1` and so on.
  public var name: String?
  /// How much its bids may buy.
  public var spendMicros: Int64
  /// In any span of this length; nil for its whole life.
  public var periodMs: Int64?
  /// The classes that it may buy; nil for all.
  public var gpuClasses: [String]?
  /// For how long it is valid; nil for ever.
  public var lifeMs: Int64?

  /// One with the fields that are always there.
  public init(spendMicros: Int64) {
    self.spendMicros = spendMicros
  }
}

/// A new budget for an API token: the body of `PUT /v1/tokens/{name}/budget`.
public struct TokenBudgetRequest: Codable, Hashable, Sendable {
  /// How much its bids may buy, including those that it has placed already.
  public var spendMicros: Int64
  /// In any span of this length; nil for its whole life.
  public var periodMs: Int64?

  /// A budget.
  public init(spendMicros: Int64, periodMs: Int64?) {
    self.spendMicros = spendMicros
    self.periodMs = periodMs
  }
}

/// An API token with a budget: the element of `GET /v1/tokens`.
public struct TokenDocument: Codable, Hashable, Sendable {
  /// Its name, which its orders carry.
  public var name: String
  /// How much its bids may buy.
  public var spendMicros: Int64
  /// How much of that is left now.
  public var leftMicros: Int64
  /// In any span of this length; nil for its whole life.
  public var periodMs: Int64?
  /// The classes that it may buy; nil for all.
  public var gpuClasses: [String]?
  /// When it expires or was revoked; nil for never.
  public var expiryMs: Int64?
  /// What a client sends as `Authorization: Bearer`. Only the answer that creates it has it.
  public var secret: String?

  /// One with the fields that are always there.
  public init(name: String, spendMicros: Int64, leftMicros: Int64) {
    self.name = name
    self.spendMicros = spendMicros
    self.leftMicros = leftMicros
  }
}

extension API {
  /// The API tokens. A token sees only itself.
  public static let tokens = APIRoute<NoBody, [TokenDocument]>(.get, "tokens", access: .token)
  /// Creates a token, and reveals its secret once.
  public static let createToken = APIRoute<TokenRequest, TokenDocument>(.post, "tokens", repetition: .atMostOnce)
  /// Changes a token's budget.
  public static let setTokenBudget = APIRoute<TokenBudgetRequest, TokenDocument>(
    .put, "tokens/:name/budget", repetition: .restartable)
  /// Revokes a token.
  public static let revokeToken = APIRoute<NoBody, TokenDocument>(
    .post, "tokens/:name/revoke", repetition: .restartable)
}
