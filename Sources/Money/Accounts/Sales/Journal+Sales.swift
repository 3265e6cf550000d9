import Claims
import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// Splits an account, which nets both directions, into each owner's sales.
extension Journal {
  /// One owner's sales to the other, without their tax rates.
  ///
  /// - Complexity: O(n log n) in the account's entries.
  func sales(by seller: AccountSide, _ rules: LeaseRules, claims: ClaimBook) -> [SalesEntry] {
    // Charges are too large to be sorted themselves.
    let trades = charges.compactMap { $1.isBilled && provider(of: $1) == seller ? $0 : nil }
    let leases = trades.sorted().lazy.compactMap { charges[$0] }
    let adjustments = attributedCorrections(rules).filter { $0.seller == seller }
    return Array(leases.map { SalesEntry(.lease($0), claimedMicros: unconfirmedMicros(of: $0)) })
      + adjustments.map { SalesEntry($0.source) } + claimSales(by: seller, claims: claims)
  }

  /// The postings of claims in one owner's favour, the earliest first.
  func postings(owedTo owner: AccountSide) -> [ClaimPosting] {
    let postings = claimPostings.values.map(\.statement).filter { isIncoming($0) == (owner == .own) }
    return postings.sorted { $0.time == $1.time ? $0.id < $1.id : $0.time < $1.time }
  }

  /// The postings of claims that are sales of GPU time. Loans and revenue shares are financing, and are not invoiced.
  private func claimSales(by seller: AccountSide, claims: ClaimBook) -> [SalesEntry] {
    var chargeable: [TradeID: Int64] = [:]
    let entries = postings(owedTo: seller).compactMap { posting -> SalesEntry? in
      let lenderMicros = lenderMicros(in: posting, claims: claims)
      if let lease = posting.lease, let charge = charges[lease] {
        let micros = chargeable[lease, default: charge.maximumWithheldMicros].take(atMost: posting.micros)
        return SalesEntry(.withheldHours(posting, micros: micros - lenderMicros))
      }
      guard posting.kind == .proceeds, posting.party == claims[posting.claim]?.claim.grantor else { return nil }
      return SalesEntry(.resale(posting, micros: posting.micros + lenderMicros))
    }
    return entries.filter { $0.micros > 0 }
  }

  /// What a borrower repays its lender through a posting for GPU time, in micro-units.
  ///
  /// The proceeds of foreclosed hours are credited without that amount. The charge for pledged hours includes it, in
  /// place of hours that were not delivered. It follows from the borrower's documents, so both nodes find the same.
  public func lenderMicros(in posting: ClaimPosting, claims: ClaimBook) -> Int64 {
    guard let file = claims[posting.claim], file.claim.kind == .pledge, posting.party == file.claim.grantor else {
      return 0
    }
    if let sale = posting.sale { return max(0, file.claim.proceeds(of: sale) - posting.micros) }
    guard let lease = posting.lease, let price = charges[lease]?.sale.terms.price, let status = file.status else {
      return 0
    }
    let deliveredMicros = price.cost(gpuSeconds: max(0, status.withheld.gpuSeconds - status.excusedGPUSeconds))
    return max(0, min(posting.micros - deliveredMicros, file.distributedMicros))
  }

  /// The owner that has sold a trade.
  func provider(of charge: Charge) -> AccountSide { isSold(charge) ? .own : .other }

  /// What a trade has delivered, or may have, beyond its agreed reading.
  func uncoveredMicros(of charge: Charge) -> Int64 {
    charge.isBilled ? unwaivedUnconfirmedMicros(for: charge) : charge.sale.terms.total.micros
  }

  /// Decides whose sales each correction belongs to.
  ///
  /// A correction says only in whose favour it is. It is a sale by that owner if the owner has delivered something that
  /// no reading or earlier correction covers, or if its author has sold nothing. Otherwise it lowers its author's sales.
  /// Only earlier trades count, so that later ones never move a correction that is already invoiced.
  private func attributedCorrections(_ rules: LeaseRules) -> [(seller: AccountSide, source: SalesEntry.Source)] {
    guard !corrections.isEmpty else { return [] }
    var trades = charges.values.sorted { $0.sale.terms.deadline < $1.sale.terms.deadline }[...]
    var sellers: Set<AccountSide> = []
    var uncoveredMicros: [AccountSide: Int128] = [:]

    let inOrder = corrections.sorted { ($0.value.time, $0.key) < ($1.value.time, $1.key) }
    return inOrder.map { _, correction in
      while let trade = trades.first, trade.wasProposed(by: correction.time, rules) {
        uncoveredMicros[provider(of: trade), default: 0] += Int128(self.uncoveredMicros(of: trade))
        sellers.insert(provider(of: trade))
        trades.removeFirst()
      }
      let author: AccountSide = isIncoming(correction) ? .own : .other
      let uncovered = uncoveredMicros[author.opposite, default: 0]
      guard uncovered > 0 || !sellers.contains(author) else { return (author, .correction(correction)) }
      uncoveredMicros[author.opposite] = max(0, uncovered - Int128(correction.micros))
      return (author.opposite, .unmeteredSale(correction))
    }
  }
}

extension Charge {
  /// Terms do not say when they were proposed, but their deadline is a fixed time after that.
  func wasProposed(by time: Timestamp, _ rules: LeaseRules) -> Bool {
    sale.terms.deadline <= time + rules.saleLeadMilliseconds
  }
}
