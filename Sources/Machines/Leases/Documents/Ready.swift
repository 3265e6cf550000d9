import Market
import NodeCrypto
import ProviderTerms
import Records
import Wire

/// The provider's statement that from a moment on the leased machine can be used, with its GPUs.
public struct Ready: CosignedStatement {
  /// The purpose of the provider's signature.
  public static let domain = SigningDomain.ready
  /// Only the provider signs.
  public static let roles: [Party] = [.provider]
  /// The longest encoding in bytes, so that the document fits in one message: enough for some 500 GPUs.
  public static let maximumBytes = 45_056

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

  /// The ready as a message.
  public var wire: WireReady {
    var wire = WireReady()
    wire.trade = .init(trade.bytes)
    wire.timeMs = time.wire
    wire.gpus = gpus.map(\.wire)
    return wire
  }

  /// Reads a ready.
  public init(wire: WireReady) throws(DocumentError) {
    trade = try Field.identifier(wire.trade, "trade")
    time = try Field.time(wire.timeMs)
    gpus = wire.gpus.map(LeasedGPU.init(wire:))
    try LeasedGPU.check(gpus)
  }

  /// Of two readies, the later one counts.
  public func rank(signers: Set<Party>) -> [UInt64] { [time.wire] }

  /// Checks what the driver has said about the GPUs, before it is signed.
  func check() throws(DocumentError) {
    try LeasedGPU.check(gpus)
    let count = encoded().count
    guard count <= Self.maximumBytes else { throw .tooLong(count, maximum: Self.maximumBytes) }
  }
}

/// What the renter's node has found on the machine of a ready. With its signature the ready is countersigned.
public struct Check: CosignedStatement {
  /// The purpose of the parties' signatures.
  public static let domain = SigningDomain.check
  /// The provider signs after the renter.
  public static let roles: [Party] = [.renter, .provider]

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
  /// For how many milliseconds of the window the machine had waited because the renter's node was off.
  public let lateMilliseconds: UInt32

  /// A check that found `gpus` on the machine of `ready`.
  public init(
    of ready: Ready, time: Timestamp, found gpus: [LeasedGPU], milliseconds: UInt32 = 0, lateMilliseconds: UInt32 = 0
  ) {
    self.milliseconds = milliseconds
    self.lateMilliseconds = lateMilliseconds
    self.ready = Blake2b.hash(ready.encoded())
    self.time = time
    self.gpus = UInt32(clamping: gpus.count)
    memoryMiB = gpus.map(\.memoryMiB).min() ?? 0
  }

  /// The check as a message.
  public var wire: WireCheck {
    var wire = WireCheck()
    wire.ready = .init(ready.bytes)
    wire.timeMs = time.wire
    wire.gpus = gpus
    wire.memoryMib = memoryMiB
    wire.durationMs = milliseconds
    wire.lateMs = lateMilliseconds
    return wire
  }

  /// Reads a check.
  public init(wire: WireCheck) throws(DocumentError) {
    ready = try Field.identifier(wire.ready, "ready")
    time = try Field.time(wire.timeMs)
    gpus = wire.gpus
    memoryMiB = wire.memoryMib
    milliseconds = wire.durationMs
    lateMilliseconds = wire.lateMs
  }

  /// Checks have no order of their own; ``SignedReady`` orders them with their ready.
  public func rank(signers: Set<Party>) -> [UInt64] { [] }
}
