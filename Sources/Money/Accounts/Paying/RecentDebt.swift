import Leases
import Market
import Settlement

/// The part of a restored node's debt that its wallets pay without asking.
///
/// A provider can return a restored node's leases and keep the payments for them. So new money pays only what has come
/// about since the day before the restore, and an older debt is left to the owner.
struct RecentDebt {
  private static let marginMilliseconds: TimeSpan = 86_400_000

  let journal: Journal
  let restoreTime: Timestamp

  private var since: Timestamp { restoreTime - Self.marginMilliseconds }

  /// What is left of it, in micro-units; negative if the wallets have paid ahead.
  ///
  /// - Complexity: O(the account's entries).
  var unpaidMicros: Int64 { chargedMicros + returnedMicros - paidMicros }

  private var chargedMicros: Int64 {
    let recent = journal.charges.values.filter { $0.sale.terms.end > since }
    let rent = recent.filter { !journal.isSold($0) }.sum(\.agreedMicros)
    let claimed = recent.filter { journal.isSold($0) && journal.withheldMicros[$0.sale.trade] != nil }
    let creditedHours = claimed.sum { $0.sale.terms.total.micros - journal.cost(of: $0) }
    let postings = journal.claimPostings.values.map(\.statement).filter { !journal.isIncoming($0) && $0.time > since }
    let admitted = journal.corrections.values.filter { journal.isIncoming($0) && $0.time > since }
    return rent + creditedHours + postings.sum(\.micros) + admitted.sum(\.micros)
  }

  /// What the other node has sent back, and later charges may need again. A voucher counts only once it is collected,
  /// because its signer could otherwise withdraw it after being paid.
  private var returnedMicros: Int64 {
    let channels = journal.channels.channels.values.filter { $0.isIncoming && $0.channel.salt.openedAt > since }
    let agreed = journal.payments.values.filter { $0.state == .agreed }.map(\.payment)
    let refunds = agreed.filter { $0.kind == .refund && journal.isIncoming($0) && $0.time >= restoreTime }
    return channels.sum { $0.spentMicros - $0.uncollectedMicros } + refunds.sum(\.micros)
  }

  private var paidMicros: Int64 {
    let channels = journal.channels.channels.values.filter { !$0.isIncoming && $0.channel.salt.openedAt >= restoreTime }
    let invoices = journal.lightning.payments(since: restoreTime).filter { $0.kind == .payment }
    return channels.sum(\.spentMicros) + invoices.sum(\.micros)
  }
}
