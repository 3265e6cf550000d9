import NodeCrypto
import Wire

extension AntiEntropy.Request {
  /// The request as it travels. Many ranges name their authors by prefixes.
  ///
  /// - Parameter feeds: changed only in that its authors are put in order.
  func wire(antiEntropy: AntiEntropy, feeds: inout Feeds, isCatchingUp: Bool) -> WireFetch {
    var fetch = WireFetch()
    fetch.id = id
    fetch.maySkip = maySkip
    if maySkip {
      fetch.whole = ranges.map(\.author).filter(antiEntropy.needsWhole).map { .init($0.bytes) }
    }
    let named: [FeedRange]
    if ranges.count >= GossipParameters.Fetching.leastShortRanges {
      // The authors that the peer knows: most likely those of the feeds held here, and those that it has told of.
      let unknown = antiEntropy.authorsAdvertised(by: peer).filter { feeds.feed(of: $0) == nil }
      let authors = unknown.isEmpty ? feeds.authorsInOrder() : (feeds.authorsInOrder() + unknown).sorted()
      let minimumBits = isCatchingUp ? GossipParameters.Fetching.catchUpPrefixBits : 0
      let short = ShortRanges(ranges, among: authors, minimumBits: minimumBits)
      fetch.shortRanges = .init(short.bytes)
      fetch.prefixBits = UInt32(short.prefixBits)
      named = short.ambiguous
    } else {
      named = ranges
    }
    fetch.ranges = named.map { range in
      var out = WireFeedRange()
      out.author = .init(range.author.bytes)
      out.from = range.from
      out.through = range.through
      return out
    }
    return fetch
  }
}

extension WireFetchAnswer {
  /// Its bases, unless there are more than a fetch has ranges.
  func boundedBases() throws(Misbehaviour) -> [WireFeedBase] {
    let maximum = GossipParameters.Fetching.maximumRanges
    guard bases.count <= maximum else { throw Misbehaviour("\(bases.count) bases in an answer; allowed: \(maximum)") }
    return bases
  }
}

extension WireFeedBase {
  /// Its author, unless no pruned feed can begin as it says.
  func checkedAuthor() throws(Misbehaviour) -> NodeID {
    guard let author = NodeID(bytes: author), first > 1, first <= SignedEntry.maximumSequence else {
      throw Misbehaviour("an invalid base in an answer")
    }
    return author
  }
}
