import Channels
import Deposits
import Leases
import Market
import Payments
import Settlement

/// What one account owes and is owed, in micro-units. Vouchers, deposits, Lightning payments, refunds and plans all
/// follow from it.
///
/// It holds a copy of the account, so it must be gone before that changes, or the account would copy its history.
struct AccountDues {
  let account: Account
  let restore: Restore?
  let doubt: Doubt?
  /// Whether the credits of claims are paid out only once the owner has released them.
  let holdsPayouts: Bool

  private var journal: Journal { account.journal }
  /// The payments that one of the two nodes has not signed yet.
  private var onItsWayMicros: Int64 { journal.unconfirmed.paid + account.reservedMicros }

  // MARK: Debts

  /// What this node owes by both nodes' signatures, less the payments that are on their way.
  var owedMicros: Int64 { payableMicros(adding: 0, holding: 0) }

  /// The part of that which a wallet may pay.
  var payableMicros: Int64 { payableMicros(adding: 0, holding: heldMicros) }

  /// The same with the advances for unattended leases.
  var voucherMicros: Int64 { payableMicros(adding: advanceMicros, holding: heldMicros) }

  /// The credits that the owner has neither released nor paid by hand.
  private var heldMicros: Int64 {
    holdsPayouts ? max(0, journal.creditedMicros - max(account.releasedMicros, journal.paidByHand)) : 0
  }

  private func payableMicros(adding advanceMicros: Int64, holding heldMicros: Int64) -> Int64 {
    guard doubt != .notCompared else { return 0 }
    let agreed = journal.agreed
    let ours = journal.ours
    let theirs = journal.theirs
    // An uncollected advance goes back through its own channel.
    let received = Advances.received(in: journal)
    let held = received.inChannelsMicros
    let used = theirs.surplus(usedBy: journal.unconfirmed.sold)
    let onItsWay = onItsWayMicros
    let owed = advanceMicros - agreed.net - onItsWay - held - used
    guard account.hasClaims, agreed.payable > 0 || agreed.sold > 0 else { return max(0, owed) }
    // What the other node has paid ahead stays with this one, and so do proceeds that its open leases will use.
    let needed = max(0, journal.soldAheadMicros - account.coverMicros - held)
    let incurred = ours.charged + ours.refundsReceived - ours.sent - onItsWay
    let limit = incurred + received.overcollectedMicros + advanceMicros
    let due = min(owed, limit)
    // Rent that was kept back would be arrears, and cost this node its cover.
    return max(0, min(due, limit - heldMicros, max(owed - needed, due - agreed.payable)))
  }

  /// What this node owes for its own leases; negative if it has paid ahead. Lightning pays no more: what the other node
  /// has paid ahead is not a debt, and the owner decides how claims and discounts are paid out.
  var rentMicros: Int64 {
    let paidAhead = journal.agreed.net + onItsWayMicros - paidAdvances.inClosingChannelsMicros
    return min(paidAhead > 0 ? -paidAhead : payableMicros, journal.ours.rent.due - onItsWayMicros)
  }

  /// What the unattended leases will still cost beyond the provider's credit. A deposit counts as cover only while
  /// vouchers keep coming, so a node that may go offline signs for this amount beforehand.
  private var advanceMicros: Int64 {
    let remaining = account.unattendedLeases.sum { trade, lease in
      lease.micros - (journal.charges[trade]?.agreedMicros ?? 0)
    }
    let credit = account.theirConditions?.limitMicros ?? 0
    return max(0, remaining - credit)
  }

  // MARK: Advances

  var paidAdvances: Advances { .paid(in: journal, unknownMicros: unknownCostMicros) }

  /// The advance that no channel can return, and whether this node holds it.
  var refundableAdvance: (micros: Int64, isReceived: Bool) {
    guard doubt == nil else { return (0, false) }
    let received = Advances.received(in: journal).outsideChannelsMicros
    return received > 0 ? (received, true) : (paidAdvances.outsideChannelsMicros, false)
  }

  /// The refund that the other node says it is paying. It covers no lease any more, but ``rentMicros`` still counts it
  /// as paid, because paying again would put a second prepayment at risk.
  var refundUnderWayMicros: Int64 {
    guard let hash = account.lightning.heard?.pending, journal.lightning.entries[hash] == nil else { return 0 }
    let invoice = account.lightning.payee.invoices.first { $0.hash == hash && $0.memo.purpose == .refund }
    return invoice?.memo.micros ?? 0
  }

  /// What covers this node's leases besides the provider's credit; negative if it is in debt. It mirrors ``Funds``.
  ///
  /// - Parameter pendingClaimMicros: the charges that take effect only once they are paid.
  func fundsMicros(depositMicros: Int64, pendingClaimMicros: Int64) -> Int64 {
    let theirPrepayment = journal.theirs.unusedPrepayment(of: journal.lightning.rentReceivedMicros)
    let debt = journal.creditTaken - pendingClaimMicros - theirPrepayment
    return depositMicros - debt - refundUnderWayMicros - paidAdvances.inClosingChannelsMicros
  }

  // MARK: After a restore

  /// What a restored node may owe a provider that has not returned the account yet. Lost vouchers may have paid it.
  var possibleDebtMicros: Int64 { doubt == .notCompared ? max(0, journal.creditTaken + unknownCostMicros) : 0 }

  /// The most that the readings which a restore has lost can add. Our feed still lists the trades.
  private var unknownCostMicros: Int64 {
    guard let restore, doubt == .notCompared else { return 0 }
    let affected = journal.charges.values.filter { charge in
      !journal.isSold(charge) && charge.stopTime > restore.backupTime && charge.sale.terms.start < restore.time
    }
    return affected.sum { max(0, $0.sale.terms.total.micros - journal.bill(for: $0)) }
  }

  /// The part of a voucher that a restored node has signed without a receipt, and that the provider will never accept.
  ///
  /// The wallet withdraws it like an advance. That lowers what the voucher has paid, so the debt is open again.
  func uncollectibleMicros(in ledger: ChannelLedger) -> Int64 {
    guard doubt != .notCompared, !account.providerAccepts(ledger.channel) else { return 0 }
    let collectible = max(ledger.acknowledgedMicros, ledger.status?.state.claimedMicros ?? 0)
    return max(0, ledger.spentMicros - collectible)
  }

  func isFromBeforeRestore(_ channel: Channel) -> Bool { restore.map { channel.salt.openedAt < $0.time } ?? false }

  /// What channels that were opened after a restore may still pay.
  var allowanceOfNewChannels: Int64 { unpaidSinceRestoreMicros.map { max(0, $0 + advanceMicros) } ?? .max }

  /// What the wallets may still pay after a restore; negative if they have paid ahead, and nil without a limit.
  var unpaidSinceRestoreMicros: Int64? {
    guard let restore, account.recovery.stage != .accepted else { return nil }
    return RecentDebt(journal: journal, restoreTime: restore.time).unpaidMicros
  }
}
