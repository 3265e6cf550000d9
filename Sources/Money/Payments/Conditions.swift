import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Wire

/// What one node tells another about money: how much it may owe, and how it can pay.
public struct Conditions: Signable, WireCoded {
  /// The purpose of the author's signature.
  public static let domain = SigningDomain.conditions
  /// The numbers of accounts.
  public static let numbers: ClosedRange<Int64> = 1...9999
  /// The spans before a pause and before the end, in milliseconds: up to 30 days.
  public static let spans: ClosedRange<TimeSpan> = 1000...2_592_000_000

  /// The node to which they apply.
  package let reader: NodeID
  /// Later conditions replace earlier ones.
  package var time: Timestamp
  /// How much the reader may owe.
  public let limitMicros: Int64
  /// How long before a pause it gets notice.
  public let pauseAfterMilliseconds: TimeSpan
  /// How long a pause lasts before the lease is ended.
  public let endAfterMilliseconds: TimeSpan
  /// The number of the reader's account with the author; 0 without one.
  public let number: Int64
  /// How the author takes money, at most one method of each kind.
  public let methods: [PaymentMethod]
  /// Who the author says it is.
  public let business: Business
  /// How the author sells to the reader; nil in some stored conditions.
  public let terms: SalesTerms?
  /// The deposits that the author takes, stated to the parties of its claims and channels; nil without a wallet.
  public var deposits: ChannelTerms?

  package init(
    reader: NodeID, time: Timestamp, limitMicros: Int64, pauseAfterMilliseconds: TimeSpan,
    endAfterMilliseconds: TimeSpan,
    number: Int64, methods: [PaymentMethod], business: Business, terms: SalesTerms?, deposits: ChannelTerms? = nil
  ) {
    self.reader = reader
    self.time = time
    self.limitMicros = limitMicros
    self.pauseAfterMilliseconds = pauseAfterMilliseconds
    self.endAfterMilliseconds = endAfterMilliseconds
    self.number = number
    self.methods = methods
    self.business = business
    self.terms = terms
    self.deposits = deposits
  }

  /// The conditions as a message.
  public var wire: WireConditions {
    var wire = WireConditions()
    wire.reader = .init(reader.bytes)
    wire.timeMs = time.wire
    wire.limitMicros = UInt64(limitMicros)
    wire.pauseAfterMs = UInt64(pauseAfterMilliseconds)
    wire.endAfterMs = UInt64(endAfterMilliseconds)
    wire.number = UInt32(number)
    wire.ways = methods.map(\.wire)
    wire.name = business.name
    wire.address = business.address
    wire.taxID = business.taxID
    wire.taxBasisPoints = UInt32(business.taxBasisPoints)
    if let terms { wire.terms = terms.wire }
    wire.country = business.country
    if let deposits { wire.deposits = deposits.wire }
    return wire
  }
}

extension Conditions {
  /// Reads conditions.
  public init(wire: WireConditions) throws(DocumentError) {
    reader = try Field.identifier(wire.reader, "reader")
    time = try Field.time(wire.timeMs)
    limitMicros = try Field.number(wire.limitMicros, "limit_micros", 0...Payment.amounts.upperBound)
    pauseAfterMilliseconds = try Field.span(wire.pauseAfterMs, "pause_after_ms", Self.spans)
    endAfterMilliseconds = try Field.span(wire.endAfterMs, "end_after_ms", Self.spans)
    number = try Field.number(wire.number, "number", 0...Self.numbers.upperBound)
    methods = try wire.ways.map(PaymentMethod.init(wire:))
    guard Set(methods.map(\.kind)).count == methods.count else {
      throw .field("ways", value: "\(wire.ways.count)", allowed: "at most one of each kind")
    }
    var business = Business()
    business.name = try Field.line(wire.name, "name", atMost: Business.longestText)
    business.address = try Field.line(wire.address, "address", atMost: Business.longestText)
    business.taxID = try Field.line(wire.taxID, "tax_id", atMost: Business.longestText)
    business.taxBasisPoints = try Field.number(wire.taxBasisPoints, "tax_basis_points", 0...10_000)
    guard wire.country.isEmpty || Business.isCountry(wire.country) else {
      throw .field("country", value: "a text of \(wire.country.utf8.count) bytes", allowed: "two capital letters")
    }
    business.country = wire.country
    self.business = business
    terms = wire.hasTerms ? try SalesTerms(wire: wire.terms) : nil
    deposits = wire.hasDeposits ? try ChannelTerms(wire: wire.deposits) : nil
  }
}

/// A node's owner as invoices name it. Each text may be empty.
public struct Business: Hashable, Sendable {
  /// The most bytes of a text.
  public static let longestText = 200

  public var name = ""
  /// Its postal address.
  public var address = ""
  /// Its tax number.
  public var taxID = ""
  /// The tax that its prices include, in hundredths of a percent.
  public var taxBasisPoints: Int64 = 0
  /// Its country as an ISO 3166-1 alpha-2 code.
  public var country = ""

  /// An owner that says nothing of itself.
  public init() {}

  /// Whether a text has the form of a country's code.
  static func isCountry(_ text: String) -> Bool {
    text.utf8.count == 2 && text.utf8.allSatisfy { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) }
  }
}
