import Leases
import Market
import NodeCore
import NodeCrypto
import Payments
import Records

/// Decides what renters may cost this node: each one alone, and all strangers together.
///
/// Keys are free, so a limit for each key protects nobody. Every stranger's credit therefore comes out of one budget, and
/// so does the value of the hours that it keeps off the market without paying for them.
struct CreditCore: Sendable {
  /// What the budget for strangers still allows.
  private enum BudgetState {
    /// A new stranger gets its full credit.
    case open
    /// New sales have to be covered in full.
    case low
    /// Hours are no longer held for strangers who do not pay.
    case spent
  }

  private var policy = MoneyPolicy()
  /// By present key. For look-up, or to be sorted.
  private var renters: [NodeID: Renter] = [:]
  private var spent: Int128 = 0
  /// The part of that which the wallet has paid for renters' deposits.
  private var unearnedGasMicros: Int64 = 0
  private var reviewedState = BudgetState.open
  /// When each closed lease stops counting.
  private var expiries = Schedule<TradeID>()
  private var owners: [TradeID: NodeID] = [:]
  private var limits = CreditLimits()
  private var hasNewLimits = false

  /// What strangers have taken of the budget, in micro-units.
  var spentMicros: Int64 { Int64(jsonClamping: spent) }

  private var budgetLeft: Int128 { Int128(policy.strangersMicros) - spent }

  private var budgetState: BudgetState {
    budgetLeft < 0 ? .spent : budgetLeft < policy.strangerMicros ? .low : .open
  }

  func status(of node: NodeID) -> CreditStatus {
    let renter = renters[node] ?? Renter(keys: [node])
    return renter.status(policy, budget: budgetLeft + renter.share)
  }

  /// Whether a renter can buy more than it has covered, once it has paid ahead by Lightning.
  func sellsAsPaid(to node: NodeID) -> Bool {
    let renter = renters[node] ?? Renter(keys: [node])
    return renter.mayPayAsItGoes(policy, budget: budgetLeft + renter.share)
  }

  /// What is left of a renter's credit and advance payments, which is negative beyond its limit, and its deposits.
  func spareFunds(of node: NodeID) -> (creditMicros: Int64, depositMicros: Int64) {
    let renter = renters[node] ?? Renter(keys: [node])
    let credit = renter.spareCredit(policy, budget: budgetLeft + renter.share)
    return (Int64(jsonClamping: credit), Int64(jsonClamping: renter.funds.deposit))
  }

  func funds(of node: NodeID) -> Funds? { renters[node]?.funds }

  /// The cover of a sold lease, as it was last decided.
  func cover(of trade: TradeID) -> Cover? { owners[trade].flatMap { renters[$0]?.commitments.items[trade]?.cover } }

  // MARK: Facts

  mutating func note(_ funds: Funds, of node: NodeID) { renters[node, default: Renter(keys: [node])].funds = funds }

  /// Notes what a lease costs, with its charge if it has one yet.
  mutating func note(_ booking: Booking, _ charge: Charge?, of node: NodeID) {
    let sale = booking.sale
    let rules = policy.rules
    // A lease is reviewed once for each reading, and its hours can be sold again from the next slot on.
    let exit = rules.readingMilliseconds + rules.saleLeadMilliseconds + rules.slotMilliseconds
    var item =
      renters[node]?.commitments.items[sale.trade]
      ?? Commitments.Item(booking: booking, exitMicros: sale.micros(from: .zero, to: .zero + exit))
    item.booking = booking
    if booking.awaitsCover { item.hasAwaitedCover = true }
    renters[node, default: Renter(keys: [node])].commitments.set(sale.trade, to: item)
    owners[sale.trade] = node
    if !item.isActive { expiries.set(sale.trade, to: booking.stopTime + MoneyPolicy.strangerMemoryMilliseconds) }
    if let charge { note(charge, of: node) }
  }

  /// Notes what has been billed for a lease.
  mutating func note(_ charge: Charge, of node: NodeID) {
    guard var item = renters[node]?.commitments.items[charge.sale.trade] else { return }
    item.billedMicros = charge.billedMicros
    item.readingTime = charge.record.reading?.time ?? .zero
    renters[node]?.commitments.set(charge.sale.trade, to: item)
  }

  /// Moves a renter's leases to its new key.
  mutating func rename(_ old: NodeID, to new: NodeID) {
    guard let former = renters.removeValue(forKey: old) else { return }
    spent -= former.share
    for (trade, item) in former.commitments.items {
      renters[new, default: Renter(keys: [new])].commitments.set(trade, to: item)
      owners[trade] = new
    }
    limits.buyers[old] = CreditLimits.Allowance.none
    hasNewLimits = true
  }

  /// Forgets a node that has no leases and that the policy does not name.
  mutating func forget(_ node: NodeID) {
    let isNamed = policy.known.contains(node) || policy.allowed.contains(node) || policy.blocked.contains(node)
    guard !isNamed, renters[node]?.commitments.items.isEmpty == true else { return }
    renters[node] = nil
    limits.buyers[node] = nil
    limits.providers.remove(node)
  }

  // MARK: Decisions

  mutating func apply(
    _ policy: MoneyPolicy, presentKey: (NodeID) -> NodeID, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    self.policy = policy
    for key in policy.known.union(policy.allowed).union(policy.blocked) {
      renters[presentKey(key), default: Renter(keys: [presentKey(key)])].funds.keys.insert(key)
    }
    hasNewLimits = true
    reviewAll(now: now, into: &effects)
    publishLimits(into: &effects)
  }

  /// Decides the cover of a renter's leases and how much more it may buy.
  ///
  /// - Complexity: O(the renter's uncovered and enterable leases); O(renters) when the budget's state changes.
  mutating func review(_ node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    reviewLeases(of: node, now: now, into: &effects)
    if budgetState != reviewedState { reviewAll(now: now, into: &effects) }
    updateAllowance(of: node)
    publishLimits(into: &effects)
  }

  /// Counts the gas that renters' deposits have cost beyond what they have earned.
  mutating func note(unearnedGasMicros micros: Int64, now: Timestamp, into effects: inout [AccountEffect]) {
    guard micros != unearnedGasMicros else { return }
    spent += Int128(micros - exchange(&unearnedGasMicros, with: micros))
    if budgetState != reviewedState { reviewAll(now: now, into: &effects) }
    publishLimits(into: &effects)
  }

  /// Lets old leases stop counting against the budget.
  mutating func expire(now: Timestamp, into effects: inout [AccountEffect]) {
    for trade in expiries.takeDue(now: now) {
      guard let node = owners.removeValue(forKey: trade) else { continue }
      renters[node]?.commitments.set(trade, to: nil)
      review(node, now: now, into: &effects)
    }
  }

  private mutating func reviewAll(now: Timestamp, into effects: inout [AccountEffect]) {
    let nodes = renters.keys.sorted()
    reviewedState = budgetState
    for node in nodes { reviewLeases(of: node, now: now, into: &effects) }
    for node in nodes { updateAllowance(of: node) }
  }

  private mutating func reviewLeases(of node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    spent -= renters[node]?.share ?? 0
    let policy = policy
    let budget = budgetLeft
    let changed = renters[node]?.review(policy, budget: budget, now: now) ?? []
    spent += renters[node]?.share ?? 0
    effects += changed.map(AccountEffect.cover)
  }

  private var newcomerAllowance: CreditLimits.Allowance { Renter(keys: []).allowance(policy, budget: budgetLeft) }

  private mutating func updateAllowance(of node: NodeID) {
    guard let renter = renters[node] else { return }
    let allowance = renter.allowance(policy, budget: budgetLeft + renter.share)
    let listed = allowance == newcomerAllowance ? nil : Optional(allowance)
    let isStopped = !renter.funds.mayBuy
    // The node's core deducts each sale from an amount, so an amount is sent again even if it has not changed.
    let isAmount = allowance != .any && allowance != .none
    guard listed != limits.buyers[node] || isAmount || isStopped != limits.providers.contains(node) else { return }
    limits.buyers[node] = listed
    if isStopped { limits.providers.insert(node) } else { limits.providers.remove(node) }
    hasNewLimits = true
  }

  private mutating func publishLimits(into effects: inout [AccountEffect]) {
    guard hasNewLimits || limits.otherBuyers != newcomerAllowance else { return }
    hasNewLimits = false
    limits.otherBuyers = newcomerAllowance
    effects.append(.limits(limits))
  }
}
