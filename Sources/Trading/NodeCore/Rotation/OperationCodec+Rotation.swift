import Gossip
import NodeCrypto
import Settlement
import Wire

/// Reads and writes the operation that hands a feed over to another key.
extension OperationCodec {
  /// The name of an operation that must be alone in its entry; nil for others.
  static func solitary(_ wire: WireOperation) -> String? {
    switch wire.kind {
    case .checkpoint?: "a part of a checkpoint"
    case .rotate?: "a rotate"
    default: nil
    }
  }

  func read(_ wire: WireRotate, index: Int, of entry: SignedEntry) throws(OperationError) -> Operation {
    let successor: NodeID = try identifier(wire.successor, "successor", index)
    guard successor != entry.author else {
      throw .field(index: index, name: "successor", value: successor.hex, allowed: "another key than the author's")
    }
    let signature = try signature(wire.signature, "signature", index)
    let handover = Handover(author: entry.author, sequence: entry.sequence, previous: entry.previous)
    return .rotate(Signed(handover, signer: successor, bytes: handover.encoded(), signature: signature))
  }

  func wire(_ signed: Signed<Handover>) -> WireRotate {
    var out = WireRotate()
    out.successor = .init(signed.signer.bytes)
    out.signature = .init(signed.signature.bytes)
    return out
  }
}
