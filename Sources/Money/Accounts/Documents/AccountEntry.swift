import Channels
import Claims
import Invoicing
import Leases
import Market
import NodeCrypto
import Payments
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
  case voucher(Signed<Voucher>)
  case deposit(Signed<DepositReceipt>)
  case claim(ClaimEntry)

  /// Entries with the same key are versions of one document, and merge.
  var key: Digest {
    switch self {
    case .payment(let signed): signed.payment.key
    case .charge(let charge): Self.key(ofCharge: charge.sale.trade)
    case .waiver(let signed): Blake2b.hash(Array("waiver".utf8) + signed.statement.trade.bytes + signed.signer.bytes)
    // By content, not by number: an invoice must never replace another one.
    case .invoice(let signed): Blake2b.hash(Array("invoice".utf8) + signed.bytes)
    case .voucher(let signed): signed.statement.key
    case .deposit(let signed): Blake2b.hash(Array("deposit".utf8) + signed.statement.channel.bytes)
    case .claim(let entry): entry.key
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
    case .voucher(let signed): (signed.signer, signed.statement.provider)
    case .deposit(let signed): (signed.signer, signed.statement.renter)
    case .claim(let entry): (entry.provider, entry.party)
    }
  }

  /// The bytes that two nodes compare. A trade can have several valid receipts, so a charge leaves its own out.
  var comparedBytes: [UInt8] {
    switch self {
    case .payment(let signed): signed.encoded()
    case .charge(let charge): charge.leaseBytes
    case .waiver(let signed): signed.wire.encoded()
    case .invoice(let signed): signed.bytes
    case .voucher(let signed): signed.wire.encoded()
    case .deposit(let signed): signed.wire.encoded()
    case .claim(let entry): entry.encoded()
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
      return replacement(by: other, from: known.statement.micros, to: new.statement.micros)
    case (.voucher(let known), .voucher(let new)):
      return new.supersedes(known) ? other : nil
    case (.deposit(let known), .deposit(let new)):
      return replacement(by: other, from: known.statement.micros, to: new.statement.micros)
    case (.claim(let known), .claim(let new)):
      return new.document.supersedes(known.document) ? other : nil
    default:
      return nil
    }
  }

  /// The other version if it is for more. The bytes decide between equal amounts, so that both nodes keep the same one.
  private func replacement(by other: AccountEntry, from known: Int64, to new: Int64) -> AccountEntry? {
    let isHigher = known == new ? comparedBytes.lexicographicallyPrecedes(other.comparedBytes) : known < new
    return isHigher ? other : nil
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
    case .voucher(let signed):
      try signed.verifySignature(network: network)
      try signed.statement.verifyWalletSignature()
    case .deposit(let signed): try signed.verifySignature(network: network)
    case .claim(let entry): try entry.document.verify(network: network)
    }
  }

  var payment: SignedPayment? {
    if case .payment(let signed) = self { signed } else { nil }
  }

  var charge: Charge? {
    if case .charge(let charge) = self { charge } else { nil }
  }

  var voucher: Signed<Voucher>? {
    if case .voucher(let signed) = self { signed } else { nil }
  }

  var claim: ClaimEntry? {
    if case .claim(let entry) = self { entry } else { nil }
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
    case .voucher(let signed): entry.voucher = signed.wire
    case .deposit(let signed): entry.deposit = signed.wire
    case .claim(let claim): entry.claim = claim.wire
    }
    message.entries.append(entry)
  }

  init(wire: WireAccountEntry) throws(DocumentError) {
    switch wire.entry {
    case .charge(let charge)?: self = .charge(try Charge(wire: charge))
    case .waiver(let waiver)?: self = .waiver(try Signed(wire: waiver))
    case .invoice(let invoice)?: self = .invoice(try Signed(wire: invoice))
    case .voucher(let voucher)?: self = .voucher(try Signed(wire: voucher))
    case .deposit(let receipt)?: self = .deposit(try Signed(wire: receipt))
    case .claim(let claim)?: self = .claim(try ClaimEntry(wire: claim))
    case nil: throw .field("entry", value: "empty", allowed: "one of the known kinds")
    }
  }
}
