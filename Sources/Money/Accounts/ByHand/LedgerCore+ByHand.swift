import Leases
import Market
import NodeCrypto
import Payments
import ProviderTerms
import Records
import Settlement

/// Money for trades that no worker delivers. When the hours are over, the provider bills all of them with one reading.
/// No node can see whether they were delivered, so only the buyer's owner signs it.
extension LedgerCore {
  private static let comparisonRetryMilliseconds: TimeSpan = 60_000

  /// Our offers that sell on the hours of a purchase.
  public func sublets(of trade: TradeID) -> Set<OrderID> { byHand.sublets[trade] }

  /// The purchases of which this node has offered hours again, in any order.
  public var subletPurchases: some Collection<TradeID> { byHand.sublets.keys }

  /// Whether a trade is known to have no lease.
  public func isByHand(_ sale: Sale) -> Bool {
    guard leases.lease(sale.trade) == nil, let charge = accounts.charge(of: sale) else { return false }
    if charge.isBilled { return charge.isByHand }
    return sale.terms.provider == own || deliveries[sale.terms.provider].map { $0 != .worker } == true
  }

  /// Whether this node can still cancel such a purchase. Hours that it has put on sale may belong to a buyer by now.
  public func canCancelByHand(_ sale: Sale, now: Timestamp) -> Bool {
    sale.terms.buyer == own && isByHand(sale) && accounts.charge(of: sale)?.isByHand == false
      && byHand.sublets[sale.trade].isEmpty && now < min(sale.terms.start, rules.freeHoldEnd(of: sale))
  }

  /// Notes the trades from before the first start, which are never billed.
  mutating func startBillingByHand(into effects: inout [LedgerEffect]) {
    guard accounts.lastUnbilledDeadline == nil else { return }
    let deadline = startingTrades.map(\.sale.terms.deadline).max() ?? .zero
    accounts.lastUnbilledDeadline = deadline
    effects.append(.write([StoredRow(lastUnbilledDeadline: deadline)], nil))
  }

  /// Call it before a trade is taken up, which consumes its stored lease.
  mutating func expectBill(for sale: Sale) {
    guard sale.terms.provider == own, savedLeases[sale.trade] == nil, accounts.getsBillByHand(sale) else { return }
    byHand.bill(sale, at: sale.terms.end)
  }

  mutating func billByHand(now: Timestamp, into effects: inout [LedgerEffect]) {
    for sale in byHand.takeDueSales(now: now) {
      let mayHaveLostLease = accounts.policy.hasWorker && predatesRestore(sale)
      guard leases.lease(sale.trade) == nil, !mayHaveLostLease, let charge = accounts.charge(of: sale),
        charge.record.reading == nil, charge.record.agreedEnd == nil, charge.record.providerEndStatement == nil
      else { continue }
      // The buyer may have a cancellation that the restore has lost.
      guard !predatesRestore(sale) || !accounts.awaitsComparison(with: sale.terms.buyer) else {
        byHand.bill(sale, at: now + Self.comparisonRetryMilliseconds)
        continue
      }
      let bill = SignedReading(
        Reading(billingByHand: sale), by: accounts.identity, as: .provider, network: accounts.network)
      add(charge.adding { $0.insert(bill) }, now: now, into: &effects)
    }
  }

  /// Does what follows once a trade's documents are on disk.
  mutating func reviewByHand(_ sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard leases.lease(sale.trade) == nil, let charge = accounts.charge(of: sale), charge.isByHand else { return }
    activity.noteChange(of: [sale.trade])
    guard sale.terms.provider == own else { return }
    let isTimely = now <= min(sale.terms.start, rules.freeHoldEnd(of: sale)) + rules.skewMilliseconds
    if charge.record.agreedEnd != nil {
      if now < sale.terms.end { effects.append(.cancelled(sale)) }
    } else if charge.record.reading != nil {
      // A stranger's debt counts against the budget for all strangers.
      guard now < sale.terms.end + MoneyPolicy.strangerMemoryMilliseconds else { return }
      post(.booked(Booking(past: sale, record: charge.record, notes: nil, rules)), now: now, into: &effects)
    } else if isTimely, let claim = charge.record.renterEndStatement {
      let agreed = claim.countersigned(by: accounts.identity, as: .provider, network: accounts.network)
      add(charge.adding { $0.insert(agreed) }, now: now, into: &effects)
    }
  }

  /// Makes one rental of trades from a provider's adjacent offers, as their setups do for leases.
  mutating func joinByHand(_ sale: Sale) {
    let adjacent = byHand.link(sale)
    // A buyer knows which trade its bid continues. That wins over a purchase that merely starts at the same time.
    let named = extensions[sale.terms.bid]?.lease.flatMap { sales[$0] }
    guard let former = named ?? adjacent, former.terms.offer != sale.terms.offer, former.canContinue(in: sale),
      accounts.charge(of: former)?.record.hasEnd == false, rentals.rentalID(of: sale.trade) == sale.trade
    else { return }
    let displaced = rentals.sales(after: former)
    guard named != nil || displaced.isEmpty else { return }
    rentals.split(after: former)
    rentals.join(sale, after: former)
    activity.noteChange(of: [former.trade, sale.trade] + displaced.map(\.trade))
  }

  // MARK: The buyer's owner

  mutating func cancelByHand(_ sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) throws(DocumentError) {
    guard canCancelByHand(sale, now: now), let charge = accounts.charge(of: sale) else {
      throw .cannotSign("trade \(sale.trade.short()) can no longer be cancelled; `resell` offers its hours to others")
    }
    let end = SignedEnd(
      End(cancellingByHand: sale, at: now), by: accounts.identity, as: .renter, network: accounts.network)
    add(charge.adding { $0.insert(end) }, now: now, into: &effects)
  }

  /// Signs that the hours of a trade were delivered. Doing it again changes nothing.
  mutating func confirmByHand(_ sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) throws(DocumentError) {
    let provider = accounts.presentKey(of: sale.terms.provider)
    let journal = accounts.journal(of: provider)
    guard let charge = journal.charges[sale.trade], !journal.isSold(charge), charge.isByHand,
      charge.record.reading != nil
    else {
      let advice =
        accounts.getsBillByHand(sale)
        ? "its provider sends one when its hours are over"
        : "it is from before 0.4.0, so admit its price with `correct`"
      throw .cannotSign("trade \(sale.trade.short()) has no bill to confirm; \(advice)")
    }
    let openMicros = journal.unconfirmedMicros(of: charge)
    guard let bill = charge.record.unconfirmedReading, openMicros > 0 else { return }
    guard !accounts.waitingPayments.contains(where: { $0.kind == .correction && $0.payer == provider }) else {
      throw .cannotSign("\(provider.short()) has not signed your correction yet, which may be for the same hours")
    }
    if sale.terms.buyer == own, openMicros == charge.billedMicros - charge.agreedMicros {
      let agreed = bill.countersigned(by: accounts.identity, as: .renter, network: accounts.network)
      return add(charge.adding { $0.insert(agreed) }, now: now, into: &effects)
    }
    // A reading is signed for all of its hours, and only by the key that has bought them.
    var remainder = accounts.draft(.correction, with: provider, micros: openMicros, now: now)
    remainder.note = "trade \(sale.trade.short())"
    try perform(.note(remainder), now: now, into: &effects)
  }

  private mutating func add(_ charge: Charge, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard let node = accounts.counterparty(of: AccountEntry.charge(charge).parties) else { return }
    var produced: [AccountEffect] = []
    accounts.add(.charge(charge), to: node, now: now, into: &produced)
    forward(produced, now: now, into: &effects)
  }
}

extension AccountCore {
  /// Trades from before the first start may have been settled outside the accounts, so they are never billed.
  public func getsBillByHand(_ sale: Sale) -> Bool { sale.terms.deadline > lastUnbilledDeadline ?? .maximum }
}
