import Market

/// Bounds on memory and messages, which nobody needs to tune. Like the other parameters they do not decide whether an
/// entry is valid.
extension GossipParameters {
  /// The longest message that a connection carries, in bytes.
  public static let maximumMessageBytes = 65_519

  /// Asking for entries, and being asked.
  enum Fetching {
    /// The ranges of one request.
    static let maximumRanges = 2048
    /// Those of them that name their authors in full.
    static let maximumNamedRanges = 256
    /// With fewer ranges authors are named in full, which takes no pass over all feeds.
    static let leastShortRanges = 16
    /// Prefixes are made longer while more authors than this share theirs with another one.
    static let maximumAmbiguous = 16
    /// Answers of one peer that have ended while their entries are still being verified.
    static let maximumEnding = 4
    /// The bases in one part of an answer, of at most 50 bytes each.
    static let basesPerMessage = 1024
    /// The entries that one request asks for; other peers are asked for further ones.
    static let maximumEntries: UInt64 = 16_384
    /// An answer that brings nothing for this long is given up.
    static let answerMilliseconds: TimeSpan = 10_000
    /// Requests that one peer answers at a time.
    static let requestsPerPeer = 1
    /// A peer that leaves this many requests in a row unanswered is disconnected.
    static let maximumStrikes = 3
    /// Feeds of which one peer's advertised heads are noted: far more than any market has, and a bound on the memory that a liar
    /// uses.
    static let maximumAdvertisedHeads = 131_072
    /// Feeds without any entry here that may wait to be asked for from one peer.
    static let maximumUnknown = 16_384
    /// The entries that a range is expected to bring if the peer may skip to a checkpoint.
    static let entriesAfterSkip: UInt64 = 64
    /// The bits by which a node that is catching up names authors. It cannot know which feeds share a shorter prefix.
    static let catchUpPrefixBits: UInt32 = 48
  }

  /// Entries on their way in.
  enum Arrivals {
    /// How far past a feed's head an entry may be and still be kept until its turn.
    static let windowPerFeed: UInt64 = 4096
    /// Senders of one entry that are remembered.
    static let maximumSources = 16
    /// Entries of all feeds that are kept until their turn.
    static let maximumWaiting = 65_536
    static let maximumWaitingBytes = 64 << 20
    /// With entries of this many feeds waiting, those of further unknown authors are fetched later instead.
    static let maximumWaitingFeeds = 4096
  }

  /// Passing proofs of fraud on.
  enum Proofs {
    /// Bytes of a proof in one message.
    static let chunkBytes = 60_000
    /// Authors in one notice or request.
    static let maximumAuthors = 1024
    /// Proofs that one peer is asked for at a time: together they stay well below what may wait to be sent to a peer.
    static let maximumAsked = 4
    /// Authors whose proofs a peer has announced and has not been asked for yet.
    static let maximumWanted = 65_536
  }

  /// Comparing heads.
  enum Comparing {
    /// Up to this many heads are listed; more are divided by prefix.
    static let listedHeads = 8
    /// Heads in one part of an answer.
    static let headsPerPart = 512
    /// The longest list that is accepted: an honest node divides longer ones.
    static let maximumListed = 4096
    /// The bytes of comparisons that are sent to a peer before it has to confirm them.
    static let pageBytes = 512 << 10
    /// The id of the ping that ends a page. Other pings count up from 1.
    static let pagePingID = UInt64.max
    /// With this many messages waiting for a peer, its comparison is not answered any further.
    static let maximumUnsent = 256
    /// The heads that are hashed for all peers that have dialled in.
    static let headRate = TokenRate(perThousandSeconds: 500_000_000, burst: 5_000_000)
    /// How long comparisons with a peer pause for each feed that it names and this node does not want.
    static let pauseMillisecondsPerFeed: TimeSpan = 50
    /// How many such feeds cause no pause.
    static let freeUnwantedFeeds: Int64 = 1000
    static let longestPauseMilliseconds: TimeSpan = 4 * 3_600_000
  }

  /// Knowing where nodes are.
  enum Addresses {
    /// Own addresses that are remembered.
    static let maximumOwn = 64
    /// How many addresses are drawn in search of an acceptable one.
    static let draws = 24
    /// Authors for whom the neighbour that first brought their entries is remembered: far more than any market has.
    static let maximumWays = 65_536
  }
}
