import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement

/// Finds leases without looking at all of them, so that an event costs the same however many there are.
struct LeaseIndex: Sendable {
  var wakes = Schedule<TradeID>()
  private(set) var byCounterparty = Multimap<NodeID, TradeID>()
  private(set) var byEnd = Multimap<Timestamp, TradeID>()
  /// The leases whose setups continue a lease.
  private(set) var byFormer = Multimap<TradeID, TradeID>()
  /// The leases that can be used or fetched from.
  private(set) var inUse = Multimap<NodeID, TradeID>()
  /// The rented leases between their opening and their end.
  private(set) var openRentals: Set<TradeID> = []
  /// The leases of which the other node may lack something urgent.
  private(set) var untold = Multimap<NodeID, TradeID>()
  /// The sold leases between their opening and their end.
  private(set) var open: Set<TradeID> = []
  /// Those of them that the worker does not run.
  private(set) var unserved: Set<TradeID> = []
  /// The images that sold leases need and do not run yet.
  private(set) var images: [TradeID: String] = [:]
  /// The sold leases that could still be interrupted.
  private(set) var interruptible: Set<TradeID> = []
  private(set) var interruptions = InterruptionHistory()
  private var interruptionsByLease: [TradeID: InterruptionHistory] = [:]

  mutating func update(_ lease: Lease, _ rules: LeaseRules, now: Timestamp) {
    let trade = lease.sale.trade
    wakes.set(trade, to: lease.nextWake(rules, now: now))
    byCounterparty.set(trade, under: lease.counterparty, isMember: true)
    byEnd.set(trade, under: lease.sale.terms.end, isMember: true)
    if let former = lease.record.setup?.setup.continues { byFormer.set(trade, under: former, isMember: true) }
    let hasOpened = lease.opening(rules) <= now
    let isInUse = hasOpened && now < lease.fetchEnd(rules)
    inUse.set(trade, under: lease.counterparty, isMember: isInUse)
    let isRunning = hasOpened && now < lease.sale.terms.end && !lease.record.hasEnd
    openRentals.set(trade, isMember: isRunning && lease.own == .renter)
    untold.set(trade, under: lease.counterparty, isMember: lease.hasUrgentNews || lease.hasUnsentImage(now: now))
    images[trade] = lease.imageToPrefetch(rules, now: now)
    let isOpen = lease.own == .provider && isRunning
    open.set(trade, isMember: isOpen)
    unserved.set(trade, isMember: isOpen && !lease.work.isRunning)

    guard let history = lease.interruptionHistory else { return }
    interruptions.replace(interruptionsByLease.updateValue(history, forKey: trade), with: history)
    interruptible.set(trade, isMember: lease.isInterruptible(now: now))
  }

  /// Drops a lease from the list of a former lease that its setup no longer names.
  mutating func unlink(_ trade: TradeID, from former: TradeID) { byFormer.set(trade, under: former, isMember: false) }

  mutating func remove(_ lease: Lease) {
    let trade = lease.sale.trade
    wakes.set(trade, to: nil)
    byCounterparty.set(trade, under: lease.counterparty, isMember: false)
    byEnd.set(trade, under: lease.sale.terms.end, isMember: false)
    if let former = lease.record.setup?.setup.continues { unlink(trade, from: former) }
    inUse.set(trade, under: lease.counterparty, isMember: false)
    untold.set(trade, under: lease.counterparty, isMember: false)
    openRentals.remove(trade)
    open.remove(trade)
    unserved.remove(trade)
    images[trade] = nil
    interruptible.remove(trade)
    interruptions.replace(interruptionsByLease.removeValue(forKey: trade), with: nil)
  }
}

extension Set {
  fileprivate mutating func set(_ element: Element, isMember: Bool) {
    if isMember { insert(element) } else { remove(element) }
  }
}
