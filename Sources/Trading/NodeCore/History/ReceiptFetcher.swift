import Market
import NodeCrypto

/// Which receipts a node is still missing, and whom it is asking for them. It asks one peer at a time.
///
/// Feeds are short, so a node that was away has missed trades. It needs the last day's for the spot index. A node whose
/// own feed came back pruned also needs those of its own trades.
struct ReceiptFetcher: Sendable {
  /// The pages that one peer is being asked for.
  struct Transfer: Sendable {
    let peer: NodeID
    let connection: UInt64
    var request: ReceiptRequest
    /// Later receipts are not needed.
    let end: Timestamp
    var deadline: Timestamp
    /// Whether a received page is being verified.
    var isVerifying = false
  }

  static let answerMilliseconds: Int64 = 10_000
  /// Prices are fetched for no longer than this, however many pages a peer comes up with.
  static let longestMilliseconds: Int64 = 600_000
  /// Trades can have been under way for this long before the last entry that a node saw.
  static let marginMilliseconds: Int64 = 600_000
  private static let maximumUnknownPeriods: Int = 32

  /// From when on prices are missing; nil when none are.
  var pricesMissingSince: Timestamp?
  /// When the node gives up on them; nil until it has begun to ask.
  var pricesDeadline: Timestamp?
  /// The peers that have been asked for them in vain.
  var failedPeers: Set<NodeID> = []
  /// The peers that are still to be asked for own receipts.
  var ownSources: [NodeID] = []
  var transfer: Transfer?
  /// The periods whose trades may be missing for good, ascending.
  var unknownPeriods: [Range<Timestamp>] = []

  /// Adds a period that ends after all others. Of too many, the oldest two become one.
  mutating func noteUnknown(_ period: Range<Timestamp>) {
    var start = period.lowerBound
    while let last = unknownPeriods.last, last.upperBound >= start {
      start = min(start, unknownPeriods.removeLast().lowerBound)
    }
    unknownPeriods.append(start..<period.upperBound)
    guard unknownPeriods.count > Self.maximumUnknownPeriods else { return }
    let oldest = unknownPeriods.removeFirst()
    unknownPeriods[0] = oldest.lowerBound..<unknownPeriods[0].upperBound
  }
}
