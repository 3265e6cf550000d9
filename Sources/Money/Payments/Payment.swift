import Market
import NodeCrypto
import Records
import Wire

/// An amount by which the payer owes the payee less. Of the payments with one payer and one reference, one counts.
public struct Payment: CosignedStatement {
  /// The purpose of both parties' signatures.
  public static let domain = SigningDomain.payment
  /// The order of the signatures on the wire.
  public static let roles: [Role] = [.payer, .payee, .decliner]
  /// The amounts in micro-units: up to a billion units.
  public static let amounts: ClosedRange<Int64> = 1...1_000_000_000_000_000

  /// What it is to a bookkeeper.
  public enum Kind: UInt8, Sendable, CaseIterable {
    /// Money for leases, also ahead of them.
    case payment = 1
    /// Money that is given back.
    case refund
    /// No money: the payee lets the payer off the amount, or admits that it owes it.
    case correction
  }

  /// Who signs a payment.
  public enum Role: Hashable, Sendable {
    case payer, payee
    /// The payee, when it reports that it did not receive the payment.
    case decliner
  }

  /// Who is credited.
  public private(set) var payer: NodeID
  /// The other node.
  public private(set) var payee: NodeID
  public var kind: Kind
  /// What both know it by.
  public var reference: String
  /// When it was noted.
  public var time: Timestamp
  /// The amount in micro-units of `currency`.
  public var micros: Int64
  /// The market's currency.
  public var currency: String
  /// Where the money went, with the rate that was used; nil for a method that the two have agreed on elsewhere.
  public var method: PaymentMethod?
  /// The amount in the method's currency, in hundred-millionths of a unit; 0 without a method.
  public var sent: Int64 = 0
  /// For people.
  public var note = ""

  public init(
    _ kind: Kind, payer: NodeID, payee: NodeID, reference: String, time: Timestamp, micros: Int64, currency: String
  ) {
    self.kind = kind
    self.payer = payer
    self.payee = payee
    self.reference = reference
    self.time = time
    self.micros = micros
    self.currency = currency
  }

  /// The party that signs first: the payee of a correction, the payer of anything else.
  public var author: NodeID { kind == .correction ? payee : payer }
  /// The party that confirms or declines it.
  public var answerer: NodeID { kind == .correction ? payer : payee }
  /// The hash of all that it says.
  public var id: Digest { Blake2b.hash(encoded()) }
  /// The same for payments of which only one counts. Banks do not keep the case of a reference.
  public var key: Digest { Blake2b.hash(payer.bytes + payee.bytes + Array(reference.uppercased().utf8)) }

  /// The same payment between other keys of the two owners.
  package func addressed(by author: NodeID, to answerer: NodeID) -> Payment {
    var payment = self
    payment.payer = kind == .correction ? answerer : author
    payment.payee = kind == .correction ? author : answerer
    return payment
  }

  /// Checks what no signature can make right.
  public func check() throws(DocumentError) {
    guard Self.amounts.contains(micros) else {
      throw .field("the amount", value: Decimal.format(micros: micros), allowed: "0.000001 to 1000000000")
    }
    try Field.line(reference, "the reference", atMost: 70)
    guard !reference.isEmpty, reference.allSatisfy({ $0.isLetterOrDigit || $0 == "-" }) else {
      throw .field("the reference", value: "\"\(reference)\"", allowed: "letters, digits and hyphens")
    }
    try Field.line(note, "the note", atMost: 200)
    try Field.line(currency, "currency", atMost: 16)
    guard let method else { return }
    guard (method.currency == currency) == (method.rate == nil), method.worth(of: sent) == micros else {
      throw .field(
        "the amount", value: Decimal.format(micros: micros), allowed: "what was sent times the rate, rounded down")
    }
  }

  /// The payment as a message.
  public var wire: WirePayment {
    var wire = WirePayment()
    wire.payer = .init(payer.bytes)
    wire.payee = .init(payee.bytes)
    wire.kind = UInt32(kind.rawValue)
    wire.reference = reference
    wire.timeMs = time.wire
    wire.micros = UInt64(micros)
    wire.currency = currency
    if let method { wire.way = method.wire }
    wire.sent = UInt64(sent)
    wire.note = note
    return wire
  }

  /// Reads a payment.
  public init(wire: WirePayment) throws(DocumentError) {
    payer = try Field.identifier(wire.payer, "payer")
    payee = try Field.identifier(wire.payee, "payee")
    kind = try Field.choice(wire.kind, "kind")
    reference = wire.reference
    time = try Field.time(wire.timeMs)
    micros = Int64(clamping: wire.micros)
    currency = wire.currency
    if wire.hasWay { method = try PaymentMethod(wire: wire.way) }
    sent = try Field.number(wire.sent, "sent", 0...(wire.hasWay ? .max : 0))
    note = wire.note
    try check()
  }

  /// Declining has its own purpose, so that it cannot pass for a confirmation.
  public static func domain(of role: Role) -> SigningDomain { role == .decliner ? .decline : .payment }

  /// Checks that the author has signed, and that the payee has not both confirmed and declined.
  public func checkSigners(_ signers: Set<Role>) throws(DocumentError) {
    let authorRole: Role = kind == .correction ? .payee : .payer
    guard signers.contains(authorRole) else {
      throw .field("\(authorRole)_signature", value: "0 bytes", allowed: "64 bytes")
    }
    guard !signers.isSuperset(of: [.payee, .decliner]) else {
      throw .field("decliner_signature", value: "given", allowed: "none beside the payee's signature")
    }
  }

  /// Of the payments with one reference, the one in the later state counts, then the higher one.
  public func rank(signers: Set<Role>) -> [UInt64] { [PaymentState(signers: signers).rawValue, UInt64(micros)] }
}
