import Coordination
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Settlement

/// Makes the documents of the core's changes.
@WriterActor
final class EventCollector: EventSource {
  /// The part of a peer's document whose change is an event.
  private struct PeerState: Equatable {
    let node: String
    let agrees: Bool?
  }

  private static let rememberedTrades: Int = 2048

  nonisolated let topics: Set<EventTopic> = [.book, .trades, .orders, .peers, .owners]
  private let node: NodeRuntime
  private var followed: Set<EventTopic> = []
  /// The classes in which clients were told of each open order: the book no longer knows them when the order has left.
  /// For look-up only.
  private var shown: [OrderID: [GPUClassIndex]] = [:]
  /// Trades that were last reported as proposed, with their deadlines. After the deadline they are held, which no entry
  /// announces.
  private var proposed: [TradeID: Timestamp] = [:]
  /// The latest events about trades. A copy of a receipt changes the core, but not the document.
  private var toldTrades: Set<TradeDocument> = []
  private var olderTrades: Set<TradeDocument> = []
  private var peers: [PeerState] = []
  /// Other nodes with orders in the book whose feeds are silent, and whether clients know that. They do not of those that
  /// had no open order. For look-up only.
  private var silent: [NodeID: Bool] = [:]

  nonisolated var changes: ChangeSignal? { node.changes }
  private var core: NodeCore { node.core }

  init(node: NodeRuntime) { self.node = node }

  func collect(isTick: Bool) async -> EventBatch {
    let log = node.takeChanges()
    if log.isLost { reset(followed) }
    var batch = EventBatch(events: log.isLost ? [] : events(in: log), isLost: log.isLost)
    if isTick { batch.events += tick(now: node.clock.now) }
    return batch
  }

  func begin(_ topics: Set<EventTopic>) async {
    if followed.isEmpty { node.handle(.noteChanges(true)) }
    followed.formUnion(topics)
    reset(topics)
  }

  func end() async {
    node.handle(.noteChanges(false))
    followed = []
    shown = [:]
  }

  /// Begins some topics with the present orders, trades and peers.
  ///
  /// - Complexity: O(orders + trades).
  private func reset(_ topics: Set<EventTopic>) {
    let now = node.clock.now
    if topics.contains(.book) {
      shown = [:]
      for gpuClass in core.genesis.gpuClassIndices {
        for side in [Side.offer, .bid] {
          for id in core.book.restingOrders(gpuClass: gpuClass, side: side) { shown[id, default: []].append(gpuClass) }
        }
      }
    }
    if topics.contains(.trades) {
      let undecided = core.tradeTable.latest(since: now) { $0.state == .proposed }
      proposed = Dictionary(uniqueKeysWithValues: undecided.map { ($0.id, $0.terms.deadline) })
    }
    if topics.contains(.peers) { peers = peerStates }
    // Clients fetch the book now, which shows them.
    if topics.contains(.owners) {
      silent = Dictionary(uniqueKeysWithValues: core.silentOwners(now: now).map { ($0, true) })
    }
  }

  private func events(in log: ChangeLog) -> [TopicEvent] {
    guard !log.isEmpty else { return [] }
    let builder = node.documentBuilder
    var news: [TopicEvent] = []
    for id in log.orders where followed.contains(.book) { tell(id, builder, into: &news) }
    var own = log.orders
    var seen = Set(own)
    for id in log.trades {
      guard let trade = core.tradeTable[id] else { continue }
      if followed.contains(.trades) { tell(trade, builder, into: &news) }
      for order in [trade.terms.offer, trade.terms.bid] where seen.insert(order).inserted { own.append(order) }
    }
    guard followed.contains(.orders) else { return news }
    return news + own.compactMap(builder.ownOrder).map { TopicEvent(.orders, $0) }
  }

  /// Changes of the peers, and those that are due to time alone.
  private func tick(now: Timestamp) -> [TopicEvent] {
    var news: [TopicEvent] = []
    let overdue = proposed.filter { $0.value < now }.keys.sorted()
    for id in overdue {
      proposed[id] = nil
      // A builder that lived on would share the book, which the digest below would then copy.
      if let trade = core.tradeTable[id] { tell(trade, node.documentBuilder, into: &news) }
    }
    if followed.contains(.peers), case let states = peerStates, states != peers {
      peers = states
      news.append(TopicEvent(.peers, PeersEventDocument(peers: states.count)))
    }
    return followed.contains(.owners) ? news + owners(now: now) : news
  }

  /// The owners of open orders that have fallen silent since the last call, and those that are back.
  private func owners(now: Timestamp) -> [TopicEvent] {
    // Until its feed and its heartbeat have arrived, an owner only looks silent.
    let fallen = core.hasWholeBook ? core.silentOwners(now: now).filter { silent[$0] == nil } : []
    let back = silent.keys.filter { !core.isOffline($0, now: now) }.sorted()
    guard !fallen.isEmpty || !back.isEmpty else { return [] }
    let open = core.book.openOrders(of: Set(fallen + back), expiringAfter: now)
    var news: [TopicEvent] = []
    for owner in fallen {
      silent[owner] = open[owner] != nil
      if let orders = open[owner] { news.append(TopicEvent(.owners, document(owner, isSilent: true, orders))) }
    }
    for owner in back where silent.removeValue(forKey: owner) == true {
      news.append(TopicEvent(.owners, document(owner, isSilent: false, open[owner] ?? OpenOrders())))
    }
    return news
  }

  private func document(_ owner: NodeID, isSilent: Bool, _ orders: OpenOrders) -> OwnerEventDocument {
    OwnerEventDocument(
      owner: owner.hex, silent: isSilent, lastEntryMs: core.lastSignOfLife(of: owner),
      orders: orders.count, gpuClasses: orders.gpuClasses.map { core.genesis.gpuClass(at: $0).id })
  }

  private var peerStates: [PeerState] { node.peerDocuments().map { PeerState(node: $0.node, agrees: $0.agrees) } }

  private func tell(_ trade: Trade, _ builder: DocumentBuilder, into news: inout [TopicEvent]) {
    let document = builder.trade(trade)
    proposed[trade.id] =
      document.state == .proposed && builder.now <= trade.terms.deadline ? trade.terms.deadline : nil
    guard !toldTrades.contains(document), !olderTrades.contains(document) else { return }
    if toldTrades.count == Self.rememberedTrades { olderTrades = exchange(&toldTrades, with: []) }
    toldTrades.insert(document)
    news.append(TopicEvent(.trades, document, gpuClass: document.gpuClass))
  }

  private func tell(_ id: OrderID, _ builder: DocumentBuilder, into news: inout [TopicEvent]) {
    let genesis = builder.genesis
    let before = shown[id] ?? []
    var now: [GPUClassIndex] = []
    if let state = builder.core.book.state(of: id), state.isOpen, !state.order.body.timeInForce.isImmediate,
      state.order.body.expiry > builder.now
    {
      now = state.order.body.gpuClasses.filter(genesis.knowsClass)
      let document = builder.order(state.order, state: nil)
      for gpuClass in now {
        news.append(.book(BookEventDocument(gpuClass: genesis.gpuClass(at: gpuClass).id, order: document)))
      }
    }
    for gpuClass in before where !now.contains(gpuClass) {
      news.append(.book(BookEventDocument(gpuClass: genesis.gpuClass(at: gpuClass).id, gone: id.hex)))
    }
    shown[id] = now.isEmpty ? nil : now
  }
}

extension TopicEvent {
  fileprivate static func book(_ event: BookEventDocument) -> Self { Self(.book, event, gpuClass: event.gpuClass) }
}
