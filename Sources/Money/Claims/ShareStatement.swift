import Market
import NodeCrypto
import Records
import Settlement
import Wire

/// The provider's statement that it has reported all of a share's sales in a month. A late payment leads to a new revision.
public struct ShareStatement: Signable {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.shareStatement

  public let claim: ClaimID
  /// The beneficiary.
  public let party: NodeID
  /// The month in which the leases end.
  public let month: Month
  /// How many sales there were.
  public let salesCount: Int
  /// The beneficiary's proceeds from them, in micro-units.
  public let micros: Int64
  var revision: Int64 = 1
}

extension ShareStatement: WireCoded {
  /// The statement as a message.
  public var wire: WireShareStatement {
    var wire = WireShareStatement()
    wire.claim = .init(claim.bytes)
    wire.party = .init(party.bytes)
    wire.monthMs = month.times.lowerBound.wire
    wire.revision = UInt64(revision)
    wire.sales = UInt32(salesCount)
    wire.micros = UInt64(micros)
    return wire
  }

  /// Reads a statement.
  public init(wire: WireShareStatement) throws(DocumentError) {
    claim = try Field.identifier(wire.claim, "claim")
    party = try Field.identifier(wire.party, "party")
    month = Month(of: try Field.time(wire.monthMs, "month_ms"))
    revision = try Field.number(wire.revision, "revision", 1...1 << 53)
    salesCount = Int(wire.sales)
    micros = try Field.number(wire.micros, "micros", 0...1 << 53)
    guard self.wire == wire else {
      throw .field("month_ms", value: "\(wire.monthMs)", allowed: "the first moment of a month")
    }
  }
}
