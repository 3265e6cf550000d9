import Leases
import Market
import NodeCrypto
import Settlement

/// Splits an account, which nets both directions, into each owner's sales.
extension Journal {
  /// One owner's sales to the other, without their tax rates.
  ///
  /// - Complexity: O(n log n) in the account's entries.
  func sales(by seller: AccountSide, _ rules: LeaseRules, claims: ClaimBook) -> [SalesEntry] {
    let leases = charges.values.filter { $0.isLease && provider(of: $0) == seller }
      .sorted { $0.sale.trade < $1.sale.trade }
    let adjustments = attributedCorrections(rules).filter { $0.seller == seller }
    return leases.map { SalesEntry(.lease($0), claimedMicros: claim(for: $0)) }
      + adjustments.map { SalesEntry($0.source) } + claimSales(by: seller, claims: claims)
  }

  /// The postings of claims that are sales of GPU time. Loans and revenue shares are financing, and are not invoiced.
  private func claimSales(by seller: AccountSide, claims: ClaimBook) -> [SalesEntry] {
    let postings = claimPostings.values.map(\.statement).filter { isIncoming($0) == (seller == .own) && $0.micros > 0 }
    return postings.sorted { $0.id < $1.id }.compactMap { posting in
      if posting.kind == .hours { return SalesEntry(.withheldHours(posting)) }
      let isResale = posting.kind == .proceeds && claims[posting.claim]?.claim.kind != .share
      return isResale ? SalesEntry(.resale(posting)) : nil
    }
  }

  private func provider(of charge: Charge) -> AccountSide { isSold(charge) ? .own : .other }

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
      // Terms do not say when they were proposed, but their deadline is a fixed time after that.
      let latestDeadline = correction.time + rules.saleLeadMilliseconds
      while let trade = trades.first, trade.sale.terms.deadline <= latestDeadline {
        let micros = trade.isLease ? unwaivedClaim(for: trade) : trade.sale.terms.total.micros
        uncoveredMicros[provider(of: trade), default: 0] += Int128(micros)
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
