import Coordination
import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement
import Store

/// Writes the log of activity. One of our commands shares the commit of its entry. A crash can lose the row of a fill or an
/// expiry, so those have unique names, and are looked for again at each start.
@WriterActor
final class ActivityRecorder {
  /// How long before the last row an expiry may have gone unnoticed.
  private static let expiryLagMilliseconds: TimeSpan = 60_000

  private let node: NodeRuntime
  /// Our orders that may still expire.
  private var expiries: [OrderID: Timestamp] = [:]
  /// How many rows it has written since the start.
  private(set) var rowCount: Int = 0
  private var hasNotedRestore: Bool = false

  private var genesis: Genesis { node.genesis }

  init(node: NodeRuntime) throws {
    self.node = node
    let lastTime = try node.store.activity(after: nil, of: nil, limit: 1).last?.activity.time ?? node.clock.now
    for order in node.core.latestOwnOrders(where: { $0.body.expiry > lastTime - Self.expiryLagMilliseconds }) {
      expiries[order.id] = order.body.expiry
    }
    node.observe { update in self.follow(update) }
  }

  private func follow(_ update: NodeUpdate) {
    switch update {
    case .beginning:
      let core = node.core
      let trades = core.ownKeys.flatMap { core.tradeTable.trades(with: $0) }.filter {
        $0.state == .settled && core.isPublished($0)
      }
      record(trades.map(fill).sorted { $0.time < $1.time })
    case .settled(let trades): record(trades.compactMap { node.core.tradeTable[$0.sale.trade] }.map(fill))
    // Entries that peers return after a restore are history, and may be in the log already.
    case .wrote(let entry, let operations) where node.core.state != .recovering:
      log(operations.enumerated().compactMap { command($1, at: UInt32($0), in: entry) })
    case .foundOwnEntry where !hasNotedRestore: hasNotedRestore = (try? node.store.renewActivityLogID()) != nil
    default: break
    }
  }

  func recordExpiries() {
    let now = node.clock.now
    var rows: [StoredActivity] = []
    for (id, expiry) in expiries.filter({ $0.value <= now }) {
      let own = node.core.ownOrderState(id, now: now)
      // A trade that was proposed in time may still fill it.
      guard node.core.undecidedCount(of: id) == 0 else { continue }
      expiries[id] = nil
      guard let own, own.state == .expired else { continue }
      var row = self.row(.expired, id, own.order.body, at: expiry)
      row.uniqueName = "expired \(id.hex)"
      rows.append(row)
    }
    record(rows.sorted { $0.time < $1.time })
  }

  func record(_ notices: [Notice]) {
    let now = node.clock.now
    // Fills have rows of their own.
    let rows = notices.filter { ![.sale, .purchase, .test].contains($0.kind) }.map { notice in
      var row = StoredActivity(.notice, at: now)
      // A restart announces lasting problems again, which is news once a day.
      let day = notice.state == .event ? "" : UTCText.format(now).prefix(10)
      row.uniqueName = "\(notice.kind.rawValue) \(notice.state) \(notice.key.subject) \(notice.revision) \(day)"
      row.order = notice.lease.flatMap { node.core.tradeTable[$0] }.map { ownOrder(in: $0.terms) }
      row.trade = notice.lease
      row.counterparty = notice.counterparty
      row.amountMicros = notice.amountMicros
      row.notice = (notice.kind.rawValue, notice.message)
      return row
    }
    record(rows)
  }

  func record(_ ends: [EarlyEnding]) {
    let rows = ends.map { ending in
      let terms = ending.terms
      var row = self.row(.ended, ending.trade, terms, from: max(terms.start, ending.time), at: ending.time)
      row.uniqueName = "ended \(ending.trade.hex)"
      return row
    }
    record(rows.sorted { $0.time < $1.time })
  }

  private func record(_ rows: [StoredActivity]) {
    guard !rows.isEmpty else { return }
    log(rows)
    node.keepEntries()
    node.changes.signal()
  }

  private func log(_ rows: [StoredActivity]) {
    rowCount += rows.count
    node.log(rows)
  }

  private func command(_ operation: Operation, at index: UInt32, in entry: SignedEntry) -> StoredActivity? {
    switch operation {
    case .place(let body):
      let position = OperationPosition(author: entry.author, time: entry.time, sequence: entry.sequence, index: index)
      let id = position.orderID(network: genesis.networkID)
      expiries[id] = body.expiry
      return row(.placed, id, body, at: entry.time)
    case .amend(let id, let body):
      expiries[id] = body.expiry
      return row(.amended, id, body, at: entry.time)
    case .cancel(let id):
      expiries[id] = nil
      guard let own = node.core.ownOrderState(id, now: entry.time), own.state != .filled else { return nil }
      return row(.cancelled, id, own.order.body, at: entry.time)
    default: return nil
    }
  }

  private func row(_ kind: StoredActivity.Kind, _ id: OrderID, _ body: OrderBody, at time: Timestamp) -> StoredActivity
  {
    var row = StoredActivity(kind, at: time)
    row.order = id
    row.terms = StoredActivity.Terms(
      side: body.side, gpuClass: body.gpuClasses.first.map { genesis.gpuClass(at: $0).id } ?? "",
      gpus: Int64(body.gpus),
      price: body.price, hours: genesis.start(of: body.window.start)..<genesis.start(of: body.window.end))
    return row
  }

  private func fill(_ trade: Trade) -> StoredActivity {
    let terms = trade.terms
    var row = row(.filled, trade.id, terms, from: terms.start, at: trade.settlement?.time ?? terms.deadline)
    row.uniqueName = "filled \(trade.id.hex)"
    row.amountMicros = terms.total.micros
    return row
  }

  private func row(
    _ kind: StoredActivity.Kind, _ trade: TradeID, _ terms: Terms, from start: Timestamp, at time: Timestamp
  ) -> StoredActivity {
    let isPurchase = node.core.isOwn(terms.buyer)
    var row = StoredActivity(kind, at: time)
    row.order = ownOrder(in: terms)
    row.terms = StoredActivity.Terms(
      side: isPurchase ? .bid : .offer, gpuClass: terms.gpuClass, gpus: Int64(terms.gpus), price: terms.price,
      hours: start..<terms.end)
    row.trade = trade
    row.counterparty = isPurchase ? terms.provider : terms.buyer
    return row
  }

  private func ownOrder(in terms: Terms) -> OrderID { node.core.isOwn(terms.buyer) ? terms.bid : terms.offer }
}
