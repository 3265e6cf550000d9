import Channels
import Claims
import Market
import Payments

/// What a node has earned in all of its accounts: its sales, and what claims have added to them or taken from them.
public struct Income: Sendable {
  /// An amount that changes a node's earnings without being one of its sales.
  public struct Adjustment: Sendable {
    /// Where an amount comes from.
    public enum Kind: Sendable {
      /// The proceeds of resold or foreclosed hours, which the provider has bought from their holder.
      case passedOn
      /// The proceeds of a revenue share.
      case share
      /// What a lender has recovered beyond its loan, or has lost of it.
      case interest
      /// What the wallet has spent on collecting and returning deposits.
      case gas
      /// The routing fees of Lightning refunds. Those of the node's own rentals are no cost of selling.
      case routing
    }

    /// Where it comes from.
    public let kind: Kind
    /// The moment under which it is booked.
    public let time: Timestamp
    /// The amount in micro-units, with tax; negative for a cost.
    public let micros: Int64
    public internal(set) var taxMicros: Int64 = 0
  }

  /// The node's sales to all customers.
  public private(set) var sales: [SalesEntry] = []
  /// All other amounts.
  public private(set) var adjustments: [Adjustment] = []
  /// The sales that are not over, each with what it will still bring, in any order.
  public private(set) var booked: [(charge: Charge, micros: Int64)] = []

  /// Adds up a node's accounts.
  ///
  /// - Complexity: O(n log n) in their entries.
  public init(of accounts: AccountCore) {
    for node in accounts.counterparties {
      let journal = accounts.journal(of: node)
      let open = journal.charges.values.filter(journal.isSold).map { ($0, journal.remainingMicros(of: $0)) }
      booked += open.filter { $1 > 0 }
      sales += accounts.sales(with: node, by: .own)
      for purchase in accounts.sales(with: node, by: .other) {
        guard case .resale = purchase.source else { continue }
        adjustments.append(
          Adjustment(kind: .passedOn, time: purchase.time, micros: -purchase.micros, taxMicros: -purchase.taxMicros))
      }
    }
    for file in accounts.claims.all {
      switch file.claim.kind {
      case .share: addProceeds(of: file, isProvider: accounts.provides(file.claim))
      case .pledge where !accounts.provides(file.claim): addInterest(of: file, in: accounts)
      case .pledge, .resale: continue
      }
    }
    adjustments += accounts.gasCosts.map { Adjustment(kind: .gas, time: $0.time, micros: -$0.micros) }
    let refundFees = accounts.lightningStatus.routingFees.filter(\.isForRefund)
    adjustments += refundFees.map { Adjustment(kind: .routing, time: $0.time, micros: -$0.micros) }
  }

  /// What was earned in some times, in micro-units without tax.
  public func netMicros(in times: Range<Timestamp>) -> Int64 {
    let adjusted = adjustments.filter { times.contains($0.time) }.sum { $0.micros - $0.taxMicros }
    return sales.sum { $0.netMicros(in: times) } + adjusted
  }

  private mutating func addProceeds(of share: ClaimFile, isProvider: Bool) {
    for posting in share.postings where posting.kind == .proceeds && posting.micros > 0 {
      adjustments.append(
        Adjustment(kind: .share, time: posting.time, micros: isProvider ? -posting.micros : posting.micros))
    }
  }

  /// What the lender recovers returns its loan first. It writes off what is missing when the pledge closes.
  private mutating func addInterest(of pledge: ClaimFile, in accounts: AccountCore) {
    let isBorrower = accounts.ownKeys.contains(pledge.claim.grantor)
    // Anybody can send a pledge and its status, but a lender takes postings only after it has accepted.
    guard let status = pledge.status, status.activatedAt != nil, isBorrower || pledge.postingCount > 0 else { return }
    let journal = accounts.journal(of: pledge.claim.provider)
    var recoveries = pledge.postings.map { posting -> (time: Timestamp, micros: Int64) in
      if isBorrower { return (posting.time, journal.lenderMicros(in: posting, claims: accounts.claims)) }
      let isRecovery = posting.kind == .proceeds || posting.kind == .refund
      return (posting.time, isRecovery ? posting.micros : 0)
    }
    if let closedAt = status.closedAt { recoveries.append((closedAt, status.repaidMicros)) }
    var principal = pledge.claim.priceMicros
    for (time, micros) in recoveries.sorted(by: <) {
      let interest = micros - principal.take(atMost: micros)
      guard interest > 0 else { continue }
      adjustments.append(Adjustment(kind: .interest, time: time, micros: isBorrower ? -interest : interest))
    }
    // Nobody has forgiven the debt, so the borrower gains nothing.
    if let closedAt = status.closedAt, principal > 0, !isBorrower {
      adjustments.append(Adjustment(kind: .interest, time: closedAt, micros: -principal))
    }
  }
}
