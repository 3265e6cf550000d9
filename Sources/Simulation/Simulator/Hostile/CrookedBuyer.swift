import Gossip
import Market
import NodeCore
import NodeCrypto
import OrderBook
import Settlement
import Wire

/// A hostile buyer with a handwritten feed that never closes its purchases properly. It sees the market through the
/// core of an otherwise honest node and uses that node's connections.
///
/// It has one purchase open at a time. When its feed is frozen, which is the usual result, it continues under a new
/// identity.
final class CrookedBuyer {
  /// An open purchase.
  private struct Attempt {
    let bid: OrderID
    let purchase: PurchaseID
    let legs: [Terms]
    let trades: [TradeID]
    let confirmBy: Timestamp
    /// Whether it has already been closed in the hostile way.
    var isClosed = false
  }

  private let behaviour: Behaviour
  private var chance: SplitMix64
  private var draft: Draft?
  private var names = 0
  private var attempt: Attempt?
  /// Number of purchases proposed, and of those that all makers accepted.
  private(set) var proposed = 0, accepted = 0
  /// Forks of which each side was sent to a running node.
  private(set) var forks: [(author: NodeID, sequence: UInt64)] = []

  init(_ behaviour: Behaviour, seed: UInt64) {
    self.behaviour = behaviour
    chance = SplitMix64(seed: seed)
  }

  /// Called a few times a second while the node runs.
  ///
  /// - Parameter isEnding: whether to start no new purchases.
  func act(at node: VirtualNode, over links: [ConnectionID], isEnding: Bool) {
    guard let core = node.core, !links.isEmpty else { return }
    if let identity = draft?.identity, core.feeds.feed(of: identity.nodeID)?.frozenFrom != nil {
      (draft, attempt) = (nil, nil)
    }
    if let attempt {
      goOn(with: attempt, core, at: node, over: links)
    } else if !isEnding {
      begin(core, at: node, over: links)
    }
  }

  // MARK: Proposing

  private func begin(_ core: NodeCore, at node: VirtualNode, over links: [ConnectionID]) {
    let network = node.network
    if draft == nil {
      names += 1
      draft = Draft(
        identity: VirtualNetwork.identity(40_000 + 100 * node.index + names), genesis: network.genesis)
    }
    guard var draft else { return }
    let offers = found(in: core.book, at: network.time, genesis: network.genesis)
    guard offers.count >= 2 else { return }
    let time = max(network.time, draft.head.time)
    let gpus = offers.reduce(0) { $0 + $1.gpus }
    let window = SlotRange(
      start: offers.map(\.start).min() ?? offers[0].start,
      end: (offers.map(\.start).max() ?? offers[0].start) + 1)
    let bid = Bid(
      gpuClasses: [GPUClassIndex(0)], gpus: gpus, durationSlots: 1, window: window,
      price: Price(micros: 900_000_000), minimumGPUs: 1, expiry: network.genesis.start(of: window.end))
    let id = draft.nextOrderID()
    let confirmBy = time + 2 * network.genesis.limits.proposalMilliseconds
    let terms = offers.map { piece in
      var terms = draft.terms(
        offer: piece.offer.id, bid: id, provider: piece.offer.owner, gpus: piece.gpus,
        SlotRange(start: piece.start, end: piece.start + 1), price: piece.offer.price, at: time, nonce: chance.next())
      terms.leg = Terms.Leg(purchase: Blake2b.hash([]), confirmBy: confirmBy)
      return terms
    }
    let legs = draft.purchase(terms)
    var other = draft
    let entry = draft.append([.place(.bid(bid)), .purchase(legs)], at: time)
    if behaviour == .doubleProposer {
      // The same legs in another order, or fewer legs, make a different purchase.
      let others = other.purchase(offers.count > 2 ? Array(terms.dropLast()) : terms.reversed())
      fork(entry, other.append([.place(.bid(bid)), .purchase(others)], at: time), at: node, over: links)
    } else {
      push(entry, at: node, over: links)
    }
    self.draft = draft
    proposed += 1
    attempt = Attempt(
      bid: id, purchase: Confirmation.purchase(of: terms.map(\.legDigest), network: network.genesis.networkID),
      legs: legs.map(\.statement), trades: legs.map { Blake2b.hash($0.bytes) }, confirmBy: confirmBy)
  }

  /// The part of an offer that it buys, for one slot.
  private struct Piece {
    let offer: OrderState
    let gpus: Int32
    let start: Slot
  }

  /// Parts of two or three offers, all for one slot.
  private func found(in book: OrderBook, at time: Timestamp, genesis: Genesis) -> [Piece] {
    let earliest = genesis.slot(startingFrom: time + 3 * genesis.limits.proposalMilliseconds)
    var pieces: [Piece] = []
    for offer in book.ladder(gpuClass: GPUClassIndex(0), side: .offer, limit: 32) {
      guard case .offer(let body) = offer.order.body, body.minimumSlots == 1, body.window.end > earliest,
        body.price.micros < 900_000_000
      else { continue }
      let gpus = body.minimumGPUs
      let range = SlotRange(start: max(earliest, body.window.start), end: body.window.end)
      guard let start = offer.calendar?.earliestStart(gpus: gpus, slots: 1, within: range) else { continue }
      pieces.append(Piece(offer: offer, gpus: gpus, start: start))
    }
    pieces.shuffle(using: &chance)
    return Array(pieces.prefix(2 + Int(chance.next() % 2)))
  }

  // MARK: Closing

  private func goOn(with attempt: Attempt, _ core: NodeCore, at node: VirtualNode, over links: [ConnectionID]) {
    let time = node.network.time
    guard time <= attempt.confirmBy else {
      // Any entry after the last moment to confirm makes the purchase lapse.
      if let entry = draft?.append([.cancel(attempt.bid)], at: time) { push(entry, at: node, over: links) }
      self.attempt = nil
      return
    }
    guard !attempt.isClosed, var draft else { return }
    let held = zip(attempt.trades, attempt.legs).compactMap {
      id, terms -> (terms: Terms, accepted: Signed<Acceptance>)? in
      guard let leg = core.tradeTable[id], leg.state == .held, let held = leg.acceptance else { return nil }
      return (terms, held)
    }
    guard held.count == attempt.legs.count else { return }
    accepted += 1
    self.attempt?.isClosed = true
    var other = draft
    switch behaviour {
    case .partialCloser:
      guard let part = draft.confirm(Array(held.dropLast()), at: time) else { return }
      // Every node rejects this entry, so it does not become part of the draft.
      push(draft.append([part], at: time), at: node, over: links)
      return
    case .doubleCloser:
      guard let whole = draft.confirm(held, at: time) else { return }
      let confirmed = draft.append([whole], at: time)
      fork(confirmed, other.append([.withdraw(attempt.purchase, silent: [])], at: time), at: node, over: links)
      self.draft = draft
    default: return
    }
  }

  // MARK: Telling

  private func push(_ entry: SignedEntry, at node: VirtualNode, over links: [ConnectionID]) {
    for link in links { node.network.push(entry, over: link, from: node.index) }
  }

  /// Sends one entry to every second peer and the other entry to the rest.
  private func fork(_ one: SignedEntry, _ other: SignedEntry, at node: VirtualNode, over links: [ConnectionID]) {
    var peers: [Int] = []
    var told: Set<EntryID> = []
    for link in links {
      guard let peer = node.network.peer(of: node.index, over: link) else { continue }
      if !peers.contains(peer.index) { peers.append(peer.index) }
      let entry = peers.firstIndex(of: peer.index)?.isMultiple(of: 2) == true ? one : other
      node.network.push(entry, over: link, from: node.index)
      // A node that is down, for example during a change of keys, receives nothing.
      if peer.isListening { told.insert(entry.id) }
    }
    if told.count > 1 { forks.append((one.author, one.sequence)) }
  }
}
