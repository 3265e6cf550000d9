import Lightning
import Market
import NodeCrypto
import Payments

extension PaymentMethod {
  /// An invoice has no address. This one marks its payments.
  fileprivate static let invoiceAddress = "bolt11@invoice.invalid"

  /// Whether the nodes paid an invoice between themselves.
  public var isLightningInvoice: Bool { kind == .lightning && address == Self.invoiceAddress }
}

extension Payment.Kind {
  package init(_ purpose: InvoicePurpose) { self = purpose == .refund ? .refund : .payment }
}

extension Payment {
  /// The entry for a paid invoice. Its reference is the payment hash, so it counts once however often it is made.
  package init(
    _ hash: PaymentHash, _ memo: InvoiceMemo, payer: NodeID, payee: NodeID, time: Timestamp, currency: String
  ) {
    self.init(
      Kind(memo.purpose), payer: payer, payee: payee, reference: hash.hex, time: time,
      micros: memo.micros, currency: currency)
    let rate = currency == "BTC" ? nil : Rate(micros: memo.rate.micros, source: "the invoice")
    method = PaymentMethod(.lightning, address: PaymentMethod.invoiceAddress, currency: "BTC", rate: rate)
    sent = memo.satoshis
  }

  /// The hash of the invoice that it has paid; nil for any other payment.
  public var paymentHash: PaymentHash? {
    guard method?.isLightningInvoice == true, kind != .correction else { return nil }
    return PaymentHash(hex: reference)
  }

  var bitcoinRate: BitcoinRate? { BitcoinRate(micros: method?.rate?.micros ?? Decimal.microsPerUnit) }
}
