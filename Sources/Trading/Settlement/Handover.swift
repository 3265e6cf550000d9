import NodeCrypto
import Wire

/// The statement with which a new key takes over from an old one. It names the one entry of the old key's feed in which
/// it counts, so that the signature cannot be used anywhere else.
public struct Handover: Signable {
  /// The purpose of the new key's signature.
  public static let domain = SigningDomain.handover

  /// The old key.
  public var author: NodeID
  /// The sequence of the entry that carries it, the last of the old key's feed.
  public var sequence: UInt64
  /// The `previous` of the entry that carries it.
  public var previous: EntryID

  /// A handover in one entry of the old key's feed.
  public init(author: NodeID, sequence: UInt64, previous: EntryID) {
    self.author = author
    self.sequence = sequence
    self.previous = previous
  }

  /// The canonical encoding, which is what the new key signs.
  public func encoded() -> [UInt8] {
    var out = WireHandover()
    out.author = .init(author.bytes)
    out.sequence = sequence
    out.previous = .init(previous.bytes)
    return out.encoded()
  }
}

extension Signed<Handover> {
  /// Whether the new key's signature is good.
  public func isValid(network: NetworkID) -> Bool {
    signature.isValid(over: bytes, by: signer, domain: .handover, network)
  }
}
