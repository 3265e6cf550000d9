import Market
import NodeCrypto
import ProviderTerms
import Records
import Wire

/// A record of a lease as it is sent to the other party.
public struct LeaseMessage: Hashable, Sendable {
  public var trade: TradeID
  /// Whether the receiver has to answer.
  public var asks: Bool
  /// What the sender knows.
  public var record: LeaseRecord
  /// From the renter: when it could not get in.
  public var lockout: Period?
  /// From the provider: when the booking lapses unless it is covered.
  public var coverDeadline: Timestamp?
  /// From the provider: when the machine started again without its files. The renter repeats it.
  public var filesLostAt: Timestamp?

  /// A message about the lease of a trade.
  public init(trade: TradeID, asks: Bool = false, record: LeaseRecord) {
    self.trade = trade
    self.asks = asks
    self.record = record
  }
}

extension LeaseMessage: WireCoded {
  /// The generated message.
  public var wire: WireLease {
    var wire = WireLease()
    wire.trade = .init(trade.bytes)
    wire.asks = asks
    if let ready = record.ready { wire.ready = ready.wire }
    if let speed = record.speed { wire.speed = speed.wire }
    wire.ends = record.ends.map(\.wire)
    if let setup = record.setup { wire.setup = setup.wire }
    wire.readings = record.readings.map(\.wire)
    if let interruption = record.interruption { wire.interruption = interruption.wire }
    if let lockout { wire.lockout = lockout.wire }
    wire.coverDeadlineMs = coverDeadline?.wire ?? 0
    wire.filesLostMs = filesLostAt?.wire ?? 0
    return wire
  }

  /// Reads a message, and checks all that can be checked without the receipt. ``LeaseRecord/verify(_:network:known:)``
  /// checks the rest.
  public init(wire: WireLease) throws(DocumentError) {
    guard !wire.hasNotes else { throw .field("notes", value: "given", allowed: "none in a message") }
    trade = try Field.identifier(wire.trade, "trade")
    asks = wire.asks
    lockout = wire.hasLockout ? try Period(wire: wire.lockout) : nil
    coverDeadline = try Field.optionalTime(wire.coverDeadlineMs, "cover_deadline_ms")
    filesLostAt = try Field.optionalTime(wire.filesLostMs, "files_lost_ms")
    record = LeaseRecord()
    if wire.hasSetup { record.insert(try SignedSetup(wire: wire.setup)) }
    if wire.hasReady { record.insert(try SignedReady(wire: wire.ready)) }
    if wire.hasSpeed { record.insert(try Cosigned<SpeedResult>(wire: wire.speed)) }
    if wire.hasInterruption { record.insert(try SignedInterruption(wire: wire.interruption)) }
    for end in wire.ends { record.insert(try SignedEnd(wire: end)) }
    for reading in wire.readings { record.insert(try SignedReading(wire: reading)) }
    // A record has one encoding: no superseded documents, and a fixed order.
    guard record.readings.map(\.wire) == wire.readings else {
      throw .field(
        "readings", value: "\(wire.readings.count)", allowed: "one of the provider, then one that both have signed")
    }
    guard record.ends.map(\.wire) == wire.ends else {
      throw .field(
        "ends", value: "\(wire.ends.count)",
        allowed: "one that both have signed, or one of the provider, then one of the renter")
    }
  }
}
