import Market
import NodeCrypto
import Settlement

/// The leases of a node, both those that it provides and those that it rents, as a value: events go in with the time,
/// effects come out.
///
/// Four rules make crashes, lost messages and restored backups harmless:
///
/// 1. What a node signs is on disk before anything follows from it: no byte leaves, nothing is stopped, nobody is told.
///    Only the end of a lease's window waits for no disk.
/// 2. The two nodes compare what they know until it is the same, and it merges like a maximum (``LeaseRecord``).
/// 3. What is to be done follows from the record, the time and what the worker says it runs, so it is the same after a
///    restart.
/// 4. A node or a worker that cannot be reached ends nothing.
public struct LeaseCore: Sendable {
  let signer: LeaseSigner
  /// How long this node waits.
  public var rules: LeaseRules

  private(set) var held: [TradeID: Lease] = [:]
  /// Whether the worker has said what it runs.
  private var isWorkerKnown = false
  /// What the worker runs for trades that are not known yet: a node with a restored backup learns of them from its peers.
  private var unclaimed: [TradeID: [LeasedGPU]] = [:]
  private var earlyUsage: [TradeID: Usage] = [:]

  /// The renters whose credit is short. For look-up only.
  private var credit: [NodeID: CreditLevel] = [:]
  /// How far a renter's clock may be ahead, in milliseconds.
  private static let skew: Int64 = 60_000

  /// A node without leases.
  public init(identity: Identity, network: NetworkID, rules: LeaseRules = LeaseRules()) {
    signer = LeaseSigner(identity: identity, network: network)
    self.rules = rules
  }

  /// Handles one event and appends the effects.
  ///
  /// Complexity: O(leases) for a timer and for a worker that connects, otherwise some signatures.
  public mutating func handle(_ event: LeaseEvent, now: Timestamp, into effects: inout [LeaseEffect]) {
    switch event {
    case .settled(let sale, let kept):
      guard held[sale.trade] == nil else { return }
      var lease = Lease(sale, own: party(in: sale), kept: kept)
      if let gpus = unclaimed.removeValue(forKey: sale.trade) { lease.workerHas(gpus, now: now) }
      lease.meter.usage = earlyUsage.removeValue(forKey: sale.trade)
      held[sale.trade] = lease
      proceed(sale.trade, now: now, into: &effects)
    case .kept(let trade, let revision):
      held[trade]?.kept = revision
      proceed(trade, now: now, into: &effects)
    case .workerConnected(let running):
      isWorkerKnown = true
      unclaimed = running.filter { held[$0.key] == nil }
      for trade in held.keys { held[trade]?.workerHas(running[trade], now: now) }
      for trade in inOrder(held.keys) { proceed(trade, now: now, into: &effects) }
    case .worker(let trade, let report):
      held[trade]?.workerSays(report, signer, rules, now: now)
      proceed(trade, now: now, into: &effects)
      guard case .stopped = report else { return }
      // GPUs are free, so whoever waits for some need not wait for its next try.
      for other in inOrder(held.filter { $0.key != trade && $0.value.own == .provider && $0.value.nextTry > now }.keys)
      {
        held[other]?.nextTry = now
        proceed(other, now: now, into: &effects)
      }
    case .met(let node):
      for trade in inOrder(held.filter({ $0.value.counterparty == node }).keys) {
        held[trade]?.met()
        proceed(trade, now: now, into: &effects)
      }
    case .received(let message, let node): receive(message, from: node, now: now, into: &effects)
    case .checked(let ready, let result):
      held[ready.trade]?.checked(ready, result, signer, rules, now: now)
      proceed(ready.trade, now: now, into: &effects)
    case .setUp(let setup):
      held[setup.trade]?.setUp(setup, signer)
      proceed(setup.trade, now: now, into: &effects)
    case .givenUp(let trade, let note):
      held[trade]?.giveUp(note, signer, now: now)
      proceed(trade, now: now, into: &effects)
    case .metered(let trade, let usage):
      if held[trade] == nil { earlyUsage[trade] = usage }
      held[trade]?.meter.usage = usage
      proceed(trade, now: now, into: &effects)
    case .looked(let trade, let answers):
      held[trade]?.looked(answers: answers, rules, now: now)
      proceed(trade, now: now, into: &effects)
    case .accepted(let reading):
      held[reading.trade]?.accept(reading, signer)
      proceed(reading.trade, now: now, into: &effects)
    case .credit(let node, let level):
      credit[node] = level == .enough ? nil : level
      for trade in inOrder(held.filter { $0.value.counterparty == node }.keys) {
        proceed(trade, now: now, into: &effects)
      }
    case .timer:
      held = held.filter { now < $0.value.sale.terms.end + rules.memoryMilliseconds }
      for trade in inOrder(held.filter { ($0.value.wake ?? .maximum) <= now }.keys) {
        proceed(trade, now: now, into: &effects)
      }
    }
  }

  /// The next moment at which ``LeaseEvent/timer`` is due; nil without leases.
  public var nextWake: Timestamp? { held.values.compactMap(\.wake).min() }

  /// What is known of a lease; nil if that is nothing.
  public func lease(_ trade: TradeID) -> LeaseView? { held[trade].map { LeaseView($0, rules) } }

  /// The lease in which the machine of a lease goes on; nil when it is not extended.
  public func successor(of sale: Sale) -> LeaseView? {
    let next = held.filter {
      $0.value.record.setup?.setup.continues == sale.trade && !$0.value.hasFailed && sale.canGoOn(in: $0.value.sale)
    }
    return next.keys.min().flatMap(lease)
  }

  /// What is known of all leases, in the order of their starts.
  public var leases: [LeaseView] { inOrder(held.keys).compactMap(lease) }

  /// The other parties of the leases that can be used or fetched from, ascending: the node stays connected with them.
  public func counterparties(now: Timestamp) -> [NodeID] {
    Set(held.values.filter { $0.opening(rules) <= now && now < $0.fetchEnd(rules) }.map(\.counterparty)).sorted()
  }

  /// The nodes that may not know the last reading of a lease, ascending.
  public var uninformed: [NodeID] { Set(held.values.filter(\.hasOpenReading).map(\.counterparty)).sorted() }

  /// What the provider lets the renter do now. Without a ready that both have signed there is no shell.
  public func access(to trade: TradeID, now: Timestamp) -> LeaseAccess {
    guard let lease = held[trade], lease.isKept || lease.isOpened else { return .none }
    switch LeaseState(of: lease.sale, record: lease.record, now: now) {
    case .ready: return .shell
    case .preparing where lease.record.ready != nil: return .check
    case .ended where now < lease.fetchEnd(rules): return .fetch
    default: return .none
    }
  }

  private mutating func receive(
    _ message: LeaseMessage, from node: NodeID, now: Timestamp, into effects: inout [LeaseEffect]
  ) {
    // The trade of an unknown lease may become known; the sender asks again.
    guard let lease = held[message.trade] else { return }
    do throws(DocumentError) {
      guard node == lease.counterparty else { throw .stranger(node, allowed: lease.counterparty) }
      try message.record.verify(lease.sale, network: signer.network, known: lease.record)
    } catch {
      effects.append(.refuse(node, error))
      return
    }
    // Money runs from the check, so one that is dated ahead has to wait.
    let checked = message.record.ready?.countersignature?.check.time ?? .zero
    if lease.own == .provider, message.record.ready != lease.record.ready, checked > now + Self.skew { return }
    held[message.trade]?.received(message)
    proceed(message.trade, now: now, into: &effects)
  }

  private mutating func proceed(_ trade: TradeID, now: Timestamp, into effects: inout [LeaseEffect]) {
    guard let lease = held[trade] else { return }
    let room = room(for: lease, now: now)
    held[trade]?.meter.credit = credit[lease.counterparty] ?? .enough
    held[trade]?.proceed(signer, rules, room: room, now: now, into: &effects)
  }

  /// A lease before its window takes only what is left when everybody whose window has begun is served.
  private func room(for lease: Lease, now: Timestamp) -> Lease.Room {
    guard isWorkerKnown else { return .unknown }
    // Only the same renter's, whatever the setup says.
    if let former = lease.record.setup?.setup.continues, let before = held[former], before.sale.canGoOn(in: lease.sale),
      !before.record.hasEnd
    {
      if case .running = before.work { return .held(former) }
      // After its end the worker still has its files; before, it may be starting again.
      return now >= before.sale.terms.end ? .held(former) : .taken
    }
    guard now < lease.sale.terms.start else { return .free }
    guard lease.opening(rules) <= now else { return .taken }
    return held.values.contains { $0.isOwed(now: now) } ? .taken : .free
  }

  /// Leases whose windows begin first come first.
  private func inOrder(_ trades: some Sequence<TradeID>) -> [TradeID] {
    trades.map { (held[$0]?.sale.terms.start ?? .zero, $0) }.sorted { $0 < $1 }.map(\.1)
  }

  private func party(in sale: Sale) -> Party {
    let own = signer.identity.nodeID
    precondition(own == sale.terms.provider || own == sale.terms.buyer, "a lease between two other nodes")
    return own == sale.terms.provider ? .provider : .renter
  }
}

/// With what a node signs.
struct LeaseSigner: Sendable {
  let identity: Identity
  let network: NetworkID
}
