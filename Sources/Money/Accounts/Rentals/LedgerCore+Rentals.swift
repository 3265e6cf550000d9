import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// Derives rentals from the leases and the charges. Charges are permanent, so a rental's bill is complete at any age.
extension LedgerCore {
  /// The rental that a lease belongs to.
  ///
  /// - Complexity: O(its leases).
  public func rental(of sale: Sale, now: Timestamp) -> Rental {
    let journal = accounts.journal(of: counterparty(in: sale))
    var parts: [Rental.Part] = []
    var bill = RentalBill()
    for member in sales(inRentalOf: sale) {
      let part = part(member, charge: journal.charges[member.trade], isExtension: !parts.isEmpty, now: now)
      parts.append(part)
      add(part, from: journal, to: &bill, now: now)
    }
    return Rental(parts: parts, bill: bill)
  }

  /// The id of the rental of each lease that was extended or is an extension.
  public var rentalIDs: [TradeID: TradeID] { rentals.rentalIDs }

  /// The leases of a lease's rental, in the order of their starts.
  public func sales(inRentalOf sale: Sale) -> [Sale] { rentals.sales(with: sale.trade) ?? [sale] }

  /// The recent leases whose ids begin with these digits, and those of any age that were extended or are extensions.
  public func sales(named digits: String) -> [Sale] {
    let forgotten = rentals.trades.matching(digits).filter { sales[$0] == nil }
    return sales.matching(digits)
      + forgotten.compactMap { trade in rentals.sales(with: trade)?.first { $0.trade == trade } }
  }

  /// How many digits of its id tell a lease from the others that ``sales(named:)`` finds.
  public func distinctDigitCount(of trade: TradeID) -> Int {
    let id = trade.hex
    let neighbours = sales.neighbours(of: trade) + rentals.trades.neighbours(of: trade)
    let sharedCounts = neighbours.map { zip(id, $0.hex).prefix { $0 == $1 }.count }
    return (sharedCounts.max() ?? 0) + 1
  }

  /// Adds a lease to the rental of the lease that its setup continues.
  mutating func joinRental(_ sale: Sale, record: LeaseRecord) {
    guard let former = record.setup?.setup.continues,
      let charge = accounts.journal(of: counterparty(in: sale)).charges[former]
    else { return }
    rentals.join(sale, after: charge.sale)
  }

  private func counterparty(in sale: Sale) -> NodeID {
    accounts.ownKeys.contains(sale.terms.provider) ? sale.terms.buyer : sale.terms.provider
  }

  private func part(_ sale: Sale, charge: Charge?, isExtension: Bool, now: Timestamp) -> Rental.Part {
    guard let lease = leases.lease(sale.trade) else {
      let end = charge?.stopTime ?? sale.terms.end
      let hasFailed = isExtension && end <= sale.terms.start
      return Rental.Part(sale: sale, lease: nil, end: end, isOpen: now < end, hasFailed: hasFailed, keepsFiles: false)
    }
    let state = lease.state(now: now)
    let hasFailed = state.isOver && !lease.record.isAccepted
    return Rental.Part(
      sale: lease.sale, lease: lease, end: lease.endTime ?? sale.terms.end, isOpen: !state.isOver,
      hasFailed: hasFailed, keepsFiles: leases.keepsFiles(of: lease, now: now) && !lease.areFilesGone)
  }

  private func add(_ part: Rental.Part, from journal: Journal, to bill: inout RentalBill, now: Timestamp) {
    let terms = part.sale.terms
    let charge = journal.charges[part.trade]
    let claimedMicros = charge.map(journal.unconfirmedMicros(of:)) ?? 0
    let billedMicros = charge.map(journal.bill(for:)) ?? 0
    let cost: PurchaseCost
    if accounts.ownKeys.contains(terms.provider) {
      let isMetered = part.lease != nil || charge?.isBilled == true
      let isFinal = part.lease?.isFinished(rules, now: now) ?? !part.isOpen
      cost = PurchaseCost(micros: isMetered ? billedMicros : terms.total.micros, isFinal: isFinal)
    } else if canCancelByHand(part.sale, now: now) {
      cost = PurchaseCost(micros: 0, isFinal: false)
    } else {
      cost = part.lease.map { self.cost(of: $0, now: now) } ?? self.cost(ofPurchase: terms, now: now)
    }
    bill.billedMicros += billedMicros
    bill.claimedMicros += claimedMicros
    bill.gpuSeconds += charge?.reading?.gpuSeconds ?? 0
    bill.costMicros += cost.micros
    bill.maximumMicros += part.isOpen ? terms.total.micros : cost.micros
    bill.isFinal = bill.isFinal && cost.isFinal
  }
}
