import EVM
import ProviderTerms

/// What a transaction of a wallet does.
public enum WalletAction: Hashable, Sendable {
  /// Opens or tops up a channel.
  case deposit(Channel, micros: Int64)
  /// Submits the deposit of a renter that has no gas.
  case sponsoredDeposit(DepositAuthorization)
  /// Gives notice of a withdrawal.
  case notice(Channel, micros: Int64)
  /// Takes money back after the notice.
  case withdrawal(Channel, micros: Int64)
  /// Redeems vouchers.
  case claim([Redemption])
  /// Sends what was claimed to a payout address.
  case payout(EVMAddress, micros: Int64)
  /// Returns a renter's unspent deposit.
  case refund(Channel, micros: Int64)
  /// Sends tokens.
  case transfer(EVMAddress, micros: Int64)
  /// Sends the chain's own currency.
  case gasTransfer(EVMAddress, Wei)

  /// An action without its details. The raw values are on disk.
  public enum Kind: String, Codable, CaseIterable, Sendable {
    case deposit, sponsoredDeposit, notice, withdrawal, claim, payout, refund, transfer, gasTransfer
  }

  /// What an action is about. If one fails, others with the same subject wait, and the rest go ahead.
  public struct Subject: Hashable, Codable, Sendable {
    /// What is done.
    public let kind: Kind
    /// To which channel or address.
    public let target: Word
  }

  /// What it is about. A batch of claims goes by its first one.
  var subject: Subject {
    switch self {
    // A deposit that fails is tried again under a new salt, so it goes by the provider's wallet.
    case .deposit(let channel, _): Subject(kind: .deposit, target: Word(channel.terms.claimant))
    case .sponsoredDeposit(let signed): Subject(kind: .sponsoredDeposit, target: signed.nonce)
    case .notice(let channel, _): Subject(kind: .notice, target: channel.id)
    case .withdrawal(let channel, _): Subject(kind: .withdrawal, target: channel.id)
    case .claim(let claims): Subject(kind: .claim, target: claims.first?.voucher.channel.id ?? .zero)
    case .payout(let address, _): Subject(kind: .payout, target: Word(address))
    case .refund(let channel, _): Subject(kind: .refund, target: channel.id)
    case .transfer(let address, _): Subject(kind: .transfer, target: Word(address))
    case .gasTransfer(let address, _): Subject(kind: .gasTransfer, target: Word(address))
    }
  }

  /// The channel that it deposits into.
  public var fundedChannel: Channel? {
    switch self {
    case .deposit(let channel, _): channel
    case .sponsoredDeposit(let signed): signed.channel
    default: nil
    }
  }

  /// The tokens that it moves.
  var micros: Int64 {
    switch self {
    case .deposit(_, let micros), .notice(_, let micros), .withdrawal(_, let micros), .payout(_, let micros),
      .refund(_, let micros), .transfer(_, let micros):
      micros
    case .sponsoredDeposit(let signed): signed.micros
    case .claim(let claims): claims.reduce(0) { $0 + $1.addedMicros }
    case .gasTransfer: 0
    }
  }

  var redemptions: [Redemption] {
    if case .claim(let claims) = self { claims } else { [] }
  }
}

/// A voucher, and how much of it is claimed.
public struct Redemption: Hashable, Sendable {
  /// The channel's highest voucher.
  public let voucher: Voucher
  /// The claimed total afterwards. It is less than the voucher if less is earned, or if the channel holds less.
  public let totalMicros: Int64
  /// By how much that raises the claimed total.
  let addedMicros: Int64
  /// Whether more than half of a withdrawal notice has passed.
  let isUrgent: Bool
}

/// An action with the call that carries it out.
public struct WalletCall: Hashable, Sendable {
  /// The wallet that sends it.
  public let sender: EVMAddress
  /// What it does.
  public let action: WalletAction
  /// How.
  public let call: EVMCall
}
