import Gossip
import Market
import MarketData
import NodeCore
import NodeCrypto

/// What a virtual disk keeps besides the live feeds: the archive, the new keys, prices and receipts.
public struct VirtualHistory {
  /// An archived feed with what was moved along with it.
  struct Shelf {
    let summary: ArchivedFeed
    let feed: VirtualStore.StoredFeed?
    let proofs: [UInt64: FraudProof]?
  }

  var archive: [NodeID: Shelf] = [:]
  /// When each new key arrived.
  var newKeys: [NodeID: Timestamp] = [:]
  var pricesMissingSince: Timestamp?
  var unknownPeriods: [Range<Timestamp>] = []
  public internal(set) var prices: [TradeID: SettledTrade] = [:]
  var receipts: [TradeID: KeptReceipt] = [:]

  /// The number of archived feeds.
  public var archivedCount: Int { archive.count }

  /// The number of entries in the archive.
  public var archivedEntryCount: Int { archive.values.reduce(0) { $0 + ($1.feed?.entries.count ?? 0) } }

  func location(of author: NodeID) -> ArchiveLocation {
    guard let summary = archive[author]?.summary else { return .absent }
    return .archived(head: summary.head, isEstablished: summary.worth == .established)
  }

  mutating func keep(_ price: SettledTrade, _ receipt: KeptReceipt?) {
    prices[price.id] = price
    if receipts[price.id]?.isRecovered != true { receipts[price.id] = receipt ?? receipts[price.id] }
  }

  /// The encoded receipts that answer a peer's request, without those that have expired.
  func receipts(for request: ReceiptRequest, of peer: NodeID, now: Timestamp) -> [[UInt8]] {
    let wanted = prices.values.filter {
      ($0.time, $0.id) > (request.time, request.trade) && (!request.isOwn || $0.provider == peer || $0.buyer == peer)
    }
    let kept = wanted.sorted { ($0.time, $0.id) < ($1.time, $1.id) }.compactMap { receipts[$0.id] }
    return kept.filter { $0.expiry ?? .maximum > now }.prefix(ReceiptRequest.pageCount).map(\.bytes)
  }
}
