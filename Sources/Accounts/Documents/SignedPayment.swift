import Leases
import NodeCrypto
import Wire

/// A payment with the signatures that it has.
public struct SignedPayment: Hashable, Sendable {
  /// How far a payment has come. A later state replaces an earlier one.
  public enum State: Comparable, Sendable {
    /// One party has signed it: the payee a correction, the payer any other.
    case claimed
    /// The payee has signed that it has not come.
    case declined
    /// Both have signed it, which is final.
    case agreed
  }

  /// What it says.
  public private(set) var payment: Payment
  private var payerSignature: Signature?
  private var payeeSignature: Signature?
  private var decline: Signature?

  /// A payment that one of its parties signs.
  init(_ payment: Payment, by party: Identity, network: NetworkID) {
    self.payment = payment
    self = countersigned(by: party, network: network)
  }

  /// How far it has come.
  public var state: State {
    payerSignature != nil && payeeSignature != nil ? .agreed : decline == nil ? .claimed : .declined
  }

  /// The party that signs first.
  public var author: NodeID { payment.kind == .correction ? payment.payee : payment.payer }

  func countersigned(by party: Identity, network: NetworkID) -> SignedPayment {
    var next = self
    let signature = party.sign(payment.encoded(), domain: .payment, network: network)
    if party.nodeID == payment.payer { next.payerSignature = signature } else { next.payeeSignature = signature }
    next.decline = nil
    return next
  }

  func declined(by payee: Identity, network: NetworkID) -> SignedPayment {
    var next = self
    next.decline = payee.sign(payment.encoded(), domain: .decline, network: network)
    return next
  }

  /// Checks the signatures.
  public func verify(network: NetworkID) throws(DocumentError) {
    let bytes = payment.encoded()
    if let payerSignature { try check(payerSignature, of: payment.payer, over: bytes, .payment, network) }
    if let payeeSignature { try check(payeeSignature, of: payment.payee, over: bytes, .payment, network) }
    if let decline { try check(decline, of: payment.payee, over: bytes, .decline, network) }
  }

  /// The canonical encoding.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, payment.encoded())
    out.append(2, payerSignature?.bytes ?? [])
    out.append(3, payeeSignature?.bytes ?? [])
    out.append(4, decline?.bytes ?? [])
    return out.encoded
  }

  /// Reads a payment; its signatures are not checked.
  public init(decoding bytes: [UInt8]) throws(DocumentError) {
    self = try bytes.withBytes { (memory) throws(DocumentError) in try SignedPayment(memory) }
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    payment = try Payment(reader.bytes(1))
    if let part = reader.message(2) { payerSignature = try signature(part, "payer_signature") }
    if let part = reader.message(3) { payeeSignature = try signature(part, "payee_signature") }
    if payeeSignature == nil, let part = reader.message(4) { decline = try signature(part, "decline_signature") }
    guard reader.isComplete, (payment.kind == .correction ? payeeSignature : payerSignature) != nil else {
      throw .notCanonical("SignedPayment", bytes)
    }
  }
}

extension SignedPayment: Comparable {
  /// The order in which payments with one reference count: by their state, then the higher one.
  public static func < (left: SignedPayment, right: SignedPayment) -> Bool {
    let (first, second) = ((left.state, left.payment.micros), (right.state, right.payment.micros))
    return first == second ? left.encoded().lexicographicallyPrecedes(right.encoded()) : first < second
  }
}
