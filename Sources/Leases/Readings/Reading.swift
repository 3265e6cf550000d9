import Market
import NodeCrypto
import Settlement
import Wire

/// The provider's statement of the GPU time that a lease has delivered. It is a running total, so a reading that is lost
/// or comes twice changes nothing.
public struct Reading: Signable {
  /// The purpose of both parties' signatures.
  public static let domain = SigningDomain.reading

  /// The trade.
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

  /// The canonical encoding, which the parties sign.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, trade.bytes)
    out.append(2, UInt64(number))
    out.append(3, time.wire)
    out.append(4, UInt64(gpuSeconds))
    if let pause { out.append(5, message: pause.encoded()) }
    if let evidence { out.append(6, message: evidence.encoded()) }
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    trade = try identifier(reader.bytes(1), "trade")
    number = try Leases.number(reader.uint64(2), "number", 1...1 << 32)
    time = try Leases.time(reader.uint64(3))
    gpuSeconds = try Leases.number(reader.uint64(4), "gpu_seconds", 0...GPUTime.maximum.gpuSeconds)
    if let part = reader.message(5) { pause = try Pause(part) }
    if let part = reader.message(6) { evidence = try Evidence(part) }
    guard reader.isComplete else { throw .notCanonical("Reading", bytes) }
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

  fileprivate func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, UInt64(reason.rawValue))
    out.append(2, hasBegun ? 1 : 0)
    out.append(3, deadline.wire)
    return out.encoded
  }
}

extension Pause {
  fileprivate init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    reason = try choice(reader.uint64(1), "reason")
    hasBegun = reader.bool(2)
    deadline = try time(reader.uint64(3))
    guard reader.isComplete else { throw .notCanonical("Pause", bytes) }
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
    self.source = printable(source, maximumBytes: Self.longestSource)
    self.joules = max(0, min(joules, Self.largest))
    self.loadPercent = max(0, min(loadPercent, 100))
    self.memoryMiB = max(0, min(memoryMiB, Self.largest))
  }

  fileprivate func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, source.utf8)
    out.append(2, UInt64(joules))
    out.append(3, UInt64(loadPercent))
    out.append(4, UInt64(memoryMiB))
    return out.encoded
  }

  fileprivate init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    source = reader.string(1)
    joules = try number(reader.uint64(2), "joules", 0...Self.largest)
    loadPercent = try number(reader.uint64(3), "load_percent", 0...100)
    memoryMiB = try number(reader.uint64(4), "memory_mib", 0...Self.largest)
    guard reader.isComplete else { throw .notCanonical("Evidence", bytes) }
    try checkText(source, "source", 0...Self.longestSource)
  }
}
