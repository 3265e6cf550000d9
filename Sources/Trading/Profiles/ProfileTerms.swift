import Market
import ProviderTerms
import Records
import Wire

/// How a provider sells to a node that it does not know. Its conditions for one renter may differ.
public struct ProfileTerms: Hashable, Sendable {
  /// A way to pay. The order of the cases gives the bits on the wire.
  public enum PaymentKind: String, CaseIterable, Sendable {
    case bitcoin, lightning, token, bank, other
  }

  /// A way in which the provider's leases differ from containers on one machine. The order of the cases gives the bits
  /// on the wire.
  public enum Trait: CaseIterable, Sendable {
    /// A pause ends the container's processes, and only `/workspace` is kept.
    case pauseRestarts
    /// A renter's leases can form a group whose machines reach each other.
    case connectsLeases
    /// It reports what a container's programs do, and ends an idle lease whose renter is away.
    case reportsActivity
    /// It gives the disk of an ended lease to the same workspace's next one.
    case keepsDisks
  }

  /// The bit after those of ``PaymentKind``. Signed profiles have it there.
  private static let lightningBit: UInt32 = 1 << 5
  /// The allowed credit in micro-units: what every JSON reader takes exactly.
  public static let credits: ClosedRange<Int64> = 0...(1 << 53)
  /// The longest time for which files are promised to be kept, in milliseconds. A node forgets a lease after a week.
  public static let longestKeepMilliseconds: TimeSpan = 6 * 86_400_000

  /// Whether credit and advance payments must cover the whole lease.
  public var requiresCover: Bool
  /// How much a stranger may owe, in micro-units.
  public var creditMicros: Int64
  /// What ending a lease early costs; nil for a term that this version does not know.
  public var earlyEnd: EarlyEndTerm?
  /// The ways in which the provider takes money.
  public var paymentKinds: Set<PaymentKind>
  /// The deposits that it takes as cover; nil if it takes none.
  public var deposits: ChannelTerms?
  /// Whether it issues Lightning invoices to renters that ask for them.
  public var takesLightning = false
  /// How it resells its renters' hours; nil if it does not.
  public var resale: ResaleTerms?
  /// How its leases differ from containers on one machine.
  public var traits: Set<Trait> = []
  /// For how long it keeps the files of an unattended lease after its end; nil if it runs no lease unattended.
  public var unattendedKeepMilliseconds: TimeSpan?

  /// Terms. The credit is clamped to ``credits``.
  public init(requiresCover: Bool, creditMicros: Int64, earlyEnd: EarlyEndTerm?, paymentKinds: Set<PaymentKind>) {
    self.requiresCover = requiresCover
    self.creditMicros = min(max(creditMicros, Self.credits.lowerBound), Self.credits.upperBound)
    self.earlyEnd = earlyEnd
    self.paymentKinds = paymentKinds
  }

  init(wire: WireProfileTerms) throws(DocumentError) {
    requiresCover = wire.requiresCover
    creditMicros = try Field.number(wire.creditMicros, "credit_micros", Self.credits)
    earlyEnd = UInt8(exactly: wire.earlyEnd).flatMap(EarlyEndTerm.init)
    paymentKinds = Set(bits: wire.paymentKinds)
    takesLightning = wire.paymentKinds & Self.lightningBit != 0
    traits = Set(bits: wire.traits)
    if wire.unattendedKeepMs > 0 {
      unattendedKeepMilliseconds = min(TimeSpan(clamping: wire.unattendedKeepMs), Self.longestKeepMilliseconds)
    }
    deposits = wire.hasDeposits ? try ChannelTerms(wire: wire.deposits) : nil
    resale = wire.hasResale ? try ResaleTerms(wire: wire.resale) : nil
  }

  var wire: WireProfileTerms {
    var wire = WireProfileTerms()
    wire.requiresCover = requiresCover
    wire.creditMicros = UInt64(clamping: creditMicros)
    wire.earlyEnd = UInt32(earlyEnd?.rawValue ?? 0)
    wire.paymentKinds = paymentKinds.bits | (takesLightning ? Self.lightningBit : 0)
    wire.traits = traits.bits
    wire.unattendedKeepMs = UInt64(clamping: unattendedKeepMilliseconds ?? 0)
    if let deposits { wire.deposits = deposits.wire }
    if let resale { wire.resale = resale.wire }
    return wire
  }
}
