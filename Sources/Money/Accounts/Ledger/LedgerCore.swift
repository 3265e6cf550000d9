import Claims
import Deposits
import Gossip
import Leases
import Lightning
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// A node's leases and accounts together, as a value: events go in with the time, effects come out.
///
/// Readings flow from the leases to the accounts, and cover flows back. The node and the simulator both run this type, so
/// everything between the two cores is tested without a disk or a container.
public struct LedgerCore: Sendable {
  /// The most nodes whose greetings are remembered. Anybody can greet under new keys.
  private static let maximumGreetings = 8192

  /// The leases that a worker delivers.
  public internal(set) var leases: LeaseCore
  public internal(set) var accounts: AccountCore
  /// The trades that are shown as leases, also those that are delivered by hand.
  public internal(set) var sales = RecentSales()
  /// How the nodes deliver that have been connected since the start. For look-up only.
  public private(set) var deliveries: [NodeID: Delivery] = [:]
  /// Why rows of the store could not be read.
  public let storeFaults: [DocumentError]

  /// The stored leases that the leases' core does not have: their trades are not known yet, or it has not started.
  var savedLeases: [TradeID: SavedLease]
  /// The receipts of the recent trades that may still become leases, and of those that are.
  var receipts: [TradeID: Receipt] = [:]
  var receiptExpiries = Schedule<TradeID>()
  /// The trades that were known at the start.
  var startingTrades: [(sale: Sale, receipt: Receipt)]
  /// Purchases that become leases if their provider turns out to have a worker.
  var undelivered = Multimap<NodeID, TradeID>()
  /// The providers of open purchases that have not greeted yet, and when the last of those purchases ends.
  var ungreeted: [NodeID: Timestamp] = [:]
  /// Whether the stored leases have been taken up. Until then nothing is decided about claims on them.
  var hasStarted = false
  var rentals: RentalIndex = RentalIndex()
  var byHand: HandDeliveries
  var registry: ClaimRegistry
  var activity = Activity<TradeID>()
  var profiles: TradeProfiles
  var extensions: [OrderID: BidExtension]
  private var extensionExpiries = Schedule<OrderID>()

  /// A node with what it has stored.
  ///
  /// - Parameter trades: the settled trades of this node's keys, as its feeds have them.
  /// - Complexity: O(rows + trades).
  public init(
    identity: Identity, formerKeys: [NodeID] = [], network: NetworkID, currency: String, policy: MoneyPolicy,
    rows: [StoredRow] = [], trades: [(sale: Sale, receipt: Receipt)] = [], now: Timestamp
  ) {
    let stored = StoredLedger(rows)
    leases = LeaseCore(identity: identity, network: network, rules: policy.rules)
    accounts = AccountCore(
      identity: identity, formerKeys: formerKeys, network: network, currency: currency, policy: policy)
    registry = ClaimRegistry(notes: stored.claimNotes)
    storeFaults = stored.faults
    savedLeases = stored.leases
    byHand = stored.byHand
    profiles = TradeProfiles(stored: stored.profiles)
    extensions = stored.extensions
    for (bid, purpose) in extensions { extensionExpiries.set(bid, to: purpose.expiry) }

    accounts.restore = stored.restore
    accounts.lastUnbilledDeadline = stored.lastUnbilledDeadline
    accounts.payer = AccountPayer(
      wallets: WalletFacts(statuses: stored.channels),
      lightning: LightningAccounts(historyReadAfter: stored.historyReadAfter, fees: stored.routingFees))
    accounts.load(stored.accounts, now: now)
    for open in stored.openInvoices.sorted(by: { $0.deadline < $1.deadline }) {
      accounts.ensureAccount(with: open.node)
      accounts.accounts[open.node]?.lightning.load(open)
    }
    for (node, micros) in stored.releasedPayouts {
      accounts.ensureAccount(with: node)
      accounts.accounts[node]?.releasedMicros = micros
    }
    let inFeeds = Set(trades.map(\.sale.trade))
    let recovered = stored.accounts.flatMap(\.sortedEntries).compactMap(\.charge)
    startingTrades = trades + recovered.filter { !inFeeds.contains($0.sale.trade) }.map { ($0.sale, $0.receipt) }
    for (sale, receipt) in startingTrades {
      accounts.absorb(Charge(sale, receipt: receipt, record: stored.leases[sale.trade]?.record), now: now)
    }
    let continuing = startingTrades.compactMap { sale, _ in
      stored.leases[sale.trade].flatMap {
        $0.record.setup?.setup.continues == nil ? nil : (sale: sale, record: $0.record)
      }
    }
    // The earliest first, so that each one only has to be appended.
    for (sale, record) in continuing.sorted(by: { $0.sale.terms.start < $1.sale.terms.start }) {
      joinRental(sale, record: record)
    }
    for (node, stage, restoreTime) in stored.recoveries where restoreTime == stored.restore?.time {
      accounts.ensureAccount(with: node)
      let known = accounts.accounts[node]?.recovery.stage ?? stage
      accounts.accounts[node]?.recovery.stage = max(known, stage)
    }
  }

  var own: NodeID { accounts.own }
  var rules: LeaseRules { leases.rules }

  /// Handles one event and appends the effects.
  public mutating func handle(_ event: LedgerEvent, now: Timestamp, into effects: inout [LedgerEffect]) {
    switch event {
    case .start:
      start(now: now, into: &effects)
    case .policy(let policy):
      leases.rules = policy.rules
      post(.policy(policy), now: now, into: &effects)
    case .traded(let sale, let receipt):
      enter(sale, receipt, now: now, into: &effects)
    case .proposedUnder(let signed, let trade):
      if let sale = sales[trade] { keep(signed, for: sale, now: now, into: &effects) }
    case .profile(let signed):
      saw(signed, now: now, into: &effects)
    case .lease(let event):
      if case .workerConnected(let running) = event { stopAbandonedSales(among: running.keys.sorted(), into: &effects) }
      post(event, now: now, into: &effects)
    case .written(let token):
      didWrite(token, now: now, into: &effects)
    case .greeted(let node, let delivery):
      deliveries[node] = delivery
      activity.noteChange(of: undelivered[node])
      if delivery != .unknown { post(AccountEvent.met(node), now: now, into: &effects) }
      takeUpPurchases(from: node, now: now, into: &effects)
      post(LeaseEvent.met(node), now: now, into: &effects)
    case .received(let message, let node):
      receive(message, from: node, now: now, into: &effects)
    case .asked(let node, let opens):
      post(.asked(node, opens: opens), now: now, into: &effects)
    case .extends(let bid, let lease, let expiry):
      let purpose = BidExtension(lease: lease, expiry: expiry)
      extensions[bid] = purpose
      extensionExpiries.set(bid, to: expiry)
      effects.append(.write([StoredRow(bid, purpose: purpose)], nil))
    case .sublet(let offer, let trade):
      byHand.sublets.set(offer, under: trade, isMember: true)
      effects.append(.write([StoredRow(offer, subletting: trade)], nil))
    case .handedOver(let old, let new):
      post(.handedOver(from: old, to: new), now: now, into: &effects)
    case .history(let formerKeys, let replacedAt):
      accounts.keyReplacementTimes = replacedAt
      if formerKeys != Array(accounts.ownKeys.dropFirst()) { accounts.setFormerKeys(formerKeys) }
    case .feedRecovering(let isRecovering):
      accounts.isFeedRecovering = isRecovering
    case .listed(let offer, let claim):
      noteListed(offer, for: claim, now: now, into: &effects)
    case .delisted(let claim, let sales):
      registry.noteDelisted(claim, salesCount: sales)
      review(claims: [claim], now: now, into: &effects)
    case .outages(let outages):
      noteOutages(outages, now: now, into: &effects)
    case .wallet(let report):
      post(.wallet(report), now: now, into: &effects)
    case .walletsClosed:
      accounts.payer.wallets.closeAll()
    case .lightning(let event):
      post(.lightning(event), now: now, into: &effects)
    case .restored:
      let backupTime = min(accounts.latestKnownTime, accounts.restore?.backupTime ?? now)
      let restore = Restore(time: now, backupTime: backupTime)
      accounts.noteRestore(restore)
      effects.append(.write([StoredRow(restore)], nil))
      post(LeaseEvent.restored, now: now, into: &effects)
    case .resting(let isResting):
      accounts.setResting(isResting)
      post(AccountEvent.timer, now: now, into: &effects)
    case .timer:
      post(LeaseEvent.timer, now: now, into: &effects)
      billByHand(now: now, into: &effects)
    case .tick(let connected):
      tidy(connected: connected, now: now, into: &effects)
      endAbandonedRentals(now: now, into: &effects)
      let unsettled = accounts.isRecovering(now: now) ? leases.leases : liveLeasesWithFormerKeys(as: .provider)
      updateSalesToFormerKeys(among: unsettled, now: now, into: &effects)
      post(AccountEvent.timer, now: now, into: &effects)
      reviewLiveClaims(now: now, into: &effects)
    }
  }

  /// The next moment at which ``LedgerEvent/timer`` is due; nil without open trades.
  public var nextWake: Timestamp? { [leases.nextWake, byHand.nextBillingTime].compactMap(\.self).min() }

  /// The nodes with which this one has to be connected, the most important first.
  public var wantedPeers: [NodeID] {
    guard !accounts.calls.isResting else { return accounts.calls.callees }
    let counterparties = leases.counterparties
    let urgent = Set(counterparties.filter(leases.hasRunningLease)).union(ungreeted.keys).union(
      accounts.payer.awaitedNodes)
    // Files are kept for days, and the links for fetching them must not crowd out the others.
    let fetching = counterparties.filter { !urgent.contains($0) }
    return urgent.sorted() + leases.uninformed + accounts.calls.callees + accounts.claimCreditors + fetching
  }

  private mutating func didWrite(_ token: WriteToken, now: Timestamp, into effects: inout [LedgerEffect]) {
    switch token.subject {
    case .lease(let trade, let charge):
      if let lease = leases.lease(trade), lease.own == .renter { accounts.noteAttendance(of: lease) }
      if let charge { post(.charged(charge), now: now, into: &effects) }
      if let proof = charge?.brokenLease { effects.append(.publish(proof)) }
      post(.kept(trade, revision: token.revision), now: now, into: &effects)
    case .account(let node):
      // A correction or a waiver changes what is claimed for these.
      activity.noteChange(of: accounts.journal(of: node).unsigned)
      post(.written(node, revision: token.revision), now: now, into: &effects)
    }
  }

  private mutating func receive(
    _ message: CounterpartyMessage, from node: NodeID, now: Timestamp, into effects: inout [LedgerEffect]
  ) {
    do throws(DocumentError) {
      switch message {
      case .lease(let bytes): receive(try LeaseMessage(decoding: bytes), from: node, now: now, into: &effects)
      case .account(let bytes):
        post(.received(try AccountMessage.received(bytes), from: node), now: now, into: &effects)
      case .streamRequest, .relay: break
      }
    } catch {
      effects.append(.refuse(node, error))
    }
  }

  private mutating func tidy(connected: Set<NodeID>, now: Timestamp, into effects: inout [LedgerEffect]) {
    expireSales(now: now, into: &effects)
    retireFinishedLeases(now: now)
    let expired = extensionExpiries.takeDue(now: now)
    for bid in expired { extensions[bid] = nil }
    if !expired.isEmpty {
      effects.append(.write(expired.map { StoredRow(.extendingBid, key: $0.bytes, bytes: nil) }, nil))
    }
    guard deliveries.count > Self.maximumGreetings else { return }
    let kept = connected.union(accounts.accounts.keys)
    deliveries = deliveries.filter { kept.contains($0.key) }
    accounts.metNodes = accounts.metNodes.filter(kept.contains)
  }

  // MARK: Between the two cores

  mutating func post(_ event: LeaseEvent, now: Timestamp, into effects: inout [LedgerEffect]) {
    var produced: [LeaseEffect] = []
    let trades = leases.handle(event, now: now, into: &produced)
    var extended: [TradeID] = []
    for trade in trades {
      guard let lease = leases.lease(trade), let former = lease.record.setup?.setup.continues else { continue }
      extended.append(former)
      joinRental(lease.sale, record: lease.record)
    }
    activity.noteChange(of: trades + extended)
    var bookings: [Booking] = []
    for effect in produced {
      switch effect {
      case .keep(let saved, let revision):
        let charge = leases.lease(saved.trade).flatMap { lease in
          receipts[saved.trade].map { Charge(lease.sale, receipt: $0, record: saved.record) }
        }
        let row = StoredRow(.lease, key: saved.trade.bytes, bytes: saved.encoded())
        effects.append(.write([row], WriteToken(subject: .lease(saved.trade, charge), revision: revision)))
      case .send(let message, let node):
        effects.append(.send(.lease(message.encoded()), to: node))
      case .refuse(let node, let error): effects.append(.refuse(node, error))
      case .booked(let booking): bookings.append(booking)
      case .prepare, .stop, .interrupt, .prefetch, .check, .look, .probe, .askWhetherDone, .tell:
        effects.append(.lease(effect))
      }
    }
    // Last, because what follows from a booking must not overtake the effects that were decided before it.
    for booking in bookings { post(.booked(booking), now: now, into: &effects) }
  }

  mutating func post(_ event: AccountEvent, now: Timestamp, into effects: inout [LedgerEffect]) {
    var produced: [AccountEffect] = []
    accounts.handle(event, now: now, into: &produced)
    forward(produced, now: now, into: &effects)
  }

  mutating func forward(_ produced: [AccountEffect], now: Timestamp, into effects: inout [LedgerEffect]) {
    var covered: [TradeID] = []
    var recovered: [Charge] = []
    var events: [LeaseEvent] = []
    var claims: [ClaimID] = []
    var compared: [NodeID] = []
    for effect in produced {
      switch effect {
      case .write(let rows, let node, let revision):
        effects.append(.write(rows, WriteToken(subject: .account(node), revision: revision)))
      case .note(let rows): effects.append(.write(rows, nil))
      case .send(let message, let node): effects.append(.send(.account(message.encoded()), to: node))
      case .refuse(let node, let error): effects.append(.refuse(node, error))
      case .limits(let limits): effects.append(.limits(limits))
      case .wakeWallet: effects.append(.wakeWallet)
      case .callWallet(let call): effects.append(.callWallet(call))
      case .claimChanged(let id): claims.append(id)
      case .compared(let node): compared.append(node)
      case .recovered(let charge): recovered.append(charge)
      case .termStated(let term, let node): events.append(.termStated(term, by: node))
      case .cover(let trade): covered.append(trade)
      }
    }
    for event in events { post(event, now: now, into: &effects) }
    for charge in recovered {
      takeUp(charge.sale, charge.receipt, now: now, into: &effects)
      reviewByHand(charge.sale, now: now, into: &effects)
    }
    updateSalesToFormerKeys(among: recovered.compactMap { leases.lease($0.sale.trade) }, now: now, into: &effects)
    accounts.claims.activity.noteChange(of: claims)
    review(claims: claims, now: now, into: &effects)
    if compared.contains(where: hasClaimsToResume) { reviewLiveClaims(now: now, into: &effects) }
    // Each lease's reaction can change the others' cover, so it is looked up when it is delivered.
    for trade in covered {
      if let cover = accounts.credit.cover(of: trade) { post(.covered(trade, cover), now: now, into: &effects) }
    }
  }
}
