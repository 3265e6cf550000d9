import Leases
import NodeCrypto
import Records
import Settlement

/// The claims of all of a node's accounts, with the indexes that keep an event from looking at more than it concerns.
///
/// A document of another node is added once it is on disk. One of ours is added when it is signed, so that the next
/// decision sees it.
public struct ClaimBook: Sendable {
  /// For look-up, or to be sorted.
  public private(set) var files: [ClaimID: ClaimFile] = [:]
  /// Counts the changes, so that what follows from all files is worked out once for each.
  package private(set) var version = 0
  package var activity = Activity<ClaimID>()
  private var byLease = Multimap<TradeID, ClaimID>()
  private var byOffer: [OrderID: ClaimID] = [:]
  private var shareIDs: Set<ClaimID> = []
  /// The claims in each account, by the other owner's present key.
  private var byAccount = Multimap<NodeID, ClaimID>()
  /// The buyer of each of this node's sales, by its offer. A sale can be known before its offer turns out to be a claim's.
  private var buyers: [OrderID: [TradeID: NodeID]] = [:]

  package init() {}

  public subscript(id: ClaimID) -> ClaimFile? { files[id] }

  /// All files, the oldest claim first.
  public var all: [ClaimFile] { sorted(files.keys) }

  /// The files that time can still change or that have changed since the last tick, the oldest claim first.
  public var live: [ClaimFile] { sorted(activity.live) }

  /// The other owners of the accounts that have claims, in any order.
  package var accounts: some Collection<NodeID> { byAccount.keys }

  /// The files of the shares, the oldest first.
  package var shares: [ClaimFile] { sorted(shareIDs) }

  /// The claims on a lease's hours, the oldest first.
  public func claims(on lease: TradeID) -> [ClaimFile] { sorted(byLease[lease]) }

  /// The claims in the account with a node, the oldest first.
  package func claims(with node: NodeID) -> [ClaimFile] { sorted(byAccount[node]) }

  package func openClaims(with node: NodeID) -> [ClaimFile] {
    sorted(activity.live.intersection(byAccount[node])).filter(\.isOpen)
  }

  /// Whether a claim in the account with a node meets a condition.
  package func contains(with node: NodeID, where condition: (ClaimFile) -> Bool) -> Bool {
    byAccount[node].contains { files[$0].map(condition) ?? false }
  }

  /// The claim whose hours an offer sells.
  public func claim(selling offer: OrderID) -> ClaimFile? { byOffer[offer].flatMap { files[$0] } }

  /// The trades that some of this node's offers have made, by ascending ids.
  package func sales(of offers: [OrderID]) -> [(trade: TradeID, buyer: NodeID)] {
    offers.flatMap { buyers[$0] ?? [:] }.map { (trade: $0.key, buyer: $0.value) }.sorted { $0.trade < $1.trade }
  }

  private func sorted(_ ids: some Sequence<ClaimID>) -> [ClaimFile] {
    ids.compactMap { files[$0] }.sorted { ($0.claim.time, $0.id) < ($1.claim.time, $1.id) }
  }

  /// Adds a document from the account with a node. One about an unknown claim is ignored.
  package mutating func insert(_ document: ClaimRecord, account node: NodeID) {
    let id = document.claim
    if case .claim(let signed) = document, files[id] == nil {
      files[id] = ClaimFile(signed)
      if let lease = signed.statement.hours?.lease { byLease.set(id, under: lease, isMember: true) }
      if signed.statement.kind == .share { shareIDs.insert(id) }
    }
    guard files[id] != nil else { return }
    files[id]?.insert(document)
    noteChange(of: [id])
    byAccount.set(id, under: node, isMember: true)
    if case .status(let signed) = document {
      for offer in signed.statement.offers { byOffer[offer] = id }
    }
  }

  /// Has every claim looked at again, after a restore or a change of this node's keys.
  package mutating func reconsiderAll() { noteChange(of: Array(files.keys)) }

  private mutating func noteChange(of ids: [ClaimID]) {
    version += 1
    activity.noteChange(of: ids)
  }

  package mutating func noteSale(_ sale: Sale) { buyers[sale.terms.offer, default: [:]][sale.trade] = sale.terms.buyer }

  package mutating func rename(_ old: NodeID, to new: NodeID) {
    noteChange(of: Array(byAccount[old]))
    for id in byAccount[old] { byAccount.set(id, under: new, isMember: true) }
    byAccount.removeAll(under: old)
  }

  /// Forgets what a stranger has proposed or instructed.
  package mutating func forget(_ node: NodeID, keys: Set<NodeID>) {
    for file in claims(with: node) {
      noteChange(of: [file.id])
      files[file.id]?.forgetInstructions(of: keys)
      guard keys.contains(file.claim.provider) else { continue }
      files[file.id] = nil
      shareIDs.remove(file.id)
      if let lease = file.claim.hours?.lease { byLease.set(file.id, under: lease, isMember: false) }
      for offer in file.status?.offers ?? [] { byOffer[offer] = nil }
    }
    byAccount.removeAll(under: node)
  }
}
