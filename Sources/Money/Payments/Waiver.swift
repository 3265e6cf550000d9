import Market
import NodeCrypto
import Records
import Settlement
import Wire

/// A provider's statement that it gives up what it has claimed for a lease beyond the agreed reading.
public struct Waiver: Signable {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.waiver

  /// The lease.
  public let trade: TradeID
  /// The renter's key at the time of the waiver.
  public let renter: NodeID
  /// All that is waived of the lease, in micro-units. A higher waiver replaces a lower one.
  public let micros: Int64
  /// When it was signed.
  public let time: Timestamp

  package init(trade: TradeID, renter: NodeID, micros: Int64, time: Timestamp) {
    self.trade = trade
    self.renter = renter
    self.micros = micros
    self.time = time
  }
}

extension Waiver: WireCoded {
  /// The waiver as a message.
  public var wire: WireWaiver {
    var wire = WireWaiver()
    wire.trade = .init(trade.bytes)
    wire.renter = .init(renter.bytes)
    wire.micros = UInt64(micros)
    wire.timeMs = time.wire
    return wire
  }

  /// Reads a waiver.
  public init(wire: WireWaiver) throws(DocumentError) {
    trade = try Field.identifier(wire.trade, "trade")
    renter = try Field.identifier(wire.renter, "renter")
    micros = try Field.number(wire.micros, "micros", Payment.amounts)
    time = try Field.time(wire.timeMs)
  }
}
