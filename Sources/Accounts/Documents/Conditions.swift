import Leases
import Market
import NodeCrypto
import Settlement
import Wire

/// What one node tells another about money: how much it may owe, and how it can pay.
public struct Conditions: Signable {
  /// The purpose of the author's signature.
  public static let domain = SigningDomain.conditions
  /// The numbers of accounts.
  public static let numbers: ClosedRange<Int64> = 1...9999
  /// The spans before a pause and before the end, in milliseconds: up to 30 days.
  public static let spans: ClosedRange<Int64> = 1000...2_592_000_000

  /// The node to which they apply.
  let reader: NodeID
  /// Later conditions replace earlier ones.
  var time: Timestamp
  /// How much the reader may owe.
  public let limitMicros: Int64
  /// How long before a pause it gets notice.
  public let pauseAfterMilliseconds: Int64
  /// How long a pause lasts before the lease is ended.
  public let endAfterMilliseconds: Int64
  /// The number of the reader's account with the author; 0 without one.
  public let number: Int64
  /// How the author takes money, at most one way of each kind.
  public let ways: [Way]
  /// Who the author says it is.
  public let business: Business

  /// The canonical encoding, which the author signs.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, reader.bytes)
    out.append(2, time.wire)
    out.append(3, UInt64(limitMicros))
    out.append(4, UInt64(pauseAfterMilliseconds))
    out.append(5, UInt64(endAfterMilliseconds))
    out.append(6, UInt64(number))
    for way in ways { out.append(7, message: way.encoded()) }
    out.append(8, business.name.utf8)
    out.append(9, business.address.utf8)
    out.append(10, business.taxID.utf8)
    out.append(11, UInt64(business.taxBasisPoints))
    return out.encoded
  }
}

extension Conditions {
  fileprivate init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var fields = CanonicalReader(bytes)
    reader = try identifier(fields.bytes(1), "reader")
    time = try Leases.time(fields.uint64(2))
    limitMicros = try Leases.number(fields.uint64(3), "limit_micros", 0...Payment.amounts.upperBound)
    pauseAfterMilliseconds = try Leases.number(fields.uint64(4), "pause_after_ms", Self.spans)
    endAfterMilliseconds = try Leases.number(fields.uint64(5), "end_after_ms", Self.spans)
    number = try Leases.number(fields.uint64(6), "number", 0...Self.numbers.upperBound)
    var ways: [Way] = []
    while let way = fields.message(7) { ways.append(try Way(way)) }
    var business = Business()
    business.name = try line(fields.string(8), "name", atMost: Business.longestText)
    business.address = try line(fields.string(9), "address", atMost: Business.longestText)
    business.taxID = try line(fields.string(10), "tax_id", atMost: Business.longestText)
    business.taxBasisPoints = try Leases.number(fields.uint64(11), "tax_basis_points", 0...10_000)
    guard fields.isComplete, Set(ways.map(\.kind)).count == ways.count else { throw .notCanonical("Conditions", bytes) }
    (self.ways, self.business) = (ways, business)
  }
}

extension Signed<Conditions> {
  func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, bytes)
    out.append(2, signer.bytes)
    out.append(3, signature.bytes)
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let (conditions, author, signature) = (reader.bytes(1), reader.bytes(2), reader.bytes(3))
    guard reader.isComplete else { throw .notCanonical("SignedConditions", bytes) }
    self.init(
      try Conditions(conditions), signer: try identifier(author, "author"), bytes: Array(conditions),
      signature: try Leases.signature(signature, "signature"))
  }
}

/// A node's owner as invoices name it. Each text may be empty.
public struct Business: Hashable, Sendable {
  /// The most bytes of a text.
  public static let longestText = 200

  /// Its name.
  public var name = ""
  /// Its postal address.
  public var address = ""
  /// Its tax number.
  public var taxID = ""
  /// The tax that its prices include, in hundredths of a percent.
  public var taxBasisPoints: Int64 = 0

  /// An owner that says nothing of itself.
  public init() {}
}
