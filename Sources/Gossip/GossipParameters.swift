import Market

/// The rate of a token bucket.
public struct TokenRate: Hashable, Sendable {
  /// Tokens that are added in a thousand seconds; also the millionths of a token that are added in a millisecond.
  public var perThousandSeconds: Int64
  /// The most tokens that a bucket holds, and what a new one starts with.
  public var burst: Int64

  public init(perThousandSeconds: Int64, burst: Int64) {
    self.perThousandSeconds = perThousandSeconds
    self.burst = burst
  }
}

/// All local constants of the gossip. None of them decides whether an entry is valid, so nodes with different values
/// hold the same book, as long as their allowances for new keys suffice. Spans are in milliseconds.
///
/// Sources: [HV] Leitão, Pereira, Rodrigues, "HyParView" (2007); [XB] Leitão, Marques, Pereira, Rodrigues, "X-BOT"
/// (2009); [BC] Bitcoin Core's address manager and eviction, after Heilman et al., "Eclipse Attacks on Bitcoin's
/// Peer-to-Peer Network" (2015); [GS] GossipSub 1.1 (Vyzovitis et al. 2020). Values without a source were chosen here,
/// and spec/LOCAL.md says why.
public struct GossipParameters: Sendable {
  /// Keeping connections alive.
  public struct Keepalive: Sendable {
    /// Between two pings to a peer.
    public var pingMilliseconds: TimeSpan = 5000
    /// The same while the peer sends other messages, if that is longer.
    public var busyPingMilliseconds: TimeSpan = 0
    /// A connection is ended after this much silence: time for one lost answer and the next one.
    public var silenceMilliseconds: TimeSpan = 8000
  }

  /// The overlay's views.
  public struct Views: Sendable {
    /// Random links below which a node dials. [HV] active view, half of the 8.
    public var randomTarget = 4
    /// Random links that a node opens itself, however many others open to it: an attacker who fills the inbound ones
    /// does not choose these. [GS] D_out.
    public var randomOutboundTarget = 2
    /// Random links above the target that are kept; of further ones a node closes those that it opened.
    public var randomSurplus = 1
    /// Between two such closings.
    public var sheddingMilliseconds: TimeSpan = 5000
    /// Near links below which a node dials. [XB] biased part of the active view, the other half of the 8.
    public var nearTarget = 4
    /// With this many links of the overlay, a request that is not urgent is refused or replaces a silent link. The
    /// distance from the targets keeps links from flapping.
    public var softLimit = 12
    /// With this many near links, a nearer one is accepted only in exchange for another.
    public var nearLimit = 5
    /// With this many inbound links of the overlay, an urgent request evicts another one.
    public var inboundLimit = 24
    /// Whether every request below that limit is granted. Members behind routers may have nowhere else to go.
    public var isServer = false
    /// Between two such evictions.
    public var evictionMilliseconds: TimeSpan = 1000
    /// Between two checks for silent links, at least.
    public var silenceCheckMilliseconds: TimeSpan = 1000
    /// Addresses to dial next. [HV] passive view.
    public var passiveCount = 48
    /// A connection that has not become a link after so long is ended.
    public var unlinkedMilliseconds: TimeSpan = 10_000
    /// All connections. ``reservedConnections`` keeps some for those that this node opens.
    public var maximumConnections = 128
    /// How many of those inbound connections leave free.
    public var reservedConnections = 32
  }

  /// Random walks.
  public struct Walks: Sendable {
    /// Steps of a newcomer's walk. [HV] ARWL.
    public var activeSteps = 6
    /// The step at which a newcomer enters the passive view. [HV] PRWL.
    public var passiveSteps = 3
    /// Between two shuffles. [HV] gives no time.
    public var shuffleMilliseconds: TimeSpan = 30_000
    /// Between two of the first shuffles after a node's start.
    public var eagerShuffleMilliseconds: TimeSpan = 3000
    /// How many shuffles come at that pace.
    public var eagerShuffles = 10
    /// Between two requests to be announced to others.
    public var joinMilliseconds: TimeSpan = 3000
    /// The neighbours from which a newcomer's walks start, at most.
    public var joinWalks = 36
    public var shuffleSteps = 6
    /// Addresses of neighbours in a shuffle. [HV] ka.
    public var shuffleActive = 3
    /// Addresses of the passive view in a shuffle. [HV] kp.
    public var shufflePassive = 4
    /// Steps of a search for a node's address.
    public var whoisSteps = 8
    /// The most steps that a peer may ask for.
    public var maximumSteps = 10
    /// Walks whose way back is remembered.
    public var maximumReturns = 1024
    /// How long the way back of a walk is remembered.
    public var returnMilliseconds: TimeSpan = 10_000
    /// Addresses that are sent along when a link is granted or given up.
    public var acceptedAddresses = 16
    /// The most addresses in one message.
    public var maximumAddresses = 32
  }

  /// The choice of near links.
  public struct Nearness: Sendable {
    /// A candidate is clearly nearer when its round trip is at most this percentage of the worst near link's.
    public var swapPercent: Int64 = 80
    /// It also has to be shorter by at least this, so that jitter within one data centre exchanges nothing.
    public var swapMilliseconds: TimeSpan = 5
    /// The age from which on a near link may be exchanged.
    public var minimumAgeMilliseconds: TimeSpan = 3000
    /// After this many refusals of near links in a row a node takes a random one instead: the nodes nearby have enough.
    public var maximumRefusals = 3
    /// Between two probes while near links are missing.
    public var urgentProbeMilliseconds: TimeSpan = 200
    /// Between two probes while they find nearer nodes.
    public var probeMilliseconds: TimeSpan = 500
    /// The longest time between two probes: each one that finds nothing nearer doubles it up to this. The probes are
    /// [BC]'s feelers, too.
    public var slowestProbeMilliseconds: TimeSpan = 120_000
    /// Candidates that are measured at full speed before probing slows down: the four nearest of forty are within a tenth
    /// of the nearest.
    public var firstProbes = 40
    /// Measured nodes that are remembered.
    public var maximumMeasured = 256
    /// After this time a node may be measured again.
    public var measuredMilliseconds: TimeSpan = 600_000
    /// One in this many probes makes a random link of the node that it finds, in exchange for the oldest one that this
    /// node opened: parts of a network that were separated find each other again.
    public var probesPerRotation = 5
  }

  /// Dialling.
  public struct Dialling: Sendable {
    /// Dials that may be under way at once.
    public var maximumDials = 16
    /// A dial that takes longer does not hold back further ones.
    public var slowDialMilliseconds: TimeSpan = 1000
    /// The pause after a failure; each further one doubles it.
    public var firstBackoffMilliseconds: TimeSpan = 1000
    /// The longest pause.
    public var lastBackoffMilliseconds: TimeSpan = 60_000
    /// The longest pause of a node without neighbours, for bootstrap addresses and lost neighbours.
    public var isolatedBackoffMilliseconds: TimeSpan = 5000
    /// How long a node that refused a link is not asked again.
    public var refusedMilliseconds: TimeSpan = 30_000
    /// Kept addresses that a restarted node dials first. [BC] anchors, of which it has two.
    public var anchorCount = 4
    /// Neighbours whose connection broke that are dialled until they come back.
    public var maximumLost = 8
    /// After this many failures in a row an address is forgotten, and a lost neighbour is no longer dialled first.
    public var forgottenAfterFailures = 20
  }

  /// The address book. [BC], smaller, since a market has fewer nodes.
  public struct Book: Sendable {
    /// Buckets of addresses that were heard of.
    public var newBuckets: UInt64 = 128
    /// Buckets of addresses at which a node was reached.
    public var triedBuckets: UInt64 = 64
    /// Addresses in a bucket.
    public var bucketCount = 32
    /// Buckets into which one source's addresses can come: a 16th of all.
    public var newBucketsPerSource: UInt64 = 8
    /// Buckets into which one network group's addresses can come: a 16th of all.
    public var triedBucketsPerGroup: UInt64 = 4
    /// Addresses that wait until the one that they would replace has been tested.
    public var maximumTests = 10
    /// After this many failures without a success any other address may replace an address.
    public var hopelessFailures = 3
    /// With at most this many addresses in the book, untested advertised heads are handed on, too.
    public var smallCount = 16
    /// How long an untested advertised head is handed on to nodes without links: long enough for a network whose nodes all start
    /// together.
    public var claimMilliseconds: TimeSpan = 30_000
    /// Addresses that are kept over a restart.
    public var keptCount = 64
  }

  /// Direct connections to counterparties.
  public struct Direct: Sendable {
    /// Counterparties to which this node keeps a connection outside the views.
    public var maximumWanted = 16
    /// Direct connections that others may open to this node.
    public var maximumInbound = 32
    /// Between two searches for the address of the same node.
    public var searchMilliseconds: TimeSpan = 4000
    /// The same while the node is connected through a relay.
    public var relayedSearchMilliseconds: TimeSpan = 120_000
    /// How long such a connection stays when it is no longer wanted: the next trade may be with the same node.
    public var lingerMilliseconds: TimeSpan = 30_000
  }

  /// Judging peers.
  public struct Judging: Sendable {
    /// How long the first ban lasts; each further one twice as long.
    public var firstBanMilliseconds: TimeSpan = 60_000
    public var longestBanMilliseconds: TimeSpan = 3_600_000
    /// How long a node that breaks its promises gets no link the first time; each further pause is twice as long.
    public var firstPauseMilliseconds: TimeSpan = 300_000
    public var longestPauseMilliseconds: TimeSpan = 3_600_000
    /// After this time without an offence a node counts as new.
    public var forgivenMilliseconds: TimeSpan = 86_400_000
    /// Nodes whose offences are remembered.
    public var maximumBans = 4096
    /// A connection ends with this many broken promises that have not decayed.
    public var promiseLimit: Int64 = 20
    /// How many broken promises a failed audit counts as: late entries are common, missing ones are not.
    public var failedAuditWeight: Int64 = 8
    /// In this time one broken promise decays.
    public var promiseDecayMilliseconds: TimeSpan = 5000
    /// Entries that are verified for one peer.
    public var verifications = TokenRate(perThousandSeconds: 200_000, burst: 1000)
    /// Addresses that are taken from one peer: 0.1 a second, and two full lists at first. [BC]
    public var addresses = TokenRate(perThousandSeconds: 100, burst: 64)
    /// Walks and other requests that are served for one peer.
    public var requests = TokenRate(perThousandSeconds: 10_000, burst: 100)
    /// Disconnected peers whose budgets are remembered.
    public var maximumLedger = 1024
  }

  /// Whom an eviction spares, in this order. [BC]
  public struct Eviction: Sendable {
    /// Connections from different network groups, chosen by a secret order.
    public var byGroup = 4
    /// Connections with the lowest round trips.
    public var byRoundTrip = 8
    /// Connections that brought something new last.
    public var byUse = 4
  }

  /// Keeping connections alive.
  public var keepalive = Keepalive()
  /// The overlay's views.
  public var views = Views()
  /// Random walks.
  public var walks = Walks()
  /// The choice of near links.
  public var nearness = Nearness()
  public var dialling = Dialling()
  /// The address book.
  public var book = Book()
  /// Direct connections to counterparties.
  public var direct = Direct()
  /// Judging peers.
  public var judging = Judging()
  /// Whom an eviction spares.
  public var eviction = Eviction()
  /// How often heads are compared with a random neighbour.
  public var antiEntropyMilliseconds: TimeSpan = 30_000
  /// How long a starting node waits for entries of its own feed that peers advertise to hold: many times what one answer
  /// may take.
  public var ownFeedTimeoutMilliseconds: TimeSpan = 300_000
  /// After this time an unfinished comparison of heads is given up for the next one. It is also the least time between
  /// two comparisons of one peer that are answered.
  public var comparisonMilliseconds: TimeSpan = 5000
  /// How many messages of one comparison are answered: the depth of the tree and some to spare.
  public var comparisonRounds = 16
  /// The longest part of a comparison that goes into one message, in bytes.
  public var comparisonBytes = 48_000
  /// How long to wait for an entry that a later one has overtaken before it is asked for.
  public var overtakingMilliseconds: TimeSpan = 300
  /// What all keys that are not established may use together.
  public var newKeyAllowanceBytes = NewKeys.defaultAllowanceBytes
  /// The broadcast of entries.
  public var broadcast = BroadcastParameters()
  /// How long the names of routine heartbeats are collected before they are announced.
  public var heartbeatBatchMilliseconds: TimeSpan = 10_000
  /// The longest `agent` text that a peer may send.
  public var maximumAgentBytes = 64

  /// The values of the protocol's document.
  public static let standard = GossipParameters()

  /// The standard values.
  public init() {}

  /// Makes room for so many members that dial in.
  public mutating func serve(members: Int) {
    views.isServer = members > views.inboundLimit
    views.maximumConnections += members - views.inboundLimit
    views.inboundLimit = members
  }

  /// The values for a market with this tick. Entries are few, so pings and single names would be a third of the traffic.
  func paced(byTick tick: TimeSpan) -> GossipParameters {
    var parameters = self
    parameters.keepalive.busyPingMilliseconds = min(tick, antiEntropyMilliseconds)
    parameters.heartbeatBatchMilliseconds = min(tick / 3, heartbeatBatchMilliseconds)
    parameters.broadcast.flushMilliseconds = max(broadcast.flushMilliseconds, min(tick / 30, 1000))
    return parameters
  }
}
