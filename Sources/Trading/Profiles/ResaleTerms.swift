import Records
import Wire

/// How a provider resells the hours of its renters.
public struct ResaleTerms: Hashable, Sendable {
  /// The allowed fees, in hundredths of a percent.
  public static let fees: ClosedRange<Int64> = 0...5000

  /// What the provider keeps of the proceeds, in hundredths of a percent.
  public var feeBasisPoints: Int64 = 500
  /// Whether it records pledges, and passes on their loans and repayments.
  public var takesPledges: Bool = false

  /// The usual terms.
  public init() {}

  init(wire: WireResaleTerms) throws(DocumentError) {
    feeBasisPoints = try Field.number(wire.feeBasisPoints, "fee_basis_points", Self.fees)
    takesPledges = wire.takesPledges
  }

  var wire: WireResaleTerms {
    var wire = WireResaleTerms()
    wire.feeBasisPoints = UInt32(feeBasisPoints)
    wire.takesPledges = takesPledges
    return wire
  }
}
