import Channels

/// What a server's error means. Hardly two servers agree on codes, and many send their errors with HTTP status 200.
extension ChainError {
  private static let tooManyRequests = 429
  private static let internalError = -32603
  /// Base's servers use the first.
  private static let rateLimitCodes = [-32016, tooManyRequests]
  private static let rateLimitPhrases = ["rate limit", "rate exceeded", "too many requests", "request limit"]
  private static let missingBlockPhrases = ["header not found", "block not found", "unknown block"]
  private static let failedCallPhrases = [
    "revert", "insufficient funds", "gas required", "out of gas", "invalid opcode",
  ]

  /// An answer without a JSON-RPC error, whose status is not 200.
  init(httpStatus: Int) {
    self = httpStatus == Self.tooManyRequests ? .rateLimited : .unreachable("HTTP status \(httpStatus)")
  }

  init(httpStatus: Int, code: Int?, message: String) {
    let hasRateLimitCode = code.map(Self.rateLimitCodes.contains) ?? false
    if httpStatus == Self.tooManyRequests || hasRateLimitCode || message.mentions(Self.rateLimitPhrases) {
      self = .rateLimited
    } else if message.mentions(Self.missingBlockPhrases) {
      self = .lagging
    } else if httpStatus >= 500 || (code == Self.internalError && !message.mentions(Self.failedCallPhrases)) {
      self = .unreachable(message)
    } else {
      self = .refused(message)
    }
  }

  /// The same for a simulation, in which a refusal has to mean that the call itself fails.
  var ofSimulation: ChainError {
    guard case .refused(let message) = self, !message.mentions(Self.failedCallPhrases) else { return self }
    return .unreachable(message)
  }

  /// Whether the same request may succeed in a moment.
  var isTransient: Bool {
    switch self {
    case .unreachable, .lagging, .rateLimited: true
    case .wrongChain, .unsuitable, .refused: false
    }
  }
}

extension String {
  fileprivate func mentions(_ phrases: [String]) -> Bool {
    let text = lowercased()
    return phrases.contains { text.contains($0) }
  }
}
