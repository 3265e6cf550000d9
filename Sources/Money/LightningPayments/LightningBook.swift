import Lightning
import Market
import Payments

/// The payments of one account that were made by Lightning invoice.
public struct LightningBook: Sendable {
  /// A payment, and its direction.
  public struct Entry: Sendable {
    public let signed: SignedPayment
    /// Whether this node is the payee.
    public let isIncoming: Bool
  }

  /// For look-up, or to be sorted.
  public private(set) var entries: [PaymentHash: Entry] = [:]
  /// This node's payments that the other has not confirmed. Its wallet has made them, so even a declined one is paid.
  package private(set) var unconfirmed: [PaymentHash: SignedPayment] = [:]
  private var received: Int128 = 0
  private var paid: Int128 = 0
  private var rentReceived: Int128 = 0
  private var rentPaid: Int128 = 0

  package init() {}

  /// What both have signed as received, in micro-units.
  public var receivedMicros: Int64 { Int64(jsonClamping: received) }
  /// What both have signed as paid, in micro-units.
  public var paidMicros: Int64 { Int64(jsonClamping: paid) }
  /// What the other node has paid for its leases, less the refunds to it. Two nodes can each rent from the other.
  package var rentReceivedMicros: Int64 { Int64(jsonClamping: rentReceived) }
  /// The same for this node's leases.
  package var rentPaidMicros: Int64 { Int64(jsonClamping: rentPaid) }

  /// The part of ``unconfirmed`` that the balances leave out.
  package var declinedMicros: Int64 { unconfirmed.values.filter { $0.state == .declined }.sum(\.payment.micros) }

  package func isAgreed(_ hash: PaymentHash) -> Bool { entries[hash]?.signed.state == .agreed }

  /// What this node has paid from a moment on.
  ///
  /// - Complexity: O(entries).
  package func payments(since time: Timestamp) -> [Payment] {
    entries.values.filter { !$0.isIncoming && $0.signed.payment.time >= time }.map(\.signed.payment)
  }

  package mutating func post(_ signed: SignedPayment, isIncoming: Bool) {
    guard let hash = signed.payment.paymentHash, !isAgreed(hash) else { return }
    // The other node knows the hashes of its own invoices, and must not displace what this one has paid.
    guard unconfirmed[hash] == nil || !isIncoming else { return }
    if let known = entries[hash], known.signed.payment.key == signed.payment.key, signed < known.signed { return }
    entries[hash] = Entry(signed: signed, isIncoming: isIncoming)
    unconfirmed[hash] = isIncoming || signed.state == .agreed ? nil : signed
    guard signed.state == .agreed else { return }
    let micros = Int128(signed.payment.micros)
    if isIncoming { received += micros } else { paid += micros }
    switch (isIncoming, isRefund: signed.payment.kind == .refund) {
    case (true, isRefund: false): rentReceived += micros
    case (true, isRefund: true): rentPaid -= micros
    case (false, isRefund: false): rentPaid += micros
    case (false, isRefund: true): rentReceived -= micros
    }
  }
}
