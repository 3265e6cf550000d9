import Gossip
import NodeCrypto
import Records
import Settlement
import Wire

/// What a bulletin says.
public enum BulletinContent: Hashable, Sendable {
  /// A node's profile.
  case profile(SignedProfile)
  /// The proof of a broken lease.
  case brokenLease(BrokenLease)
  /// A node's sign of life.
  case heartbeat(Signed<Heartbeat>)
  /// Something that only a later version reads.
  case unknown(Signed<BulletinExtension>)

  /// Reads a bulletin and checks its fields. Signatures are not verified.
  public init(decoding bytes: [UInt8]) throws(DocumentError) {
    guard bytes.count <= Bulletin.maximumBytes else { throw .tooLong(bytes.count, maximum: Bulletin.maximumBytes) }
    switch try WireBulletin(canonical: bytes).content {
    case .profile(let wire): self = .profile(try SignedProfile(wire: wire))
    case .brokenLease(let wire): self = .brokenLease(try BrokenLease(wire: wire))
    case .heartbeat(let wire): self = .heartbeat(try Signed(wire: wire))
    case .extension(let wire): self = .unknown(try Signed(wire: wire))
    case nil: throw .field("content", value: "missing", allowed: "a known kind of bulletin")
    }
  }

  /// The content as it is gossiped and stored.
  public var bulletin: Bulletin {
    switch self {
    case .profile(let profile): profile.bulletin
    case .brokenLease(let proof): proof.bulletin
    case .heartbeat(let heartbeat): heartbeat.bulletin
    case .unknown(let signed): signed.bulletin
    }
  }

  /// Verifies the signatures.
  public func verify(network: NetworkID) throws(DocumentError) {
    switch self {
    case .profile(let profile): try profile.verifySignature(network: network)
    case .brokenLease(let proof): try proof.verify(network: network)
    case .heartbeat(let heartbeat): try heartbeat.verifySignature(network: network)
    case .unknown(let signed): try signed.verifySignature(network: network)
    }
  }
}

extension Bulletin {
  /// Reads and verifies a bulletin that a peer has sent.
  public static func verifying(_ bytes: [UInt8], network: NetworkID) -> Result<Bulletin, BulletinFault> {
    do {
      let content = try BulletinContent(decoding: bytes)
      try content.verify(network: network)
      return .success(content.bulletin)
    } catch {
      return .failure(BulletinFault(of: bytes, reason: error.description))
    }
  }
}
