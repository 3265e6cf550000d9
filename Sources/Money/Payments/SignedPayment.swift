import NodeCrypto
import Records

/// A payment with the signatures that it has.
public typealias SignedPayment = Cosigned<Payment>

/// How far a payment has got. A later state replaces an earlier one.
public enum PaymentState: UInt64, Comparable, Sendable {
  /// Only its author has signed it.
  case claimed
  /// The payee has signed that it did not receive it.
  case declined
  /// Both have signed it, which is final.
  case agreed

  init(signers: Set<Payment.Role>) {
    if signers.isSuperset(of: [.payer, .payee]) {
      self = .agreed
    } else {
      self = signers.contains(.decliner) ? .declined : .claimed
    }
  }

  /// Earlier states come first.
  public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

extension Cosigned<Payment> {
  /// What it says.
  public var payment: Payment { statement }
  /// How far it has got.
  public var state: PaymentState { PaymentState(signers: signers) }

  /// A payment that one of its parties signs.
  package static func signed(_ payment: Payment, by party: Identity, network: NetworkID) -> SignedPayment {
    SignedPayment(payment, by: party, as: party.nodeID == payment.payer ? .payer : .payee, network: network)
  }

  /// The same with the other party's signature, which replaces a decline.
  package func confirmed(by party: Identity, network: NetworkID) -> SignedPayment {
    let role: Payment.Role = party.nodeID == payment.payer ? .payer : .payee
    return removingSignature(of: .decliner).countersigned(by: party, as: role, network: network)
  }

  /// Checks the signatures.
  public func verify(network: NetworkID) throws(DocumentError) {
    try verifySignatures(network: network) { $0 == .payer ? payment.payer : payment.payee }
  }
}
