import Market
import Wire

/// A made-up later version of the program. Each of its additions would mislead a node that merely skipped it.
///
/// | it writes | as | a node that ignored it would |
/// |---|---|---|
/// | every order of ``gpuClass`` | with a required field | trade on terms that it does not know |
/// | every amend, and half of the cancels | a required operation | call its checkpoints false, or see it sell too much |
/// | other orders, and checkpoints | with an optional field | be right |
public struct LaterVersion: Dialect {
  /// The class whose orders only this version understands.
  public static let gpuClass = GPUClassIndex(1)

  private static let requiredTerm = ExtensionField(number: 22, value: [])
  private static let optionalNote = ExtensionField(number: 21, value: Array("from the future".utf8))
  /// Holds an operation of the earlier version.
  private static let wrapperNumber: UInt32 = 22

  /// The same market as a node of this version knows it.
  public static func reading(_ genesis: Genesis) -> Genesis {
    var later = genesis
    later.dialect = LaterVersion()
    return later
  }

  package func writing(_ bytes: [UInt8]) -> [UInt8] {
    guard var operation = try? WireOperation.decodeCanonical(bytes) else { return bytes }
    switch operation.kind {
    case .offer(let offer): operation.offer = Self.extended(offer)
    case .bid(let bid): operation.bid = Self.extended(bid)
    case .amend: return Self.wrapped(bytes)
    case .cancel(let cancel) where cancel.order.first?.isMultiple(of: 2) == true: return Self.wrapped(bytes)
    case .checkpoint(let checkpoint):
      operation.checkpoint.orders = checkpoint.orders.map(Self.extended)
      operation.checkpoint.append(Self.optionalNote)
    default: break
    }
    return operation.encoded()
  }

  package func reading(_ bytes: [UInt8]) -> [UInt8] {
    guard let operation = try? WireOperation.decodeExtensible(bytes) else { return bytes }
    guard operation.kind == nil else { return operation.withoutExtensions.encoded() }
    return operation.extensionFields?.first { $0.number == Self.wrapperNumber }?.value ?? bytes
  }

  package func needsCheckpoint(after payload: [UInt8]) -> Bool {
    (try? WirePayload.decode(payload))?.operations.contains { $0.kind == nil } == true
  }

  private static func wrapped(_ operation: [UInt8]) -> [UInt8] {
    ExtensionField(number: wrapperNumber, value: operation).encoded()
  }

  private static func extended(_ order: WireCheckpointOrder) -> WireCheckpointOrder {
    var restated = order
    if case .offer(let offer) = order.terms { restated.offer = extended(offer) }
    if case .bid(let bid) = order.terms { restated.bid = extended(bid) }
    return restated
  }

  private static func extended(_ offer: WireOffer) -> WireOffer {
    var later = offer
    later.append(field(forClasses: [offer.gpuClass]))
    return later
  }

  private static func extended(_ bid: WireBid) -> WireBid {
    var later = bid
    later.append(field(forClasses: bid.gpuClasses))
    return later
  }

  private static func field(forClasses classes: [UInt32]) -> ExtensionField {
    classes.contains(UInt32(gpuClass.position)) ? requiredTerm : optionalNote
  }
}

extension VirtualNode {
  /// Whether it runs the ``LaterVersion``.
  public var isLater: Bool { coreGenesis.dialect != nil }

  /// Installs the ``LaterVersion``.
  ///
  /// - Precondition: the node is down.
  public func upgrade() {
    precondition(!isListening, "a running node is upgraded")
    coreGenesis = LaterVersion.reading(coreGenesis)
  }
}
