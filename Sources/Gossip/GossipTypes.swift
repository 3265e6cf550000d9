import Market
import NodeCrypto
import Wire

/// In which order a slow connection is served: most urgent first. What a peer can find out by a comparison of heads may be
/// shed on the way to one that reads too slowly; a ``GossipCore/drained(_:now:into:)`` follows.
public enum SendPriority: UInt8, CaseIterable, Comparable, Sendable {
  /// Entries for the counterparty of a trade, and what keeps a connection alive.
  case urgent = 0
  /// New entries. May be shed.
  case entry = 1
  /// Answers to what a peer asked, and whatever else it would not find out later.
  case answer = 2
  /// Names of entries. May be shed.
  case announcement = 3
  /// History for a peer that catches up.
  case bulk = 4

  /// The more urgent is the smaller.
  public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// Why this node ends a connection.
public enum DisconnectCause: Sendable, Equatable, CustomStringConvertible {
  /// The peer sent what no honest node sends.
  case misbehaved(String)
  /// Another connection to the same node stays.
  case duplicate
  /// The peer misbehaved shortly before.
  case banned
  /// The node has as many peers as it takes.
  case full(maximum: Int)
  /// The peer did not answer for too long.
  case silent(milliseconds: TimeSpan)
  /// The peer announced what it did not deliver, too often.
  case unreliable
  /// The peer neither sends nor announces entries while others do.
  case idle
  /// This node refused the peer a link, or the peer refused it one.
  case refused
  /// A peer in greater need replaced it.
  case evicted
  /// A nearer or newer link replaced it.
  case replaced
  /// The node has more links than it needs.
  case surplus
  /// The peer's round trip was measured, and nothing else was wanted.
  case probed
  /// The connection did not become a link in time.
  case unlinked
  /// The peer gave the link up.
  case givenUp
  /// Another node runs with this node's key.
  case copied
  /// This node rests, or ends a call in order to wake.
  case resting
  /// One of the two nodes is too old for the other.
  case versionConflict

  /// The cause in words.
  public var description: String {
    switch self {
    case .misbehaved(let what): "misbehaved: \(what)"
    case .duplicate: "another connection to the same node stays"
    case .banned: "misbehaved shortly before"
    case .full(let maximum): "more peers than \(maximum)"
    case .silent(let span): "silent for \(DurationText.format(span))"
    case .unreliable: "announces what it does not deliver"
    case .idle: "passes nothing on"
    case .refused: "no place for another link"
    case .evicted: "a peer in greater need took the place"
    case .replaced: "a nearer or newer link took the place"
    case .surplus: "more links than needed"
    case .probed: "the round trip was measured"
    case .unlinked: "no link in time"
    case .givenUp: "the peer gave the link up"
    case .copied: "another node runs with this node's key"
    case .resting: "this node rests"
    case .versionConflict: "one of the two nodes has to be upgraded"
    }
  }
}

/// What a node tells its peers about itself every few seconds, so that everybody sees whether the books agree.
public struct Summary: Hashable, Sendable {
  /// The digest of the order book.
  public var bookDigest: Digest
  /// The book's time.
  public var bookTime: Timestamp
  /// Feeds held.
  public var feeds: UInt64
  /// Entries of the feeds held, pruned ones too.
  public var entries: UInt64
  /// Open orders.
  public var orders: UInt64

  public init(bookDigest: Digest, bookTime: Timestamp, feeds: UInt64, entries: UInt64, orders: UInt64) {
    self.bookDigest = bookDigest
    self.bookTime = bookTime
    self.feeds = feeds
    self.entries = entries
    self.orders = orders
  }

  init?(wire: WireSummary) {
    guard let digest = Digest(bytes: wire.bookDigest), let time = Timestamp(wire: wire.bookTimeMs) else { return nil }
    self.init(
      bookDigest: digest, bookTime: time, feeds: wire.feeds, entries: wire.entries, orders: wire.orders)
  }

  var wire: WireSummary {
    var out = WireSummary()
    out.bookDigest = .init(bookDigest.bytes)
    out.bookTimeMs = bookTime.wire
    out.feeds = feeds
    out.entries = entries
    out.orders = orders
    return out
  }
}

/// A connected peer, as seen from here.
public struct Peer: Sendable {
  /// The peer's id.
  public let node: NodeID
  /// The connection that carries the peer.
  public let connection: ConnectionID
  /// The address at the other end.
  public let address: PeerAddress
  /// Who opened it.
  public let direction: Direction
  /// The relay through which it runs; nil if it is direct. With a relay, ``address`` is the relay's.
  public let relay: NodeID?
  /// When it was opened.
  public let connectedAt: Timestamp
  /// The name of the peer's software, as told in its hello; empty before that.
  public internal(set) var agent = ""
  /// Where the peer can be dialled; nil before its hello or when it cannot be.
  public internal(set) var listens: PeerAddress?
  /// How the peer delivers what it sells, as told in its hello.
  public internal(set) var delivery = Delivery.unknown
  /// The optional parts of the protocol that the peer speaks, as told in its hello.
  public internal(set) var features: PeerFeatures = []
  /// The peer's latest summary.
  public internal(set) var summary: Summary?
  /// The kind of link; nil while the connection is not a link.
  public internal(set) var link: LinkKind?
  /// The last measured round trip in milliseconds.
  public internal(set) var roundTripMilliseconds: TimeSpan?
  /// How many pings it has answered.
  public internal(set) var pongCount = 0

  /// Whether its hello has come.
  public internal(set) var hasGreeted = false

  /// Since when it has had no ``Doubt``, as far as this connection shows.
  var sureSince: Timestamp?
  var lastHeard: Timestamp
  /// When it is pinged next, however much it sends.
  var nextPing: Timestamp
  var lastPing = Timestamp.zero
  var pingSent: (id: UInt64, at: Timestamp)?

  /// When it is pinged next unless it sends something.
  func pingDue(_ keepalive: GossipParameters.Keepalive) -> Timestamp {
    min(nextPing, max(lastHeard, lastPing) + keepalive.pingMilliseconds)
  }
}

/// A part of a feed that a peer asks for.
public struct FeedRange: Hashable, Sendable {
  /// Whose feed.
  public let author: NodeID
  /// The first sequence, from 1.
  public let from: UInt64
  /// The last sequence.
  public let through: UInt64

  public init(author: NodeID, from: UInt64, through: UInt64) {
    self.author = author
    self.from = from
    self.through = through
  }
}

/// The message that carries a summary.
public enum SummaryKind: Sendable {
  /// A question whether the peer is there.
  case ping
  /// The answer.
  case pong
  /// A ping that waits its turn behind a page of a comparison.
  case pageEnd

  /// How urgently it is sent.
  public var priority: SendPriority { self == .pageEnd ? .answer : .urgent }
}

/// What the caller is to do for the gossip, which has no I/O of its own.
public enum GossipEffect: Sendable {
  /// Send one message over a connection.
  case send(connection: ConnectionID, message: [UInt8], priority: SendPriority)
  /// Send a ping or a pong with what this node says of itself at that moment.
  case sendSummary(connection: ConnectionID, kind: SummaryKind, id: UInt64)
  /// Check the signature and content of an entry; the answer comes back as
  /// ``GossipCore/verified(_:role:refusal:now:into:)``.
  case verify(SignedEntry)
  /// Check a proof that came from a peer; the answer comes back as ``GossipCore/proofVerified(_:from:verdict:now:into:)``.
  case verifyProof(FraudProof, from: NodeID)
  /// The next entry of its feed: apply it and store it.
  case deliver(SignedEntry)
  /// The first part of a checkpoint, with which the feed begins from now on: what was before it is pruned. Apply it and
  /// store it.
  case jump(SignedEntry)
  /// Complete a proof with entries from the store and check it; a valid one comes back as
  /// ``GossipCore/proofFound(_:now:into:)``.
  case collect(FraudCase)
  /// An author's feed is frozen from the proof's sequence on: store the proof, and undo the entries that it voids.
  case freeze(FraudProof)
  /// Ask the archive about these authors; the answer comes back as ``GossipCore/lookedUp(_:now:into:)``.
  case lookUp([NodeID])
  /// Read a feed from the disk, and take it out of the archive if it is there.
  case load(NodeID)
  /// A new key's feed has been dropped: undo its entries, and delete them.
  case discard(NodeID)
  /// Store since when a key has been new here; nil when it is established.
  case noteNewKey(NodeID, since: Timestamp?)
  /// A peer has sent a message about receipts.
  case heardReceipts([UInt8], from: NodeID, connection: ConnectionID)
  /// Send these parts of feeds from the store, as answers to a peer's request.
  case serve(connection: ConnectionID, request: UInt64, ranges: [FeedRange])
  /// A peer has greeted, and said how it delivers.
  case greeted(NodeID, Delivery)
  /// A peer has sent a message about a lease.
  case heard(CounterpartyMessage, from: NodeID)
  /// Read and verify a bulletin; the result comes back as ``GossipCore/bulletinVerified(_:connection:now:into:)``.
  case verifyBulletin([UInt8], connection: ConnectionID)
  /// A bulletin is on the board: store it, unless it is a heartbeat.
  case keepBulletin(Bulletin)
  /// A bulletin has left the board: delete it.
  case dropBulletin(Bulletin)
  /// Open a connection.
  case dial(PeerAddress)
  /// End a connection.
  case disconnect(connection: ConnectionID, cause: DisconnectCause)
}
