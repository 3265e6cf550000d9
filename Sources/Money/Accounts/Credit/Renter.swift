import Leases
import Market
import NodeCore
import NodeCrypto
import Payments
import Settlement

/// One renter's credit with this node: its funds, its leases, and its share of the budget for strangers.
struct Renter: Sendable {
  var funds: Funds
  var commitments = Commitments()
  /// What it takes of the budget for strangers.
  private(set) var share: Int128 = 0
  /// The stranger's credit that its debt and its leases use. Nobody who comes later can take it away.
  private var granted: Int128 = 0
  private var isRevoked = false
  private var isRequiredInFull = false

  init(keys: Set<NodeID>) { funds = Funds(keys: keys) }

  /// Early entry is free, but counts until the renter has paid for as much.
  private var unearnedEarlyEntry: Int128 { max(0, commitments.early - funds.paidForLeases) }

  /// What counts against its limit.
  private var owed: Int128 { funds.debt + unearnedEarlyEntry - funds.deposit }

  /// The value of hours that it has kept off the market, beyond what it has paid.
  private func unpaidHours(withExits: Bool) -> Int128 {
    max(0, commitments.held + (withExits ? commitments.exits : 0) - funds.paid)
  }

  /// The stranger's credit that it can have, out of what the others leave of the budget.
  private func strangerCredit(_ policy: MoneyPolicy, budget: Int128, withExits: Bool = false) -> Int128 {
    let used = owed - policy.earnedCredit(funds)
    let available = budget - unpaidHours(withExits: withExits)
    return max(0, min(Int128(policy.strangerMicros), max(used, granted, available)))
  }

  private func limit(_ policy: MoneyPolicy, budget: Int128) -> Int128 {
    if policy.isKnown(funds.keys) { return Int128(policy.knownMicros) }
    return policy.earnedCredit(funds) + strangerCredit(policy, budget: budget)
  }

  /// What it may owe on top of its debt. Unlike its limit, this gives it nothing that the budget does not have.
  func spareCredit(_ policy: MoneyPolicy, budget: Int128) -> Int128 {
    let affordable = policy.earnedCredit(funds) + max(0, budget - unpaidHours(withExits: false))
    let limit = limit(policy, budget: budget)
    return (policy.isKnown(funds.keys) ? limit : min(limit, affordable)) - funds.debt - unearnedEarlyEntry
  }

  /// Whether a prepayment lets it buy more than that covers. The hours that it could leave unpaid come out of the budget.
  func mayPayAsItGoes(_ policy: MoneyPolicy, budget: Int128) -> Bool {
    policy.admits(funds.keys) && (policy.isKnown(funds.keys) || budget > unpaidHours(withExits: false))
  }

  private func admission(_ policy: MoneyPolicy, budget: Int128) -> SalesTerms.Admission {
    guard policy.admits(funds.keys) else { return .refused }
    if funds.hasPrepaid, mayPayAsItGoes(policy, budget: budget) { return .onCredit }
    let fullCredit = policy.isKnown(funds.keys) ? policy.knownMicros : policy.strangerMicros
    return fullCredit > 0 && limit(policy, budget: budget) >= fullCredit ? .onCredit : .coveredOnly
  }

  /// How large a sale it may make.
  ///
  /// - Parameter budget: what the other strangers leave of the budget.
  func allowance(_ policy: MoneyPolicy, budget: Int128) -> CreditLimits.Allowance {
    let unused = limit(policy, budget: budget) - owed
    switch admission(policy, budget: budget) {
    case .refused: return .none
    case .onCredit: return unused > 0 && !funds.isPaused ? .any : .none
    case .coveredOnly:
      // Otherwise one advance payment could hold hours again and again.
      let spare = unused - commitments.reserved - commitments.unreserved - unpaidHours(withExits: false)
      return spare > 0 ? .upTo(micros: Int64(jsonClamping: spare)) : .none
    }
  }

  func status(_ policy: MoneyPolicy, budget: Int128) -> CreditStatus {
    // The renter does not count early entry, so it is told a limit that leaves it out.
    let stated = max(0, limit(policy, budget: budget) - unearnedEarlyEntry)
    return CreditStatus(
      limitMicros: Int64(stated), admission: admission(policy, budget: budget),
      sells: allowance(policy, budget: budget) != .none, buys: funds.mayBuy)
  }

  // MARK: Deciding

  /// Shares the renter's funds among its leases, and updates its share of the budget.
  ///
  /// - Parameter budget: what the other strangers leave of the budget.
  /// - Returns: the leases whose cover has changed, ascending.
  mutating func review(_ policy: MoneyPolicy, budget: Int128, now: Timestamp) -> [TradeID] {
    let isKnown = policy.isKnown(funds.keys)
    let earned = policy.earnedCredit(funds)
    let wasRequiredInFull = isRequiredInFull
    isRequiredInFull = admission(policy, budget: budget) == .coveredOnly
    var limit = limit(policy, budget: budget)
    let isPooled = funds.topsUp && !isRequiredInFull && limit - owed < commitments.reserved + commitments.unreserved
    let pooledUntil = isPooled ? now + policy.rules.immediateMilliseconds : nil
    commitments.reserve(from: limit - owed, poolingUntil: pooledUntil, now: now)
    if !isKnown {
      // What ending its uncovered leases would lose comes out of the budget before any more credit does.
      let promised = min(limit, owed + commitments.reserved)
      limit = max(promised, earned + strangerCredit(policy, budget: budget, withExits: true))
    }
    let spare = limit - owed - commitments.reserved
    // A stranger can withdraw its deposit after the free time, so that comes out of the budget.
    let spareForGifts =
      isKnown || funds.deposit == 0 ? spare : min(spare, max(0, spare - funds.deposit) + max(0, budget))
    let earlyEntry = earlyEntry(spare: spareForGifts, policy.rules, now: now)

    let wanted = owed + commitments.reserved + commitments.unreserved + earlyEntry.micros
    let isStranger = !isKnown && !commitments.items.isEmpty
    granted = isStranger ? max(0, min(wanted, limit) - earned) : 0
    let unpaidHours = isStranger ? unpaidHours(withExits: true) : 0
    let beyondCredit = isStranger && funds.hasChannel ? max(0, owed + funds.deposit - earned - granted) : 0
    share = granted + unpaidHours + beyondCredit

    // The cover of a running lease that is paid for depends only on the two flags.
    var affected = commitments.changed.union(commitments.dueAndUncovered).union(commitments.enterable)
    let wasRevoked = isRevoked
    isRevoked = unpaidHours > 0 && share > budget
    if isRevoked != wasRevoked { affected.formUnion(commitments.uncovered) }
    if isRevoked != wasRevoked || isRequiredInFull != wasRequiredInFull { affected.formUnion(commitments.due) }
    commitments.changed = []
    let runsOut = commitments.runOutTime(of: spare, now: now)
    return affected.sorted().compactMap { trade in
      guard let item = commitments.items[trade], item.isActive else { return nil }
      let extent: Cover.Extent = item.isCovered ? .full : .partial(runsOut: item.booking.phase == .due ? runsOut : nil)
      var cover = Cover(extent: extent, earlyEntryMilliseconds: earlyEntry.milliseconds[trade] ?? 0)
      cover.isRequiredInFull = isRequiredInFull
      cover.isRevoked = isRevoked
      guard cover != item.cover else { return nil }
      commitments.noteTold(trade, cover)
      return trade
    }
  }

  /// How long before its window each due lease may be entered, and the value of all that time.
  private func earlyEntry(spare: Int128, _ rules: LeaseRules, now: Timestamp)
    -> (milliseconds: [TradeID: TimeSpan], micros: Int128)
  {
    let sales = commitments.enterable.compactMap { commitments.items[$0]?.booking.sale }
    guard !sales.isEmpty, spare > 0 else { return ([:], 0) }
    // A lease that is paid as it goes needs something left to start with.
    let budget = commitments.dueAndUncovered.isEmpty ? spare : spare / 2
    var milliseconds: [TradeID: TimeSpan] = [:]
    var micros: Int128 = 0
    for sale in sales {
      let hourly = max(1, Int128(sale.terms.price.micros) * Int128(sale.terms.gpus))
      let seconds = budget / Int128(sales.count) * 3600 / hourly
      let affordable = TimeSpan(min(seconds * 1000, Int128(rules.earlyMilliseconds)))
      milliseconds[sale.trade] = affordable
      micros += Int128(sale.micros(from: max(now, sale.terms.start - affordable), to: sale.terms.start))
    }
    return (milliseconds, micros)
  }
}
