import Claims
import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// A node's accounts as a value: events go in with the time, effects come out.
///
/// An entry is on disk before it is sent or counted, and two nodes compare their records until they are the same. An
/// account belongs to two owners, not to two keys: it continues when either hands over to a new key.
public struct AccountCore: Sendable {
  let identity: Identity
  let network: NetworkID
  /// The market's currency.
  public let currency: String
  /// What the owner has decided.
  public private(set) var policy: MoneyPolicy
  /// This node's key and those before it.
  public private(set) var ownKeys: [NodeID]

  /// By the other owner's present key. For look-up, or to be sorted.
  var accounts: [NodeID: Account] = [:]
  /// The claims on proceeds in all accounts.
  public internal(set) var claims = ClaimBook()
  var summaries = ClaimSummaries()
  var distribution = Distribution()
  var credit = CreditCore()
  var payer = AccountPayer()
  var restore: Restore?
  /// The deadline of the last trade before the first start; nil until then.
  var lastUnbilledDeadline: Timestamp?
  /// When each of this node's former keys was replaced.
  var keyReplacementTimes: [NodeID: Timestamp] = [:]
  /// Whether the node is still fetching its own feed, and with it its own profile.
  public internal(set) var isFeedRecovering = false
  /// The nodes that have been connected.
  var metNodes: Set<NodeID> = []
  var numbers = AccountNumbers()
  private(set) var successors: [NodeID: NodeID] = [:]
  private(set) var calls: AccountCalls = AccountCalls()

  init(identity: Identity, formerKeys: [NodeID], network: NetworkID, currency: String, policy: MoneyPolicy) {
    self.identity = identity
    self.network = network
    self.currency = currency
    self.policy = policy
    ownKeys = [identity.nodeID] + formerKeys
  }

  var own: NodeID { identity.nodeID }

  /// Handles one event and appends the effects.
  ///
  /// - Complexity: independent of the history, except O(accounts) for a timer or a policy.
  mutating func handle(_ event: AccountEvent, now: Timestamp, into effects: inout [AccountEffect]) {
    switch event {
    case .policy(let new):
      policy = new
      for node in accounts.keys.sorted() { noteFunds(of: node, now: now) }
      credit.apply(new, presentKey: { [successors] in successors[$0] ?? $0 }, now: now, into: &effects)
      for node in accounts.keys.sorted() { proceed(node, now: now, into: &effects) }
    case .charged(let charge):
      enter(charge, now: now, into: &effects)
      effects += claims(affectedBy: charge.sale).map(AccountEffect.claimChanged)
    case .booked(let booking):
      let node = presentKey(of: booking.sale.terms.buyer)
      credit.note(booking, accounts[node]?.journal.charges[booking.sale.trade], of: node)
      reviewCredit(of: node, now: now, into: &effects)
    case .asked(let node, let opens):
      use(node, now: now, into: &effects)
      if opens {
        accounts[node]?.open()
        accounts[node]?.isWanted = true
      }
      accounts[node]?.compareAgain()
      proceed(node, now: now, into: &effects)
    case .written(let node, let revision):
      didWrite(revision: revision, of: node, now: now, into: &effects)
    case .received(let message, let node):
      // A key that has handed over no longer speaks for its owner.
      guard presentKey(of: node) == node, !ownKeys.contains(node) else { return }
      use(node, now: now, into: &effects)
      receive(message, from: node, now: now, into: &effects)
      hear(message.sponsorship, from: node, now: now, into: &effects)
      hear(message.lightning, from: node, now: now, into: &effects)
      proceed(node, now: now, into: &effects)
    case .met(let node):
      metNodes.insert(node)
      accounts[node]?.compareAgain()
      proceed(node, now: now, into: &effects)
    case .handedOver(let old, let new):
      // A later handover may have been followed first.
      handOver(from: old, to: presentKey(of: new), now: now, into: &effects)
    case .wallet(let report):
      take(report, now: now, into: &effects)
    case .lightning(let event):
      handle(event, now: now, into: &effects)
    case .timer:
      payer.lightning.readHistory(after: restore, now: now, into: &effects)
      credit.expire(now: now, into: &effects)
      // The accounts that have waited longest get the free calls.
      for (_, node) in accounts.values.map({ ($0.nextCall, $0.node) }).sorted(by: <) {
        accounts[node]?.journal.advance(to: now)
        if hasCoverChanged(with: node, now: now) { reviewCredit(of: node, now: now, into: &effects) }
        proceed(node, restating: false, now: now, into: &effects)
      }
    }
  }

  private mutating func didWrite(revision: Int, of node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    let entries = accounts[node]?.didWrite(revision: revision) ?? []
    var changedClaims = Set(entries.compactMap { $0.claim?.document.claim })
    for charge in entries.compactMap(\.charge) {
      noteCharge(charge.sale.trade, of: node)
      effects.append(.recovered(charge))
    }
    fileClaims(among: entries)
    let hasDeposit = noteVouchers(among: entries, in: node, now: now)
    let hasPayout = !changedClaims.isEmpty && accounts[node].map { dues(in: $0).payableMicros > 0 } == true
    if hasDeposit || hasPayout { effects.append(.wakeWallet) }
    // A refund that is about to be paid no longer covers anything.
    if !entries.isEmpty || accounts[node]?.lightning.payer.isEmpty == false {
      reviewCredit(of: node, now: now, into: &effects)
    }
    proceed(node, now: now, into: &effects)
    // A payment may be what a claim has waited for.
    if accounts[node]?.hasClaims == true {
      changedClaims.formUnion(claims.openClaims(with: node).map(\.id))
    }
    effects += changedClaims.sorted().map(AccountEffect.claimChanged)
  }

  // MARK: Accounts and keys

  /// The key that an owner has now.
  public func presentKey(of node: NodeID) -> NodeID { successors[node] ?? node }

  /// The other owner in a document between two keys; nil unless exactly one of them is this node's.
  func counterparty(of parties: (NodeID, NodeID)) -> NodeID? {
    let isFirstOwn = ownKeys.contains(parties.0)
    guard isFirstOwn != ownKeys.contains(parties.1) else { return nil }
    return presentKey(of: isFirstOwn ? parties.1 : parties.0)
  }

  mutating func ensureAccount(with node: NodeID) {
    if accounts[node] == nil { accounts[node] = Account(with: node, ownKeys: ownKeys) }
  }

  /// Notes that the feeds have shown more of this node's former keys.
  mutating func setFormerKeys(_ keys: [NodeID]) {
    ownKeys = [own] + keys
    claims.reconsiderAll()
    for node in accounts.keys {
      accounts[node]?.journal.ownKeys = Set(ownKeys)
      accounts[node]?.comparison.reconsider()
      accounts[node]?.compareAgain()
    }
  }

  private mutating func handOver(from old: NodeID, to new: NodeID, now: Timestamp, into effects: inout [AccountEffect])
  {
    // The feeds keep saying so, and the event comes again.
    guard successors[old] == nil, old != new, !ownKeys.contains(new) else { return }
    guard accounts[old]?.replica.isDurable != false else { return }
    successors = successors.mapValues { $0 == old ? new : $0 }
    successors[old] = new
    calls.forget(old)
    payer.forget(old)
    ensureAccount(with: new)
    accounts[new]?.keys.insert(old)
    credit.rename(old, to: new)
    claims.rename(old, to: new)
    if let former = accounts.removeValue(forKey: old) {
      accounts[new]?.keys.formUnion(former.keys)
      if former.isOpen { accounts[new]?.open() }
      if former.hasClaims { accounts[new]?.hasClaims = true }
      if accounts[new]?.number == 0 { accounts[new]?.number = former.number }
      if accounts[new]?.recovery.stage == nil { accounts[new]?.recovery.stage = former.recovery.stage }
      if accounts[new]?.releasedMicros == 0 { accounts[new]?.releasedMicros = former.releasedMicros }
      accounts[new]?.lightning.takeOver(from: former.lightning)
      for entry in former.record.entries {
        accounts[new]?.absorb(entry)
        if let charge = entry.charge { noteCharge(charge.sale.trade, of: new) }
      }
      noteVouchers(among: former.record.entries, in: new, now: now)
    }
    accounts[new]?.compareAgain()
    reviewCredit(of: new, now: now, into: &effects)
    proceed(new, now: now, into: &effects)
  }

  // MARK: Charges and credit

  /// Counts a charge that is on disk.
  ///
  /// - Returns: the other owner.
  @discardableResult
  mutating func absorb(_ charge: Charge, now: Timestamp) -> NodeID? {
    guard let node = counterparty(of: AccountEntry.charge(charge).parties) else { return nil }
    ensureAccount(with: node)
    accounts[node]?.journal.advance(to: now)
    accounts[node]?.absorb(.charge(charge))
    if charge.isLease { accounts[node]?.open() }
    noteCharge(charge.sale.trade, of: node)
    return node
  }

  private mutating func enter(_ charge: Charge, now: Timestamp, into effects: inout [AccountEffect]) {
    guard let node = absorb(charge, now: now), charge.isLease else { return }
    // The lease's own messages go to the key that has bought it, so only the account reaches a renter with a new one.
    if successors[charge.sale.terms.buyer] == node { accounts[node]?.compareAgain() }
    reviewCredit(of: node, now: now, into: &effects)
    // Stating the limit again with every reading would double the traffic.
    let isFirst =
      accounts[node]?.number == 0 || (accounts[node]?.journal.charges.count == 1 && charge.record.reading == nil)
    proceed(node, restating: isFirst, now: now, into: &effects)
  }

  private mutating func noteCharge(_ trade: TradeID, of node: NodeID) {
    guard let charge = accounts[node]?.journal.charges[trade] else { return }
    accounts[node]?.recovery.note(charge, after: restore, policy.rules)
    credit.note(charge, of: node)
    if ownKeys.contains(charge.sale.terms.provider) { claims.noteSale(charge.sale) }
  }

  private mutating func noteFunds(of node: NodeID, now: Timestamp) {
    updateCover(of: node, now: now)
    guard let account = accounts[node] else { return }
    let limit = account.theirConditions?.limitMicros ?? .max
    let journal = account.journal
    let pending = pendingClaimMicros(with: node)
    let creditTaken = journal.creditTaken - pending.outgoing - depositMicros(with: node)
    let mayBuy = creditTaken < max(1, limit) && journal.creditPauses.bought == 0
    var funds = Funds(journal, keys: account.keys, depositMicros: account.coverMicros, mayBuy: mayBuy)
    funds.debt -= Int128(pending.incoming)
    funds.discount(passedOnMicros: resalePurchaseMicros(of: node), in: journal)
    // An advance in a channel still shows that the renter is ahead, so Lightning can take over from a deposit.
    funds.countLightning(in: account, hasWallet: payer.lightning.wallet != nil)
    countAdvancesAsDeposits(in: &funds, of: journal, now: now)
    credit.note(funds, of: node)
  }

  mutating func reviewCredit(of node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    noteFunds(of: node, now: now)
    credit.review(node, now: now, into: &effects)
  }

  // MARK: What follows

  /// Writes, sends and dials what is due for an account.
  mutating func proceed(_ node: NodeID, restating: Bool = true, now: Timestamp, into effects: inout [AccountEffect]) {
    // Taken out, so that changing it copies none of its history.
    guard var account = accounts.removeValue(forKey: node) else { return }
    defer { accounts[node] = account }
    readdressPayments(in: &account)
    payer.review(&account, in: payerContext, now: now, into: &effects)
    if restating { stateConditions(in: &account, now: now) }
    if let write = account.takeWrite(own: own) {
      effects.append(.write(write.rows, of: node, revision: write.revision))
    }
    if metNodes.contains(node) {
      noteComparison(of: &account, into: &effects)
      if var message = account.takeMessage(backoff: policy.rules.backoff, now: now) {
        payer.complete(&message, for: account, in: payerContext)
        effects.append(.send(message, to: node))
      }
    }
    calls.review(&account, own: own, isUncompared: doubt(about: account) == .notCompared, now: now)
  }

  /// Signs new conditions where the last ones no longer hold.
  private mutating func stateConditions(in account: inout Account, now: Timestamp) {
    let node = account.node
    let last = account.record.conditions[own]?.statement
    let isRecovering = restore != nil && account.recovery.stage == nil
    // The lost conditions have the account's number and say whether there were readings. New ones would replace them.
    if isRecovering, last == nil, account.theirs == nil { return }
    if account.number == 0, account.isOpen { account.number = numbers.take(preferring: last?.number) }
    let status = credit.status(of: node)
    let mayHaveMetered = last?.terms?.isMetered ?? (restore != nil && !account.recovery.unproven.isEmpty)
    let terms = SalesTerms(
      admission: status.admission, earlyEnd: policy.earlyEnd,
      coverWithinMilliseconds: policy.rules.coverWithinMilliseconds, isMetered: policy.hasWorker || mayHaveMetered)
    let disclosure = Disclosure(in: account, policy, admission: status.admission)
    var conditions = Conditions(
      reader: node, time: last?.time ?? .zero, limitMicros: status.limitMicros,
      pauseAfterMilliseconds: policy.rules.pauseAfterMilliseconds,
      endAfterMilliseconds: policy.rules.endAfterMilliseconds, number: account.number, methods: disclosure.methods,
      business: disclosure.business, terms: terms)
    let mayBePaid = account.hasClaims || !account.record.channels.isEmpty
    if mayBePaid { conditions.deposits = wallets.presentTerms }
    guard conditions != last else { return }
    conditions.time = max(now, conditions.time + 1)
    account.add(conditions.signed(by: identity, network: network))
  }

  /// A resting node makes fewer calls. One that wakes asks at once about its unpaid balances.
  mutating func setResting(_ isResting: Bool) {
    calls.setResting(isResting)
    guard !isResting else { return }
    for node in accounts.keys where accounts[node]?.journal.hasUnpaidBalance == true {
      accounts[node]?.nextCall = .zero
    }
  }
}

/// The numbers of accounts. Each is given to one owner at a time.
struct AccountNumbers: Sendable {
  private var taken: Set<Int64> = []
  private var last: Int64 = 0

  /// Marks a number as used.
  ///
  /// - Returns: whether it was free.
  mutating func reserve(_ number: Int64) -> Bool {
    guard Conditions.numbers.contains(number) else { return false }
    last = max(last, number)
    return taken.insert(number).inserted
  }

  /// A free number; 0 when there is none. Numbers that were released are reused last.
  mutating func take(preferring wanted: Int64?) -> Int64 {
    if let wanted, reserve(wanted) { return wanted }
    guard taken.count < Conditions.numbers.count else { return 0 }
    repeat { last = last % Conditions.numbers.upperBound + 1 } while !taken.insert(last).inserted
    return last
  }

  mutating func release(_ number: Int64) { taken.remove(number) }
}
