import Invoicing
import Leases
import NodeCrypto
import Records
import Settlement
import Wire

/// A document that both nodes of an account keep for good.
///
/// A new kind of entry needs a case here and in `proto/account.proto`, and a place in the ``Journal``. Storing, comparing
/// and restoring it follow from the members below.
public enum AccountEntry: Sendable {
  case payment(SignedPayment)
  case charge(Charge)
  case waiver(Signed<Waiver>)
  case invoice(Signed<Invoice>)

  /// Entries with the same key are versions of one document, and merge.
  var key: Digest {
    switch self {
    case .payment(let signed): signed.payment.key
    case .charge(let charge): Self.key(ofCharge: charge.sale.trade)
    case .waiver(let signed): Blake2b.hash(Array("waiver".utf8) + signed.statement.trade.bytes + signed.signer.bytes)
    // By content, not by number: an invoice must never replace another one.
    case .invoice(let signed): Blake2b.hash(Array("invoice".utf8) + signed.bytes)
    }
  }

  static func key(ofCharge trade: TradeID) -> Digest { Blake2b.hash(Array("charge".utf8) + trade.bytes) }

  /// The keys of the two nodes that it concerns.
  var parties: (NodeID, NodeID) {
    switch self {
    case .payment(let signed): (signed.payment.payer, signed.payment.payee)
    case .charge(let charge): (charge.sale.terms.provider, charge.sale.terms.buyer)
    case .waiver(let signed): (signed.signer, signed.statement.renter)
    case .invoice(let signed): (signed.statement.seller.node, signed.statement.customer.node)
    }
  }

  /// The first version that can read it.
  var version: LedgerVersion {
    switch self {
    case .payment: .payments
    case .charge, .waiver, .invoice: .wholeAccounts
    }
  }

  /// The bytes that two nodes compare. A trade can have several valid receipts, so a charge leaves its own out.
  var comparedBytes: [UInt8] {
    switch self {
    case .payment(let signed): signed.encoded()
    case .charge(let charge): charge.leaseBytes
    case .waiver(let signed): signed.wire.encoded()
    case .invoice(let signed): signed.bytes
    }
  }

  /// The version that counts when both are known; nil when the other adds nothing.
  func merged(with other: AccountEntry) -> AccountEntry? {
    switch (self, other) {
    case (.payment(let known), .payment(let new)):
      return known < new ? other : nil
    case (.charge(let known), .charge(let new)):
      return known.merged(with: new).map(AccountEntry.charge)
    case (.waiver(let known), .waiver(let new)):
      guard known.statement.micros == new.statement.micros else {
        return known.statement.micros < new.statement.micros ? other : nil
      }
      return comparedBytes.lexicographicallyPrecedes(other.comparedBytes) ? other : nil
    default:
      return nil
    }
  }

  /// Checks the signatures that a version which was checked before does not have.
  func verify(network: NetworkID, known: AccountEntry?) throws(DocumentError) {
    switch self {
    case .payment(let signed): try signed.verify(network: network)
    case .charge(let charge): try charge.verify(network: network, known: known?.charge)
    case .waiver(let signed): try signed.verifySignature(network: network)
    case .invoice(let signed):
      let seller = signed.statement.seller.node
      guard signed.signer == seller else { throw .signature(role: "seller", seller, purpose: .salesInvoice) }
      try signed.verifySignature(network: network)
    }
  }

  var payment: SignedPayment? {
    if case .payment(let signed) = self { signed } else { nil }
  }

  var charge: Charge? {
    if case .charge(let charge) = self { charge } else { nil }
  }

  // MARK: Encoding

  /// Adds it to a message. Payments have a field of their own, which every version reads.
  func append(to message: inout WireAccount) {
    var entry = WireAccountEntry()
    switch self {
    case .payment(let signed):
      message.payments.append(signed.wire)
      return
    case .charge(let charge): entry.charge = charge.wire
    case .waiver(let signed): entry.waiver = signed.wire
    case .invoice(let signed): entry.invoice = signed.wire
    }
    message.entries.append(entry)
  }

  init(wire: WireAccountEntry) throws(DocumentError) {
    switch wire.entry {
    case .charge(let charge)?: self = .charge(try Charge(wire: charge))
    case .waiver(let waiver)?: self = .waiver(try Signed(wire: waiver))
    case .invoice(let invoice)?: self = .invoice(try Signed(wire: invoice))
    case nil: throw .field("entry", value: "empty", allowed: "one of the known kinds")
    }
  }
}
