import Lightning
import Market
import Payments

/// Where the latest part of the wallet's history differs from the accounts.
public struct HistoryComparison: Sendable {
  /// The latest payments that a wallet has listed in one direction.
  public struct Listing: Sendable {
    let direction: WalletTransfer.Direction
    let transfers: [WalletTransfer]
    /// The times for which it is complete.
    let times: Range<Timestamp>

    /// - Parameter isWhole: whether the wallet has no more payments since `since`.
    public init(
      _ direction: WalletTransfer.Direction, _ transfers: [WalletTransfer], isWhole: Bool, since: Timestamp,
      readAt: Timestamp
    ) {
      self.direction = direction
      self.transfers = transfers
      // Payments that are still being entered are left out. So are those at the edge, where dates differ a little.
      let margin = LightningStatus.graceMilliseconds
      let start = (isWhole ? since : transfers.map(\.time).min() ?? readAt) + margin
      times = start..<max(start, readAt - margin)
    }
  }

  public struct Difference: Hashable, Sendable {
    public enum Side: Sendable {
      case wallet, accounts
    }

    public let hash: PaymentHash
    public let direction: WalletTransfer.Direction
    public let satoshis: Int64
    /// The only side that has the payment.
    public let side: Side
    let time: Timestamp
  }

  /// The newest first.
  public private(set) var differences: [Difference] = []
  /// How many payments both sides have.
  public private(set) var matchCount = 0

  /// - Complexity: O(accounts + Lightning payments).
  public init(_ listings: [Listing], with core: AccountCore) {
    let entries = core.accounts.values.flatMap(\.journal.lightning.entries)
    for listing in listings {
      // A payer's claim counts for its payee only once that has confirmed it.
      let counted = entries.filter { _, entry in
        listing.direction == .incoming ? entry.isIncoming && entry.signed.state == .agreed : !entry.isIncoming
      }
      let payments = Dictionary(counted.map { ($0.key, $0.value.signed.payment) }) { first, _ in first }
      compare(listing, with: payments, in: core)
    }
    differences.sort { ($0.time, $0.hash) > ($1.time, $1.hash) }
  }

  private mutating func compare(_ listing: Listing, with payments: [PaymentHash: Payment], in core: AccountCore) {
    let direction = listing.direction
    let listed = Set(listing.transfers.map(\.hash))
    matchCount += listed.count { payments[$0] != nil }
    for (hash, payment) in payments where listing.times.contains(payment.time) && !listed.contains(hash) {
      differences.append(
        Difference(hash: hash, direction: direction, satoshis: payment.sent, side: .accounts, time: payment.time))
    }
    for transfer in listing.transfers where listing.times.contains(transfer.time) && payments[transfer.hash] == nil {
      guard transfer.state == .settled, let memo = transfer.memo else { continue }
      let isOwn = core.ownKeys.contains { key in
        direction == .incoming ? memo.payee == key : memo.names(payer: key, in: core.network)
      }
      guard isOwn else { continue }
      differences.append(
        Difference(
          hash: transfer.hash, direction: direction, satoshis: memo.satoshis, side: .wallet, time: transfer.time))
    }
  }
}
