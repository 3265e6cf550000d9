import Market
import NodeCrypto

/// How much of this node's own feed others may get, and when peers last brought some of it back.
struct OwnFeed: Sendable {
  private let own: NodeID
  /// The last sequence that is on disk.
  private(set) var publishedSequence: UInt64 = 0
  /// Whether nobody gets its entries from here.
  var isWithheld: Bool = false
  /// When a peer last brought an entry of it; before that, when the first peer said hello.
  private(set) var grewAt: Timestamp?

  init(own: NodeID) { self.own = own }

  /// The last sequence that a fetch is answered with.
  var lastServed: UInt64 { isWithheld ? 0 : publishedSequence }

  mutating func publish(through sequence: UInt64) { publishedSequence = max(publishedSequence, sequence) }

  /// A peer has brought one of its entries.
  mutating func recovered(through sequence: UInt64, now: Timestamp) {
    publish(through: sequence)
    grewAt = now
  }

  /// Has the next hello count as the first.
  mutating func awaitHello() { grewAt = nil }

  /// Begins the wait for its entries with the first hello, and returns whether this is the first.
  mutating func noteHello(now: Timestamp) -> Bool {
    guard grewAt == nil else { return false }
    grewAt = now
    return true
  }

  /// Where our feed ends for others. Entries that are not on disk yet may be lost in a crash.
  func publishedHead(in feeds: Feeds) -> Head {
    if isWithheld { return .origin(of: feeds.network) }
    let head = feeds.head(of: own)
    guard head.sequence > publishedSequence else { return head }
    guard let entry = feeds.feed(of: own)?.id(at: publishedSequence) else { return .origin(of: feeds.network) }
    return Head(sequence: publishedSequence, entry: entry, time: head.time)
  }

  /// The heads that comparisons are about, ascending by author.
  func publishedHeads(in feeds: inout Feeds) -> [(author: NodeID, head: Head)] {
    let ownHead = publishedHead(in: feeds)
    return feeds.liveHeads().compactMap { [own] author, held in
      let head = author == own ? ownHead : held
      return head.sequence > 0 ? (author, head) : nil
    }
  }
}
