import NodeCore
import NodeCrypto
import Wire

/// One node of an explored market: a real core with a simple disk.
struct ExploredNode {
  /// The core; nil while the node is down.
  var core: NodeCore?
  /// The durable entries of each author, by number. Others' entries are durable at once, because losing one is the same
  /// as not having received it.
  var disk: [[Int]]
  /// Own entries that are not durable yet.
  var underway: [Int] = []
  /// The node's time, as an index into the market's moments.
  var clock = 0
  /// The entries of each author delivered since the last start; bit n stands for sequence n.
  var given: [UInt64]
  /// The id of the last ping on each connection. Pings are answered only after the faults.
  var openPings: [ConnectionID: UInt64] = [:]
  /// Fingerprint of this node's state.
  var fingerprint = Digest(word0: 0, word1: 0, word2: 0, word3: 0)

  init(authors: Int) {
    disk = Array(repeating: [], count: authors)
    given = Array(repeating: 0, count: authors)
  }

  /// The node's own feed, including entries that are not durable yet.
  func ownFeed(_ own: Int) -> [Int] { disk[own] + underway }

  /// Recomputes ``fingerprint``.
  mutating func refreshFingerprint(entryID: (Int) -> EntryID) {
    var bytes: [UInt8] = [UInt8(clock), core == nil ? 0 : 1]
    for feed in disk {
      bytes.append(UInt8(clamping: feed.count))
      if let last = feed.last { entryID(last).append(to: &bytes) }
    }
    bytes.append(UInt8(underway.count))
    for number in underway { entryID(number).append(to: &bytes) }
    if let core {
      for bits in given {
        for shift in stride(from: 0, to: 64, by: 8) { bytes.append(UInt8(truncatingIfNeeded: bits >> UInt64(shift))) }
      }
      core.appendDecisionState(to: &bytes)
    }
    fingerprint = Blake2b.hash(bytes)
  }
}
