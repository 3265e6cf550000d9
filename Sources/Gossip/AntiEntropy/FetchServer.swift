import NodeCrypto
import Wire

/// Answers a peer's fetch: says where pruned feeds begin, and which entries the store is to send.
struct FetchServer {
  let own: NodeID
  /// The last entry of our feed that others may get.
  let lastOwnSequence: UInt64

  /// - Parameter feeds: changed only in that its authors are put in order.
  func answer(_ fetch: WireFetch, on connection: ConnectionID, feeds: inout Feeds, into effects: inout [GossipEffect])
    throws(Misbehaviour)
  {
    let asked: [FeedRange]
    do throws(RangeError) {
      asked = try ranges(in: fetch, feeds: &feeds)
    } catch {
      throw Misbehaviour(error.description)
    }
    var ranges: [FeedRange] = []
    var bases: [WireFeedBase] = []
    let whole = Set(fetch.whole.compactMap { NodeID(bytes: $0) })
    for range in asked {
      guard let feed = feeds.feed(of: range.author) else { continue }
      let head = feed.head.sequence
      let held = range.author == own ? min(lastOwnSequence, head) : head
      // Our feed's last checkpoint may not be on disk yet.
      let maySkip = fetch.maySkip && !whole.contains(range.author) && held >= feed.checkpoints.last ?? 0
      let from = maySkip ? feed.start(skippingFrom: range.from) : max(range.from, feed.base + 1)
      var through = min(range.through, held)
      if from > range.from {
        var base = WireFeedBase()
        base.author = .init(range.author.bytes)
        base.first = from
        bases.append(base)
        guard maySkip else { continue }
        through = min(held, from + GossipParameters.Arrivals.windowPerFeed - 1)
      }
      if from <= through { ranges.append(FeedRange(author: range.author, from: from, through: through)) }
    }
    for start in stride(from: 0, to: bases.count, by: GossipParameters.Fetching.basesPerMessage) {
      var answer = WireFetchAnswer()
      answer.id = fetch.id
      answer.bases = Array(bases[start...].prefix(GossipParameters.Fetching.basesPerMessage))
      effects.send(.fetchAnswer(answer), to: connection, priority: .answer)
    }
    effects.append(.serve(connection: connection, request: fetch.id, ranges: ranges))
  }

  /// The ranges that a fetch asks for. Of those that name their authors by a prefix, the ones that match exactly one
  /// feed held here.
  private func ranges(in fetch: WireFetch, feeds: inout Feeds) throws(RangeError) -> [FeedRange] {
    guard fetch.ranges.count <= GossipParameters.Fetching.maximumNamedRanges else { throw .count(fetch.ranges.count) }
    var ranges: [FeedRange] = []
    for range in fetch.ranges {
      guard let author = NodeID(bytes: range.author) else { throw .author(byteCount: range.author.count) }
      guard range.from > 0, range.from <= range.through else { throw .bounds(from: range.from, through: range.through) }
      ranges.append(FeedRange(author: author, from: range.from, through: range.through))
    }
    guard !fetch.shortRanges.isEmpty || fetch.prefixBits != 0 else { return ranges }
    return ranges
      + (try ShortRanges.resolve(Array(fetch.shortRanges), prefixBits: fetch.prefixBits, among: feeds.authorsInOrder()))
  }
}
