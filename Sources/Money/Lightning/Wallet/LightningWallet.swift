import Market

/// What the owner has decided about Lightning.
public struct LightningPolicy: Hashable, Sendable {
  /// How much rented time is paid in advance, in milliseconds. It is topped up when half of it is used.
  public var aheadMilliseconds: TimeSpan = 600_000
  /// The most that is paid for leases in 24 hours, and the most that is refunded.
  public var maxPerDaySatoshis: Int64 = 100_000
  /// How far a provider's rate may be below this node's, in hundredths of a percent.
  public var toleranceBasisPoints: Int64 = 300

  /// The usual limits.
  public init() {}

  public func tolerates(_ payeeRate: BitcoinRate, below payerRate: BitcoinRate) -> Bool {
    Int128(payeeRate.micros) >= Int128(payerRate.micros) * Int128(10_000 - toleranceBasisPoints) / 10_000
  }
}

/// What a node knows of its owner's Lightning wallet.
public struct LightningWallet: Hashable, Sendable {
  /// The owner's limits.
  public var policy: LightningPolicy
  /// Nil while the wallet is not answering.
  public var abilities: WalletAbilities?
  /// The rate from the node's own source; nil while there is no recent one.
  public var rate: BitcoinRate?
  /// What it can spend; nil if it does not say.
  public var balanceSatoshis: Int64?

  public init(policy: LightningPolicy) { self.policy = policy }

  /// What it can do for any node; nil while it cannot be used.
  public var terms: LightningTerms? {
    guard let abilities, let rate else { return nil }
    var terms = LightningTerms(network: abilities.network, rate: rate)
    terms.canReceive = abilities.canReceive
    terms.canPay = abilities.canPay
    return terms
  }

  /// Why paying at a payee's rate would cost too much; nil if it would not.
  public func objection(to theirs: BitcoinRate) -> LightningProblem? {
    guard let rate else { return .noRate }
    return policy.tolerates(theirs, below: rate) ? nil : .rate(theirs: theirs, own: rate)
  }
}

/// Why a Lightning payment between two nodes is not being made.
public enum LightningProblem: Error, Hashable, Sendable {
  /// Our wallet is not answering.
  case notAnswering
  /// The node has no recent rate of its own.
  case noRate
  /// Our connection is only for receiving.
  case cannotPay
  /// The node was restored, and has not read the wallet's history or the account yet.
  case reconciling
  /// The other node is not issuing invoices.
  case notTaken
  /// The other node's wallet is on this network.
  case otherNetwork(BitcoinNetwork)
  /// The other node values bitcoin too low.
  case rate(theirs: BitcoinRate, own: BitcoinRate)
  /// This node values bitcoin too low for its renter.
  case lowRate(own: BitcoinRate, theirs: BitcoinRate)
  /// The wallet does not have this amount.
  case balance(satoshis: Int64)
  /// This amount would exceed the daily limit.
  case dailyLimit(satoshis: Int64)
  /// The provider sells only what is covered in full, which is more than the node pays ahead.
  case wholePriceFirst
  /// The provider would set the prepayment against time that this node has not signed for.
  case unconfirmedTime
  /// The provider is returning the last prepayment, which therefore covers nothing.
  case refundUnderWay
  /// The wallet has reported this error.
  case failed(String)
  /// The outcome of a payment is overdue.
  case undecided(PaymentHash)
  /// The other node has not confirmed a payment that the wallet has made.
  case unconfirmed(PaymentHash)
}
