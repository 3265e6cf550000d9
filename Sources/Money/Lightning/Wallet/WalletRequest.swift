import Market
import NodeCrypto

/// What a node asks of its owner's Lightning wallet. Each request gets exactly one ``WalletAnswer``.
public enum WalletRequest: Hashable, Sendable {
  /// Its network, and what the connection may do.
  case describe
  /// What it can spend.
  case balance
  /// An invoice that expires after ``OpenInvoice/lifetimeMilliseconds``.
  case makeInvoice(InvoiceMemo)
  /// Pay an invoice, unless the request arrives after `deadline`.
  case pay(LightningInvoice, deadline: Timestamp)
  /// What has become of a payment in either direction.
  case lookUp(PaymentHash)
  /// A page of the payments that it has made, the newest first.
  case history(since: Timestamp, offset: Int)
}

/// What a wallet has answered.
public enum WalletAnswer: Hashable, Sendable {
  case described(WalletAbilities)
  case balance(satoshis: Int64)
  case invoice(LightningInvoice)
  /// The wallet has shown the preimage.
  case paid
  case transfer(WalletTransfer)
  case transfers([WalletTransfer])
  /// The wallet does not know the payment.
  case notFound
  /// Any other error, or no answer. A payment may still have been made.
  case failed(String)
}

/// What a connection to a wallet may do.
public struct WalletAbilities: Hashable, Sendable {
  /// Where the wallet is.
  public let network: BitcoinNetwork
  /// Whether it may issue invoices and look them up.
  public let canReceive: Bool
  /// Whether it may pay invoices and look them up.
  public let canPay: Bool

  /// A connection's permissions.
  public init(network: BitcoinNetwork, canReceive: Bool, canPay: Bool) {
    self.network = network
    self.canReceive = canReceive
    self.canPay = canPay
  }
}

/// A payment as a wallet has recorded it.
public struct WalletTransfer: Hashable, Sendable {
  /// What has become of it.
  public enum State: Sendable {
    case settled
    /// It has failed or expired. For the payee's wallet, that is not final.
    case failed
    case unknown
  }

  /// What identifies it.
  public let hash: PaymentHash
  /// Whether the wallet is the payee.
  public let isIncoming: Bool
  /// What has become of it.
  public let state: State
  /// When it, or its invoice, was made.
  public let time: Timestamp
  /// Nil unless it is between two nodes, and of the amount that the memo says.
  public let memo: InvoiceMemo?

  /// A wallet's record.
  public init(
    hash: PaymentHash, isIncoming: Bool, state: State, time: Timestamp, millisatoshis: Int64, description: String
  ) {
    self.hash = hash
    self.isIncoming = isIncoming
    self.state = state
    self.time = time
    memo = InvoiceMemo(description).flatMap { $0.isCovered(byMillisatoshis: millisatoshis) ? $0 : nil }
  }
}

/// A request of the ledger, with what it needs to place the answer.
public struct LightningCall: Hashable, Sendable {
  /// What is asked.
  public let request: WalletRequest
  /// The other node of the account that it concerns; nil for the history.
  public let node: NodeID?
  /// When it was asked.
  public let time: Timestamp

  /// A call that is made now.
  public init(_ request: WalletRequest, about node: NodeID?, now: Timestamp) {
    self.request = request
    self.node = node
    time = now
  }
}
