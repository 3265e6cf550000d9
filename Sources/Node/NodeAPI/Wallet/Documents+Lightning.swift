import Market

/// The owner's Lightning wallet.
public struct LightningDocument: Codable, Hashable, Sendable {
  /// `connecting` while the wallet is not answering, and `searching` while its history is read after a restore.
  public var state: WalletDocument.State
  /// The host of the relay through which the wallet is reached.
  public var relay: String?
  /// `mainnet`, `testnet`, `signet` or `regtest`. Nil while the wallet is not answering.
  public var network: String?
  /// Whether the connection may pay for leases, and return unused prepayments.
  public var canPay = false
  /// Whether it may issue invoices.
  public var canReceive = false
  /// What the wallet can spend. Nil if it does not say.
  public var balanceSatoshis: Int64?
  /// What that is worth at the node's rate.
  public var balanceMicros: Int64?
  /// What providers hold of this node's payments without having earned it.
  public var prepaidMicros: Int64 = 0
  /// What one bitcoin is worth in the market's currency. Nil without a recent rate.
  public var rateMicros: Int64?
  /// Where the rate is from.
  public var rateSource: String?
  /// What the node has paid for leases in the last 24 hours, or what it has refunded if that is more.
  public var spentSatoshis: Int64 = 0
  /// `lightning.max_per_day`: the most that it pays in that time.
  public var maxPerDaySatoshis: Int64 = 0
  /// `lightning.ahead`: how much rented time it pays in advance.
  public var aheadMs: TimeSpan = 0
  /// The latest 50 payments, the newest first.
  public var payments: [LightningPaymentDocument] = []
  /// How many of the wallet's latest payments the accounts have too. Nil if its history has not been read.
  public var matchedPayments: Int?
  /// The latest payments that only one of the two has, the newest first.
  public var differences: [LightningDifferenceDocument]?

  /// A wallet about which nothing else is known.
  public init(state: WalletDocument.State) { self.state = state }
}

/// A Lightning payment between two nodes.
public struct LightningPaymentDocument: Codable, Hashable, Sendable {
  /// What the money is for.
  public enum Kind: String, OpenEnum {
    case payment, refund, unknown
  }

  /// Its payment hash.
  public var hash: String
  /// The other node.
  public var node: String
  /// What it is for.
  public var kind: Kind
  /// Whether this node is the payee.
  public var isIncoming: Bool
  /// `pending` until both nodes have signed it, and `failed` if the wallet has refused it or the payee has declined it.
  public var state = TransactionDocument.State.pending
  /// When its invoice was made.
  public var timeMs: Timestamp = 0
  /// What it is worth in the market's currency.
  public var amountMicros: Int64 = 0
  /// Its amount, without routing fees.
  public var satoshis: Int64 = 0
  /// The routing fee of an outgoing payment, if there was one and the wallet has stated it.
  public var feeMillisatoshis: Int64?

  /// A pending payment without an amount.
  public init(hash: String, node: String, kind: Kind, isIncoming: Bool) {
    self.hash = hash
    self.node = node
    self.kind = kind
    self.isIncoming = isIncoming
  }
}

/// A payment about which the wallet's history and the accounts disagree.
public struct LightningDifferenceDocument: Codable, Hashable, Sendable {
  public enum Side: String, OpenEnum {
    case wallet, accounts, unknown
  }

  /// Its payment hash.
  public var hash: String
  /// Whether this node is the payee.
  public var isIncoming: Bool
  /// Its amount.
  public var satoshis: Int64
  /// The side that has it.
  public var onlyIn: Side

  public init(hash: String, isIncoming: Bool, satoshis: Int64, onlyIn: Side) {
    self.hash = hash
    self.isIncoming = isIncoming
    self.satoshis = satoshis
    self.onlyIn = onlyIn
  }
}

/// The owner's word on a payment.
public struct LightningResolution: Codable, Hashable, Sendable {
  public enum Outcome: String, Codable, CaseIterable, Sendable {
    case paid, failed
  }

  /// After `failed`, the node pays the debt again.
  public var outcome: Outcome

  public init(outcome: Outcome) { self.outcome = outcome }
}

/// Present if a purchase is paid by Lightning instead of a deposit. The deposit's `maximum_micros` is then what rests
/// on trust.
public struct LightningPrepaymentDocument: Codable, Hashable, Sendable {
  /// How much time is paid in advance. Nil for a booking, which is paid in full.
  public var aheadMs: TimeSpan?
  /// What the provider credits for one bitcoin.
  public var rateMicros: Int64?
  /// What the USDC wallet, which cannot pay now, may lock instead as soon as it can.
  public var laterDepositMicros: Int64?

  public init(aheadMs: TimeSpan?, rateMicros: Int64?) {
    self.aheadMs = aheadMs
    self.rateMicros = rateMicros
  }
}

/// A Lightning wallet to connect.
public struct LightningSetupRequest: Codable, Hashable, Sendable {
  /// A Nostr Wallet Connect string.
  public var connection: String
  /// The setting `lightning.rate`. Omit it to leave it as it is.
  public var rate: String?

  public init(connection: String, rate: String?) {
    self.connection = connection
    self.rate = rate
  }
}

extension API {
  /// Tries a connection to a Lightning wallet, and saves it in encrypted form.
  public static let connectLightning = APIRoute<LightningSetupRequest, WalletDocument>(
    .put, "wallet/lightning", repetition: .restartable)
  /// Decides the outcome of a payment that the wallet leaves open.
  public static let resolveLightningPayment = APIRoute<LightningResolution, WalletDocument>(
    .post, "wallet/lightning/payments/:id/resolve", repetition: .restartable)
  /// Forgets that connection.
  public static let disconnectLightning = APIRoute<NoBody, WalletDocument>(
    .post, "wallet/lightning/disconnect", repetition: .restartable)
}
