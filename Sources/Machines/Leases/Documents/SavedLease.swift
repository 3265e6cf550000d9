import Market
import NodeCrypto
import ProviderTerms
import Records
import Wire

/// A lease as it is stored: the documents that both nodes hold, and this node's private notes.
public struct SavedLease: Hashable, Sendable {
  public let trade: TradeID
  /// The documents.
  public let record: LeaseRecord
  /// Nil in a lease that store version 9 or earlier wrote.
  public let notes: LeaseNotes?

  public init(trade: TradeID, record: LeaseRecord, notes: LeaseNotes?) {
    self.trade = trade
    self.record = record
    self.notes = notes
  }
}

extension SavedLease: WireCoded {
  /// A whole message, and the notes.
  public static let maximumBytes = LeaseMessage.maximumBytes + 1024

  /// The lease as a message.
  public var wire: WireLease {
    var wire = LeaseMessage(trade: trade, record: record).wire
    if let notes { wire.notes = notes.wire }
    return wire
  }

  /// Reads a stored lease.
  public init(wire: WireLease) throws(DocumentError) {
    var documents = wire
    documents.clearNotes()
    let message = try LeaseMessage(wire: documents)
    trade = message.trade
    record = message.record
    notes = wire.hasNotes ? try LeaseNotes(wire: wire.notes) : nil
  }
}

/// What a node has observed of a lease by itself, and has to remember across restarts. It is never sent.
public struct LeaseNotes: Hashable, Sendable {
  /// The memory of one GPU as the offer stated it at the sale. The offer can be amended or expire later.
  public var memoryMiB: UInt32 = 0
  /// What ending early costs, as the provider stated it at the sale; nil while a renter has not been told.
  public var earlyEnd: EarlyEndTerm?
  /// Whether the lease was sold under the rule that uncovered bookings lapse.
  public var mayLapse = false
  /// Of a renter: whether it was bought under the rule that a late renter pays for the wait.
  public var paysForLateness: Bool = false

  /// Until when holding the booking is free; nil if it was sold under the rule that a booking costs its whole price.
  public var freeUntil: Timestamp?
  /// When the first of the leases that it extends starts.
  var rentalStart: Timestamp?
  /// Since when the booking lacks cover, until its deadline. A renter notes that only when it ends the booking.
  var uncovered: Period?
  /// Of a provider: when it let the renter in before the window.
  var entered: Timestamp?
  /// Of a provider: its latest outage.
  var downtime: Period?
  /// Of a provider: the GPU time in all its outages, which is not held against the renter.
  var excusedGPUSeconds: Int64 = 0
  var lockouts = Lockouts()
  /// The early end, as this node saw it happen.
  var stop: EarlyStop?
  /// Of a provider: whether it has made the final reading.
  var isClosed = false
  /// Of a renter: the note of an end that was stored before it was signed.
  var pendingEnd: String?
  /// Of a renter: after how long without use its node ends the lease.
  var idleLimitMilliseconds: TimeSpan?
  /// When the other node first showed its record after a restore.
  public internal(set) var comparedAt: Timestamp?
  /// Whether a restore has lost the term of the sale, so that ``earlyEnd`` is the cheaper one.
  public var isEarlyEndAssumed: Bool = false
  /// When the machine started again without its files, as its provider says.
  var filesLostAt: Timestamp?

  /// Notes that say nothing.
  public init() {}
}

extension LeaseNotes: WireCoded {
  /// The notes as a message.
  public var wire: WireLeaseNotes {
    var wire = WireLeaseNotes()
    wire.memoryMib = memoryMiB
    wire.earlyEnd = UInt32(earlyEnd?.rawValue ?? 0)
    wire.mayLapse = mayLapse
    wire.paysForLateness = paysForLateness
    wire.freeUntilMs = freeUntil?.wire ?? 0
    wire.rentalStartMs = rentalStart?.wire ?? 0
    if let uncovered { wire.uncovered = uncovered.wire }
    wire.enteredMs = entered?.wire ?? 0
    if let downtime { wire.downtime = downtime.wire }
    wire.excusedGpuSeconds = UInt64(excusedGPUSeconds)
    lockouts.write(to: &wire)
    if let stop {
      wire.endSeenMs = stop.seen.wire
      wire.stoppedMs = stop.time.wire
      wire.endCause = UInt32(stop.cause.rawValue)
    }
    wire.isClosed = isClosed
    wire.filesLostMs = filesLostAt?.wire ?? 0
    wire.comparedMs = comparedAt?.wire ?? 0
    wire.isEarlyEndAssumed = isEarlyEndAssumed
    if let pendingEnd { wire.pendingEnd = pendingEnd }
    wire.idleLimitMs = UInt64(idleLimitMilliseconds ?? 0)
    return wire
  }

  /// Reads stored notes.
  public init(wire: WireLeaseNotes) throws(DocumentError) {
    memoryMiB = wire.memoryMib
    if wire.earlyEnd > 0 { earlyEnd = try Field.choice(wire.earlyEnd, "early_end") as EarlyEndTerm }
    mayLapse = wire.mayLapse
    paysForLateness = wire.paysForLateness
    freeUntil = try Field.optionalTime(wire.freeUntilMs, "free_until_ms")
    rentalStart = try Field.optionalTime(wire.rentalStartMs, "rental_start_ms")
    if wire.hasUncovered { uncovered = try Period(wire: wire.uncovered) }
    entered = try Field.optionalTime(wire.enteredMs, "entered_ms")
    if wire.hasDowntime { downtime = try Period(wire: wire.downtime) }
    excusedGPUSeconds = try Field.number(wire.excusedGpuSeconds, "excused_gpu_seconds", 0...GPUTime.maximum.gpuSeconds)
    lockouts = try Lockouts(notes: wire)
    if wire.endCause > 0 {
      stop = EarlyStop(
        seen: try Field.time(wire.endSeenMs, "end_seen_ms"), time: try Field.time(wire.stoppedMs, "stopped_ms"),
        cause: try Field.choice(wire.endCause, "end_cause"))
    }
    isClosed = wire.isClosed
    filesLostAt = try Field.optionalTime(wire.filesLostMs, "files_lost_ms")
    comparedAt = try Field.optionalTime(wire.comparedMs, "compared_ms")
    isEarlyEndAssumed = wire.isEarlyEndAssumed
    if wire.hasPendingEnd { pendingEnd = wire.pendingEnd }
    if wire.idleLimitMs > 0 { idleLimitMilliseconds = TimeSpan(clamping: wire.idleLimitMs) }
  }
}
