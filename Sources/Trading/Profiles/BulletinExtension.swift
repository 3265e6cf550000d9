import Gossip
import Market
import NodeCrypto
import Records
import Settlement
import Wire

/// A bulletin of a kind that a later version defines. This version verifies it, keeps it and passes it on.
public struct BulletinExtension: Signable, WireCoded {
  /// The purpose of the author's signature.
  public static let domain = SigningDomain.bulletin

  /// When it was signed.
  public let time: Timestamp
  /// An author has one bulletin of each kind.
  public let kind: UInt32
  /// What it says.
  public let content: [UInt8]

  public init(time: Timestamp, kind: UInt32, content: [UInt8]) {
    self.time = time
    self.kind = kind
    self.content = content
  }

  /// The bulletin as a message.
  public var wire: WireBulletinExtension {
    var wire = WireBulletinExtension()
    wire.timeMs = time.wire
    wire.kind = kind
    wire.content = .init(content)
    return wire
  }

  /// Reads a message and checks its fields.
  public init(wire: WireBulletinExtension) throws(DocumentError) {
    self.init(time: try Field.time(wire.timeMs), kind: wire.kind, content: Array(wire.content))
  }
}

extension Signed<BulletinExtension> {
  /// The bulletin as it is gossiped and stored.
  public var bulletin: Bulletin {
    var envelope = WireBulletin()
    envelope.extension = wire
    let slot = Bulletin.Slot.unknown(kind: statement.kind)
    return Bulletin(subject: signer, slot: slot, time: statement.time, bytes: envelope.encoded())
  }
}
