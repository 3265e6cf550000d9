import Market
import NodeCrypto

/// What a node asks of its owner's Lightning wallet. Each request gets one ``WalletAnswer``. A request to
/// pay that was left unanswered may get a second one later.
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
  /// A page of the payments that it has completed in one direction, the newest first.
  case history(WalletTransfer.Direction, since: Timestamp, offset: Int)
}

/// What a wallet has answered.
public enum WalletAnswer: Hashable, Sendable {
  case described(WalletAbilities)
  case balance(satoshis: Int64)
  case invoice(LightningInvoice)
  /// The wallet has shown the preimage. Not every wallet states the fee.
  case paid(feeMillisatoshis: Int64?)
  case transfer(WalletTransfer)
  case transfers([WalletTransfer])
  /// The wallet does not know the payment.
  case notFound
  /// The wallet says that the request has left no payment under way.
  case refused(String)
  /// Any other error from the wallet. A payment may still be under way.
  case failed(String)
  /// The wallet may or may not have received the request, and may yet.
  case unanswered(String)

  /// The errors after which no payment is under way. Zeus has the last one.
  private static let refusalCodes: Set = [
    "PAYMENT_FAILED", "QUOTA_EXCEEDED", "INSUFFICIENT_BALANCE", "RATE_LIMITED", "RESTRICTED", "UNAUTHORIZED",
    "NOT_IMPLEMENTED", "INVOICE_EXPIRED",
  ]

  /// An error of NIP-47.
  package init(errorCode code: String, reason: String) {
    if code == "NOT_FOUND" {
      self = .notFound
    } else {
      self = Self.refusalCodes.contains(code) ? .refused(reason) : .failed(reason)
    }
  }

  /// Why it is not the answer that was expected.
  public var failure: String {
    switch self {
    case .refused(let reason), .failed(let reason), .unanswered(let reason): reason
    case .notFound: "it does not know the payment"
    case .described, .balance, .invoice, .paid, .transfer, .transfers: "its answer is malformed"
    }
  }
}

/// What a connection to a wallet may do.
public struct WalletAbilities: Hashable, Sendable {
  /// Where the wallet is.
  public let network: BitcoinNetwork
  /// Whether it may issue invoices and look them up.
  public let canReceive: Bool
  /// Whether it may pay invoices and look them up.
  public let canPay: Bool

  public init(network: BitcoinNetwork, canReceive: Bool, canPay: Bool) {
    self.network = network
    self.canReceive = canReceive
    self.canPay = canPay
  }
}

/// A request of the ledger, with what it needs to place the answer.
public struct LightningCall: Hashable, Sendable {
  /// What is asked.
  public let request: WalletRequest
  /// The other node of the account that it concerns; nil for a page of the history.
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
