import NodeCrypto
import Wire

/// What two peers say to each other about bulletins.
enum BulletinMessage: Hashable, Sendable {
  /// The sender holds these bulletins.
  case announcement([Bulletin.Name])
  /// Asks for bulletins that the receiver has announced.
  case request([Bulletin.Name])
  /// Those of the requested bulletins that the sender still holds.
  case answer([[UInt8]])
  /// The digest of the sender's board. A receiver with another digest replies with its sums.
  case digest(UInt64)
  /// The sender's sum for each bucket. The receiver announces its names in the buckets that differ.
  case sums([UInt64])
  /// Asks the receiver to announce its bulletins about a node.
  case search(NodeID)
  /// Asks for the names of all heartbeats.
  case heartbeatRequest
  /// Part of the answer to that, the most urgent first. A part that is not full is the last.
  case heartbeats([Bulletin.Name])

  /// Reads a message; nil if it is of no known kind or exceeds a limit.
  init?(wire: WireBulletins) {
    typealias Limits = GossipParameters.Bulletins
    switch wire.message {
    case .announcement(let names) where names.values.count <= Limits.namesPerMessage: self = .announcement(names.values)
    case .request(let names) where names.values.count <= Limits.bulletinsPerRequest: self = .request(names.values)
    case .answer(let answer) where answer.bulletins.count <= Limits.bulletinsPerRequest:
      self = .answer(answer.bulletins.map { Array($0) })
    case .digest(let digest): self = .digest(digest)
    case .sums(let sums) where sums.values.count == BulletinBoard.bucketCount: self = .sums(sums.values)
    case .search(let bytes):
      guard let node = NodeID(bytes: bytes) else { return nil }
      self = .search(node)
    case .heartbeatRequest: self = .heartbeatRequest
    case .heartbeats(let names) where names.values.count <= Limits.namesPerMessage: self = .heartbeats(names.values)
    default: return nil
    }
  }

  var wire: WireBulletins {
    var wire = WireBulletins()
    switch self {
    case .announcement(let names): wire.announcement.values = names
    case .request(let names): wire.request.values = names
    case .answer(let bulletins): wire.answer.bulletins = bulletins.map { .init($0) }
    case .digest(let digest): wire.digest = digest
    case .sums(let sums): wire.sums.values = sums
    case .search(let node): wire.search = .init(node.bytes)
    case .heartbeatRequest: wire.heartbeatRequest = true
    case .heartbeats(let names): wire.heartbeats.values = names
    }
    return wire
  }
}
