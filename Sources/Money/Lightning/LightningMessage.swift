import NodeCrypto
import Records
import Wire

/// What a node's Lightning wallet can do for another node.
public struct LightningTerms: Hashable, Sendable {
  /// Where the wallet is.
  public let network: BitcoinNetwork
  /// The node's present rate.
  public let rate: BitcoinRate
  /// Whether it issues invoices.
  public var canReceive = false
  /// Whether it pays invoices: for its leases, and to return unused prepayments.
  public var canPay = false
  /// Whether the other node can buy more than it has covered, once it has paid ahead.
  public var sellsAsPaid = false

  public init(network: BitcoinNetwork, rate: BitcoinRate) {
    self.network = network
    self.rate = rate
  }
}

/// A node's wish to pay another.
public struct InvoiceRequest: Hashable, Sendable {
  /// What the money is for.
  public let purpose: InvoicePurpose
  /// The amount in the market's currency.
  public let micros: Int64
  /// The payee's open invoice, if the payer has not paid it and will not.
  public var replaces: PaymentHash?

  /// A request that replaces no invoice.
  public init(_ purpose: InvoicePurpose, micros: Int64) {
    self.purpose = purpose
    self.micros = min(micros, BitcoinRate.allowedMicros.upperBound)
  }
}

/// What one node tells another about Lightning payments between them. Each message replaces the last.
public struct LightningMessage: Hashable, Sendable {
  /// Nil while the sender's wallet cannot be used.
  public var terms: LightningTerms?
  /// What the sender wants to pay.
  public var request: InvoiceRequest?
  /// The invoice that the sender may have paid.
  public var pending: PaymentHash?
  /// The sender's latest invoice, until its payment is in the account.
  public var invoice: LightningInvoice?
  /// Whether the sender's wallet has received that payment.
  public var isSettled = false

  /// The message of a node without a wallet.
  public init() {}
}

extension LightningMessage: WireCoded {
  /// The generated message.
  public var wire: WireLightning {
    var wire = WireLightning()
    if let terms {
      wire.terms.network = UInt32(terms.network.rawValue)
      wire.terms.rateMicros = UInt64(terms.rate.micros)
      wire.terms.canReceive = terms.canReceive
      wire.terms.canPay = terms.canPay
      wire.terms.sellsAsPaid = terms.sellsAsPaid
    }
    if let request {
      wire.request.kind = UInt32(request.purpose.rawValue)
      wire.request.micros = UInt64(request.micros)
      wire.request.replaces = .init(request.replaces?.bytes ?? [])
    }
    wire.pending = .init(pending?.bytes ?? [])
    wire.invoice = invoice?.text ?? ""
    wire.description_p = invoice?.separateDescription ?? ""
    wire.isSettled = isSettled
    return wire
  }

  /// Reads a message.
  public init(wire: WireLightning) throws(DocumentError) {
    if wire.hasTerms {
      guard let rate = BitcoinRate(micros: Int64(clamping: wire.terms.rateMicros)) else {
        throw .field("rate_micros", value: "\(wire.terms.rateMicros)", allowed: "1 to 10^15")
      }
      terms = LightningTerms(network: try Field.choice(wire.terms.network, "network"), rate: rate)
      terms?.canReceive = wire.terms.canReceive
      terms?.canPay = wire.terms.canPay
      terms?.sellsAsPaid = wire.terms.sellsAsPaid
    }
    if wire.hasRequest {
      let micros = try Field.number(wire.request.micros, "micros", BitcoinRate.allowedMicros)
      request = InvoiceRequest(try Field.choice(wire.request.kind, "kind"), micros: micros)
      request?.replaces = wire.request.replaces.isEmpty ? nil : try Field.identifier(wire.request.replaces, "replaces")
    }
    pending = wire.pending.isEmpty ? nil : try Field.identifier(wire.pending, "pending")
    invoice = wire.invoice.isEmpty ? nil : try LightningInvoice(wire.invoice, separateDescription: wire.description_p)
    isSettled = wire.isSettled
  }
}
