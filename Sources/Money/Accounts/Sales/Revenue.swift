import Invoicing
import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// What one owner of an account has earned from the other, and how much of that is paid. Amounts are in micro-units and
/// include tax.
///
/// Revenue is the sum of the seller's ``SalesEntry``s. Only a correction lowers it. A refund lowers what is paid, and
/// only after it has used up the buyer's advance.
public struct Revenue: Sendable {
  /// The figures of one trade.
  public struct Trade: Hashable, Sendable {
    /// Its reading, its withheld hours and what the buyer has admitted for it, less discounts.
    public fileprivate(set) var micros: Int64 = 0
    /// The part of that which is paid. Forgiven debt is not money.
    public fileprivate(set) var paidMicros: Int64 = 0

    /// What the buyer still owes for it.
    public var unpaidMicros: Int64 { micros - paidMicros }
  }

  /// What claims mean for an account.
  struct Claims {
    /// The trades whose proceeds belong to a reseller or a lender.
    var resales: Set<TradeID> = []
    /// What has been reported as paid for each trade.
    var reportedMicros: [TradeID: Int64] = [:]
    /// The prices and repayments that the buyer is charged and that have not taken effect.
    var pendingMicros: Int64 = 0
  }

  /// An amount that the buyer was charged.
  private struct Debt {
    /// Its index among the entries; nil if it is no sale.
    var entry: Int?
    /// When its trade begins.
    var start: Timestamp?
    var trade: TradeID?
    /// When the amount became final. Debts are paid in this order, so a running lease cannot undo a payment.
    let time: Timestamp
    let micros: Int64
    var discountMicros: Int64 = 0
    var paidMicros: Int64 = 0

    var openMicros: Int64 { micros - discountMicros - paidMicros }
  }

  private let entries: [SalesEntry]
  private var debts: [Debt] = []
  private var trades: [TradeID: Trade] = [:]
  /// What the buyer has paid beyond its debts.
  private var advanceMicros: Int64 = 0

  /// - Complexity: O(n log n) in the account's entries, and O(n) more for each correction.
  init(of seller: AccountSide, in journal: Journal, entries: [SalesEntry], claims: Claims, _ rules: LeaseRules) {
    self.entries = entries
    addSales(in: journal)
    addAdmissions(to: seller, in: journal, rules)
    addFinancing(owedTo: seller, in: journal)
    debts.sort { $0.time < $1.time }
    applyDiscounts(sparing: claims.resales)
    let owedMicros = journal.debtMicros(to: seller)
    let fundsMicros = debts.sum(\.openMicros) - owedMicros + claims.pendingMicros
    applyPayments(max(0, fundsMicros), reportedMicros: claims.reportedMicros)
    for debt in debts {
      guard let trade = debt.trade else { continue }
      trades[trade, default: Trade()].micros += debt.micros - debt.discountMicros
      trades[trade, default: Trade()].paidMicros += debt.paidMicros
    }
  }

  /// The figures of a trade; zero for one that the seller has not sold.
  public subscript(trade: TradeID) -> Trade { trades[trade] ?? Trade() }

  /// The entries, each with what an invoice has to ask for.
  var billableItems: [BillableItem] {
    var dueMicros = entries.map { _ in Int64(0) }
    var advance = advanceMicros
    for debt in debts {
      guard let entry = debt.entry else { continue }
      // A discount gets a credit note, so it stays due on the invoice unless the buyer has paid it too.
      dueMicros[entry] += debt.openMicros + debt.discountMicros - advance.take(atMost: debt.discountMicros)
    }
    return zip(entries, dueMicros).map { entry, due in
      var item = entry.billableItem
      item.dueMicros = due
      return item
    }
  }

  // MARK: Debts

  private mutating func add(_ micros: Int64, of entry: Int, for charge: Charge?, at time: Timestamp) {
    guard micros > 0 else { return }
    debts.append(
      Debt(entry: entry, start: charge?.sale.terms.start, trade: charge?.sale.trade, time: time, micros: micros))
  }

  private mutating func addSales(in journal: Journal) {
    for (index, entry) in entries.enumerated() {
      switch entry.source {
      case .lease(let charge):
        add(entry.micros, of: index, for: charge, at: charge.finalTime)
      case .withheldHours(let posting, let micros):
        add(micros, of: index, for: posting.lease.flatMap { journal.charges[$0] }, at: posting.time)
      case .resale(let posting, _):
        // The rest of a pledge's proceeds has gone to the lender.
        add(posting.micros, of: index, for: nil, at: posting.time)
      case .unmeteredSale, .correction:
        continue
      }
    }
  }

  /// A correction names no trade. An admitted debt belongs to the oldest trades that no reading covers, and then to
  /// hours that were delivered by hand and waived. Otherwise a claim would get nothing of what was paid for those.
  private mutating func addAdmissions(to seller: AccountSide, in journal: Journal, _ rules: LeaseRules) {
    guard entries.contains(where: { if case .unmeteredSale = $0.source { true } else { false } }) else { return }
    let charges = journal.charges.values.filter { journal.provider(of: $0) == seller }
      .sorted { ($0.finalTime, $0.sale.trade) < ($1.finalTime, $1.sale.trade) }
    let waived = charges.filter { $0.isByHand && journal.waived[$0.sale.trade] != nil }
    var uncovered = charges.map { charge in
      min(journal.uncoveredMicros(of: charge), max(0, charge.sale.terms.total.micros - journal.cost(of: charge)))
    }
    uncovered += waived.map { max(0, $0.billedMicros - journal.cost(of: $0) - journal.uncoveredMicros(of: $0)) }
    let candidates = charges + waived
    for (index, entry) in entries.enumerated() {
      guard case .unmeteredSale(let admission) = entry.source else { continue }
      var left = admission.micros
      for (position, charge) in candidates.enumerated() where charge.wasProposed(by: admission.time, rules) {
        let micros = left.take(atMost: uncovered[position])
        uncovered[position] -= micros
        add(micros, of: index, for: charge, at: admission.time)
      }
      add(left, of: index, for: nil, at: admission.time)
    }
  }

  /// Adds what a provider owes for loans and shares. Prices and repayments are left out: they take effect by being
  /// paid, so the balance never consists of them.
  private mutating func addFinancing(owedTo seller: AccountSide, in journal: Journal) {
    let sold = Set(entries.compactMap { $0.posting?.key })
    for posting in journal.postings(owedTo: seller) where !posting.kind.isCharge && !sold.contains(posting.key) {
      debts.append(Debt(time: posting.time, micros: posting.micros))
    }
  }

  // MARK: Discounts and payments

  private mutating func applyDiscounts(sparing resales: Set<TradeID>) {
    for (index, entry) in entries.enumerated() {
      switch entry.source {
      case .correction(let discount): apply(discount, sparing: resales)
      case .unmeteredSale: reverseDiscounts(by: index)
      case .lease, .withheldHours, .resale: continue
      }
    }
  }

  /// A discount lowers the latest sales that had begun, then the following ones. Resold hours are somebody else's
  /// revenue, so they are lowered after the seller's own.
  private mutating func apply(_ discount: Payment, sparing resales: Set<TradeID>) {
    var own: [Int] = []
    var resold: [Int] = []
    var following: [Int] = []
    for (index, debt) in debts.enumerated() where debt.entry != nil {
      if discount.time < min(debt.time, debt.start ?? .maximum) {
        following.append(index)
      } else if let trade = debt.trade, resales.contains(trade) {
        resold.append(index)
      } else {
        own.append(index)
      }
    }
    var left = discount.micros
    for index in (resold + own).reversed() + following {
      debts[index].discountMicros += left.take(atMost: debts[index].openMicros)
    }
  }

  /// What a buyer admits beyond its trades takes back the latest discounts on them.
  private mutating func reverseDiscounts(by entry: Int) {
    guard let admission = debts.firstIndex(where: { $0.entry == entry && $0.trade == nil }) else { return }
    for index in debts.indices.reversed() where debts[index].trade != nil {
      let room = debts[admission].openMicros
      let reversed = debts[index].discountMicros.take(atMost: room)
      debts[admission].discountMicros += reversed
    }
  }

  /// Money that was reported to a claim stays with its trade, even if an older reading is signed late.
  private mutating func applyPayments(_ fundsMicros: Int64, reportedMicros: [TradeID: Int64]) {
    var funds = fundsMicros
    var reported = reportedMicros
    for (index, debt) in debts.enumerated() {
      guard let trade = debt.trade, let kept = reported[trade]?.take(atMost: debt.openMicros) else { continue }
      debts[index].paidMicros = funds.take(atMost: kept)
    }
    for (index, debt) in debts.enumerated() { debts[index].paidMicros += funds.take(atMost: debt.openMicros) }
    advanceMicros = funds
  }
}

extension Journal {
  /// What the buyer owes a seller; negative if it has paid ahead. What the seller has paid ahead for leases of its own,
  /// or for readings that it has not signed, is left out, because that returns none of the buyer's money.
  fileprivate func debtMicros(to seller: AccountSide) -> Int64 {
    let sums = seller == .own ? agreed : agreed.mirrored
    let paidAhead = max(0, sums.paid - sums.bought - sums.payable)
    let sellersLeases = seller == .own ? bookedMicros + unconfirmed.bought : soldAheadMicros + unconfirmed.sold
    return sums.net - min(sellersLeases, paidAhead)
  }
}

extension Charge {
  fileprivate var finalTime: Timestamp { max(sale.terms.start, stopTime) }
}
