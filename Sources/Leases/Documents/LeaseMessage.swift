import NodeCrypto
import Wire

/// A record of a lease as it goes over the wire, and as it is kept on disk.
public struct LeaseMessage: Hashable, Sendable {
  /// The longest encoding in bytes.
  public static let maximumBytes = 65_000

  /// The trade.
  public var trade: TradeID
  /// Whether the sender does not know that the receiver holds the same record, so that the receiver has to answer.
  public var asks: Bool
  /// What the sender knows.
  public var record: LeaseRecord

  /// A message about the lease of a trade.
  public init(trade: TradeID, asks: Bool = false, record: LeaseRecord) {
    self.trade = trade
    self.asks = asks
    self.record = record
  }

  /// The canonical encoding.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, trade.bytes)
    out.append(2, asks ? 1 : 0)
    if let ready = record.ready { out.append(3, message: ready.encoded()) }
    for end in record.ends { out.append(4, message: end.encoded()) }
    if let setup = record.setup { out.append(5, message: setup.encoded()) }
    for reading in record.readings { out.append(6, message: reading.encoded()) }
    return out.encoded
  }

  /// Reads a message, and checks all that can be checked without the receipt. ``LeaseRecord/verify(_:network:known:)``
  /// checks the rest.
  public init(decoding bytes: [UInt8]) throws(DocumentError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(bytes.count, maximum: Self.maximumBytes) }
    self = try bytes.withBytes { (memory) throws(DocumentError) in try LeaseMessage(memory) }
  }

  private init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let trade = reader.bytes(1)
    asks = reader.bool(2)
    let ready = reader.message(3)
    var ends: [UnsafeRawBufferPointer] = []
    while let end = reader.message(4) { ends.append(end) }
    let setup = reader.message(5)
    var readings: [SignedReading] = []
    while let reading = reader.message(6) { readings.append(try SignedReading(reading)) }
    guard reader.isComplete else { throw .notCanonical("Lease", bytes) }
    self.trade = try identifier(trade, "trade")
    record = LeaseRecord()
    if let setup { record.insert(try SignedSetup(setup)) }
    if let ready { record.insert(try SignedReady(ready)) }
    for end in ends { record.insert(try SignedEnd(end)) }
    for reading in readings { record.insert(reading) }
    guard record.readings == readings else {
      throw .field(
        "readings", value: "\(readings.count)", allowed: "one of the provider, then one that both have signed")
    }
    // A record has nothing that does not count, and one order.
    guard encoded().elementsEqual(bytes) else {
      throw .field(
        "ends", value: "\(ends.count)",
        allowed: "one that both have signed, or one of the provider, then one of the renter")
    }
  }
}
