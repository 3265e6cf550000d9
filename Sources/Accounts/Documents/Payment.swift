import Leases
import Market
import NodeCrypto
import Settlement
import Wire

/// An amount by which the payer owes the payee less. Of the payments with one payer and one reference, one counts.
public struct Payment: Signable {
  /// The purpose of both parties' signatures.
  public static let domain = SigningDomain.payment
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

  /// Who is credited.
  public let payer: NodeID
  /// The other node.
  public let payee: NodeID
  /// What it is.
  public var kind: Kind
  /// What both know it by.
  public var reference: String
  /// When it was noted.
  public var time: Timestamp
  /// The amount in micro-units of `currency`.
  public var micros: Int64
  /// The market's currency.
  public var currency: String
  /// Where the money went, with the rate that was used; nil for a way that the two have agreed on elsewhere.
  public var way: Way?
  /// The amount in the way's currency, in hundred-millionths of a unit; 0 without a way.
  public var sent: Int64 = 0
  /// For people.
  public var note = ""

  /// A payment that names no way.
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

  /// The hash of all that it says.
  public var id: Digest { Blake2b.hash(encoded()) }
  /// The same for payments of which only one counts. Banks do not keep the case of a reference.
  public var key: Digest { Blake2b.hash(payer.bytes + payee.bytes + Array(reference.uppercased().utf8)) }

  /// Checks what no signature can make right.
  public func check() throws(DocumentError) {
    guard Self.amounts.contains(micros) else {
      throw .field("the amount", value: Decimal.format(micros: micros), allowed: "0.000001 to 1000000000")
    }
    _ = try line(reference, "the reference", atMost: 70)
    guard !reference.isEmpty, reference.allSatisfy({ $0.isLetterOrDigit || $0 == "-" }) else {
      throw .field("the reference", value: "\"\(reference)\"", allowed: "letters, digits and hyphens")
    }
    _ = try line(note, "the note", atMost: 200)
    _ = try line(currency, "currency", atMost: 16)
    guard let way else { return }
    guard (way.currency == currency) == (way.rate == nil), way.worth(of: sent) == micros else {
      throw .field(
        "the amount", value: Decimal.format(micros: micros), allowed: "what was sent times the rate, rounded down")
    }
  }

  /// The canonical encoding, which the parties sign.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, payer.bytes)
    out.append(2, payee.bytes)
    out.append(3, UInt64(kind.rawValue))
    out.append(4, reference.utf8)
    out.append(5, time.wire)
    out.append(6, UInt64(micros))
    out.append(7, currency.utf8)
    if let way { out.append(8, message: way.encoded()) }
    out.append(9, UInt64(sent))
    out.append(10, note.utf8)
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    payer = try identifier(reader.bytes(1), "payer")
    payee = try identifier(reader.bytes(2), "payee")
    kind = try choice(reader.uint64(3), "kind")
    reference = reader.string(4)
    time = try Leases.time(reader.uint64(5))
    micros = Int64(clamping: reader.uint64(6))
    currency = reader.string(7)
    if let part = reader.message(8) { way = try Way(part) }
    sent = try number(reader.uint64(9), "sent", 0...(way == nil ? 0 : .max))
    note = reader.string(10)
    guard reader.isComplete else { throw .notCanonical("Payment", bytes) }
    try check()
  }
}
