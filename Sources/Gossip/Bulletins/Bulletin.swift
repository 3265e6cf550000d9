import Market
import NodeCrypto

/// A signed record about a node that is replicated outside of the feeds. The gossip does not read its bytes.
public struct Bulletin: Hashable, Sendable {
  /// The first eight bytes of a bulletin's hash, by which peers announce and request it.
  public typealias Name = UInt64

  /// The place that a bulletin takes among those about its subject. A place holds one bulletin.
  public enum Slot: Hashable, Sendable {
    /// The subject's profile.
    case profile
    /// The proof that the subject broke the lease of this trade.
    case brokenLease(TradeID)
    /// The subject's latest sign of life. It is neither stored nor part of the sums that peers compare.
    case heartbeat
    /// What the subject says in a kind of bulletin that only a later version reads.
    case unknown(kind: UInt32)

    /// Whether it holds the proof of a broken lease. Only such a bulletin is kept for good.
    public var isBrokenLease: Bool { if case .brokenLease = self { true } else { false } }

    var isUnknown: Bool { if case .unknown = self { true } else { false } }
  }

  /// The longest encoding in bytes.
  public static let maximumBytes = 2560

  /// The node that it is about.
  public let subject: NodeID
  /// Its place.
  public let slot: Slot
  /// Of two bulletins for one place, the later one counts.
  public let time: Timestamp
  /// The encoding, as it was signed and as it is passed on.
  public let bytes: [UInt8]
  public let name: Name
  /// Whether it is a heartbeat with which its author leaves.
  public var isGoodbye: Bool = false

  /// A bulletin with the facts that were read from its bytes.
  public init(subject: NodeID, slot: Slot, time: Timestamp, bytes: [UInt8]) {
    self.subject = subject
    self.slot = slot
    self.time = time
    self.bytes = bytes
    name = Self.name(of: bytes)
  }

  /// The name of the bulletin with this encoding.
  public static func name(of bytes: [UInt8]) -> Name {
    let digest: Digest = Blake2b.hash(bytes)
    return digest.bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }

  /// Whether this one replaces another. The name breaks ties, so that all nodes keep the same one.
  func supersedes(_ other: Bulletin) -> Bool { (time, name) > (other.time, other.name) }
}

/// The optional parts of the protocol that a node speaks. Their messages go only to peers that announce them.
public struct PeerFeatures: OptionSet, Hashable, Sendable {
  /// The bits in the hello.
  public let rawValue: UInt32

  /// Features from their bits.
  public init(rawValue: UInt32) { self.rawValue = rawValue }

  /// Profiles and proofs of broken leases.
  public static let bulletins = PeerFeatures(rawValue: 1)
  /// Relays and reachability checks.
  public static let relay = PeerFeatures(rawValue: 2)
  /// Short feeds, an archive of ended ones, and receipts on request.
  public static let history = PeerFeatures(rawValue: 4)
  /// Interruptible orders, and the receipts of their trades.
  public static let interruptible = PeerFeatures(rawValue: 8)
  /// Roll calls, and relayed calls over connections in either direction.
  public static let rollCall = PeerFeatures(rawValue: 16)
}

extension GossipParameters {
  /// The limits on bulletins.
  public enum Bulletins {
    /// A profile or an unknown bulletin that its author has not renewed for this long is dropped, in milliseconds.
    public static let profileLifetimeMilliseconds: TimeSpan = 30 * 86_400_000
    /// The proofs of broken leases that are kept for one provider.
    public static let maximumBrokenLeases = 64
    /// The bulletins of unknown kinds that are kept of one author.
    static let maximumUnknownKinds = 8
    /// The heartbeats of one author that are taken at once. Beyond that, it is one a tick.
    static let heartbeatBurst: Int64 = 16
    /// How often one author's profile is replaced. It is more than authors allow themselves, since delays bunch updates.
    static let profileRate = TokenRate(perThousandSeconds: 2, burst: 16)
    /// The bytes of all bulletins that are kept.
    static let maximumBoardBytes = 64 << 20
    /// Verified bulletins that wait for the first entry of their subject's feed.
    static let maximumParked = 4096
    /// The bulletins that one peer may request, and as many that are requested from it.
    static let peerRate = TokenRate(perThousandSeconds: 256_000, burst: 16_384)
    /// The names in one announcement.
    static let namesPerMessage = 4096
    /// The bulletins in one request. That many always fit into one answer.
    static let bulletinsPerRequest = 24
    /// The names that one peer has announced and that have not been requested yet.
    static let maximumWanted = 16_384
    /// The further peers that are remembered as holders of a requested bulletin.
    static let maximumHolders = 16
    /// How long new names are collected before they are announced, in milliseconds.
    static let announceMilliseconds: TimeSpan = 100
    /// How long an answer may take before other holders are asked, in milliseconds.
    static let answerMilliseconds: TimeSpan = 5000
    /// How often the bulletins are compared with those of each neighbour, in milliseconds.
    public static let compareMilliseconds: TimeSpan = 60_000
    /// How long a node keeps looking for a profile that its owner has asked for, in milliseconds.
    static let searchMilliseconds: TimeSpan = 30_000
    /// How long comparisons with a peer pause for each bulletin about a node whose feed is not held, in milliseconds.
    static let pauseMillisecondsPerUnwanted: TimeSpan = 1000
    /// The profiles that are looked for at a time.
    static let maximumSearches = 16
  }
}
