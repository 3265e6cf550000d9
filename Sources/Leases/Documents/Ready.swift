import Market
import NodeCrypto
import Settlement
import Wire

/// The provider's statement that from a moment on the leased machine can be used, with its GPUs.
public struct Ready: Signable {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.ready
  /// The longest encoding in bytes, so that the document fits in one message: enough for some 500 GPUs.
  public static let maximumBytes = 45_056

  /// The trade.
  public let trade: TradeID
  /// From when on the machine can be used.
  public let time: Timestamp
  /// The GPUs, by ascending ids.
  public let gpus: [LeasedGPU]

  /// A ready with the GPUs in any order.
  public init(trade: TradeID, time: Timestamp, gpus: [LeasedGPU]) {
    self.trade = trade
    self.time = time
    self.gpus = gpus.sorted { $0.precedes($1) }
  }

  /// The canonical encoding, which the provider signs.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, trade.bytes)
    out.append(2, time.wire)
    for gpu in gpus { out.append(3, message: gpu.encoded()) }
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    guard bytes.count <= Self.maximumBytes else { throw .tooLong(bytes.count, maximum: Self.maximumBytes) }
    var reader = CanonicalReader(bytes)
    let (trade, timeMs) = (reader.bytes(1), reader.uint64(2))
    var gpus: [LeasedGPU] = []
    while let gpu = reader.message(3) { gpus.append(try LeasedGPU(gpu)) }
    guard reader.isComplete else { throw .notCanonical("Ready", bytes) }
    self.trade = try identifier(trade, "trade")
    time = try Leases.time(timeMs)
    self.gpus = gpus
    try LeasedGPU.check(gpus)
  }

  /// Checks what the driver has said about the GPUs, before it is signed.
  func check() throws(DocumentError) {
    try LeasedGPU.check(gpus)
    let count = encoded().count
    guard count <= Self.maximumBytes else { throw .tooLong(count, maximum: Self.maximumBytes) }
  }
}

/// What the renter's node has found on the machine of a ready. With its signature the ready is countersigned.
public struct Check: Signable {
  /// The purpose of the parties' signatures.
  public static let domain = SigningDomain.check

  /// The BLAKE2b-256 of the encoded ready.
  public let ready: Digest
  /// When the renter's node looked.
  public let time: Timestamp
  /// How many GPUs it found.
  public let gpus: UInt32
  /// The memory in MiB of the GPU with the least.
  public let memoryMiB: UInt32
  /// How long the capacity check took by the renter's clock, in milliseconds; 0 when it was left out.
  public let milliseconds: UInt32

  /// A check that found `gpus` on the machine of `ready`.
  public init(of ready: Ready, time: Timestamp, found gpus: [LeasedGPU], milliseconds: UInt32 = 0) {
    self.milliseconds = milliseconds
    self.ready = Blake2b.hash(ready.encoded())
    self.time = time
    self.gpus = UInt32(clamping: gpus.count)
    memoryMiB = gpus.map(\.memoryMiB).min() ?? 0
  }

  /// The canonical encoding, which the renter signs.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, ready.bytes)
    out.append(2, time.wire)
    out.append(3, UInt64(gpus))
    out.append(4, UInt64(memoryMiB))
    out.append(5, UInt64(milliseconds))
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let (ready, timeMs) = (reader.bytes(1), reader.uint64(2))
    (gpus, memoryMiB, milliseconds) = (reader.uint32(3), reader.uint32(4), reader.uint32(5))
    guard reader.isComplete else { throw .notCanonical("Check", bytes) }
    self.ready = try identifier(ready, "ready")
    time = try Leases.time(timeMs)
  }
}
