import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Wire

/// The provider's statement of the GPU time that a lease has delivered. It is a running total, so a reading that is lost
/// or comes twice changes nothing.
public struct Reading: CosignedStatement {
  /// The purpose of both parties' signatures.
  public static let domain = SigningDomain.reading
  /// The renter signs after the provider.
  public static let roles: [Party] = [.provider, .renter]

  public let trade: TradeID
  /// Counts the readings of the lease, from 1.
  public var number: Int64
  /// Up to when it counts.
  public var time: Timestamp
  /// GPUs times the seconds for which they are charged.
  public var gpuSeconds: Int64
  /// The pause that is announced or has begun.
  public var pause: Pause?
  /// What the drivers have measured. No money depends on it.
  public var evidence: Evidence?

  /// A reading of a lease that is not paused.
  public init(trade: TradeID, number: Int64, time: Timestamp, gpuSeconds: Int64) {
    self.trade = trade
    self.number = number
    self.time = time
    self.gpuSeconds = gpuSeconds
  }

  /// Whether the machine stands still from this reading on.
  public var isPaused: Bool { pause?.hasBegun == true }

  /// The reading as a message.
  public var wire: WireReading {
    var wire = WireReading()
    wire.trade = .init(trade.bytes)
    wire.number = UInt64(number)
    wire.timeMs = time.wire
    wire.gpuSeconds = UInt64(gpuSeconds)
    if let pause { wire.pause = pause.wire }
    if let evidence { wire.evidence = evidence.wire }
    return wire
  }

  public init(wire: WireReading) throws(DocumentError) {
    trade = try Field.identifier(wire.trade, "trade")
    number = try Field.number(wire.number, "number", 1...1 << 32)
    time = try Field.time(wire.timeMs)
    gpuSeconds = try Field.number(wire.gpuSeconds, "gpu_seconds", 0...GPUTime.maximum.gpuSeconds)
    if wire.hasPause { pause = try Pause(wire: wire.pause) }
    if wire.hasEvidence { evidence = try Evidence(wire: wire.evidence) }
  }

  /// Of two claims the later one counts, so that a provider can take back a mistake; of two agreed readings the higher.
  public func rank(signers: Set<Party>) -> [UInt64] {
    signers.contains(.renter) ? [1, UInt64(gpuSeconds), UInt64(number)] : [0, UInt64(number)]
  }
}

/// A reading that the provider has signed, which is a claim, or both parties.
public typealias SignedReading = Cosigned<Reading>

extension Cosigned<Reading> {
  /// What it says.
  public var reading: Reading { statement }

  /// Checks that this is no more than was sold, and the signatures.
  func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(reading.trade)
    _ = try Field.number(reading.time.wire, "time_ms", Int64(sale.terms.start)...Int64(sale.terms.end))
    // The two nodes can briefly disagree on which hours are withheld. That is a reason not to sign, and no forgery.
    let elapsed = sale.hours.part(to: reading.time).gpuSeconds
    _ = try Field.number(reading.gpuSeconds, "gpu_seconds", 0...elapsed)
    try verifySignatures(network: network, node: sale.node)
  }
}

/// A provider's notice that it pauses a lease.
public struct Pause: Hashable, Sendable {
  /// Why a lease is paused.
  public enum Reason: UInt8, Sendable, CaseIterable {
    /// The renter does not sign the readings.
    case unsigned = 1
    /// The renter owes as much as it may.
    case credit = 2
  }

  /// Why.
  public var reason: Reason
  /// Whether the machine stands still.
  public var hasBegun: Bool
  /// When the pause begins at the earliest; once it has begun, when the lease is ended.
  public var deadline: Timestamp

  fileprivate var wire: WirePause {
    var wire = WirePause()
    wire.reason = UInt32(reason.rawValue)
    wire.hasBegun_p = hasBegun
    wire.deadlineMs = deadline.wire
    return wire
  }
}

extension Pause {
  fileprivate init(wire: WirePause) throws(DocumentError) {
    reason = try Field.choice(wire.reason, "reason")
    hasBegun = wire.hasBegun_p
    deadline = try Field.time(wire.deadlineMs, "deadline_ms")
  }
}

/// What the drivers have measured of a lease's GPUs. A figure that they do not report is 0.
public struct Evidence: Hashable, Sendable {
  private static let largest: Int64 = 1 << 48
  private static let longestSource = 32

  /// Who has measured it, such as `nvml`.
  public let source: String
  /// The energy of all GPUs so far.
  public let joules: Int64
  /// Their mean load so far, 0 to 100.
  public let loadPercent: Int64
  /// The most memory that was in use on one of them.
  public let memoryMiB: Int64

  /// Evidence with the figures brought into their ranges.
  public init(source: String, joules: Int64, loadPercent: Int64, memoryMiB: Int64) {
    self.source = Field.ascii(source, maximumBytes: Self.longestSource)
    self.joules = max(0, min(joules, Self.largest))
    self.loadPercent = max(0, min(loadPercent, 100))
    self.memoryMiB = max(0, min(memoryMiB, Self.largest))
  }

  fileprivate var wire: WireEvidence {
    var wire = WireEvidence()
    wire.source = source
    wire.joules = UInt64(joules)
    wire.loadPercent = UInt32(loadPercent)
    wire.memoryMib = UInt64(memoryMiB)
    return wire
  }

  fileprivate init(wire: WireEvidence) throws(DocumentError) {
    try Field.checkASCII(wire.source, "source", 0...Self.longestSource)
    source = wire.source
    joules = try Field.number(wire.joules, "joules", 0...Self.largest)
    loadPercent = try Field.number(wire.loadPercent, "load_percent", 0...100)
    memoryMiB = try Field.number(wire.memoryMib, "memory_mib", 0...Self.largest)
  }
}
