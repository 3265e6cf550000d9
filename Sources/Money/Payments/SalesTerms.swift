import Market
import ProviderTerms
import Records
import Wire

/// How a provider sells to one node. A renter is shown these terms before it buys.
public struct SalesTerms: Hashable, Sendable {
  /// What the node may buy.
  public enum Admission: UInt8, CaseIterable, Sendable {
    /// Anything, paying as it goes beyond its credit.
    case onCredit = 1
    /// Only what its credit and its advance payments cover in full.
    case coveredOnly
    /// Nothing.
    case refused
  }

  /// What the node may buy.
  public let admission: Admission
  /// What ending a lease early costs.
  public let earlyEnd: EarlyEndTerm
  /// How long an uncovered booking is held, in milliseconds.
  public let coverWithinMilliseconds: TimeSpan
  /// Whether the provider has, or has had, a worker. Without one its trades have no readings, so none can be missing.
  public let isMetered: Bool

  package init(admission: Admission, earlyEnd: EarlyEndTerm, coverWithinMilliseconds: TimeSpan, isMetered: Bool) {
    self.admission = admission
    self.earlyEnd = earlyEnd
    self.coverWithinMilliseconds = coverWithinMilliseconds
    self.isMetered = isMetered
  }
}

extension SalesTerms: WireCoded {
  /// The terms as a message.
  public var wire: WireSalesTerms {
    var wire = WireSalesTerms()
    wire.admission = UInt32(admission.rawValue)
    wire.earlyEnd = UInt32(earlyEnd.rawValue)
    wire.coverWithinMs = UInt64(coverWithinMilliseconds)
    wire.isMetered = isMetered
    return wire
  }

  /// Reads terms.
  public init(wire: WireSalesTerms) throws(DocumentError) {
    admission = try Field.choice(wire.admission, "admission")
    earlyEnd = try Field.choice(wire.earlyEnd, "early_end")
    coverWithinMilliseconds = try Field.span(wire.coverWithinMs, "cover_within_ms", Conditions.spans)
    isMetered = wire.isMetered
  }
}
