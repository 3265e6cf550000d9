import Market
import ProviderTerms

/// The provider's side: when to redeem vouchers, and when to return the rest of a deposit.
extension WalletCore {
  /// A claim is worth its gas if that costs no more than this fraction of it.
  private static let worthwhileMultiple: Int64 = 200
  /// How often a channel with a running lease is claimed.
  private static let busyIntervalMilliseconds: TimeSpan = 6 * 3_600_000
  /// How often a closing channel is claimed for less than the gas. Its renter could send tiny vouchers all day.
  private static let closingIntervalMilliseconds: TimeSpan = 3_600_000
  /// After so long, anything that is worth more than the gas is claimed.
  private static let longestIntervalMilliseconds: TimeSpan = 7 * 86_400_000
  /// How long a renter that is in debt has to sign for a new deposit before that is refunded.
  private static let voucherWaitMilliseconds: TimeSpan = 120_000
  /// A claim and its payout, twice over.
  private static let transactionsToTakeDeposits: Int64 = 4
  /// How long the chain may be unreadable before the profile stops inviting deposits.
  private static let blindMilliseconds: TimeSpan = 60_000

  /// The terms for the node's profile; nil while the wallet could not see a deposit or redeem its vouchers. During the first
  /// round after a restart, the profile stays as it was.
  public var publishedTerms: ChannelTerms? {
    let isBlind = observedAt == .zero || isCutOff(for: Self.blindMilliseconds, now: roundStart)
    guard policy.payout != nil, !isBlind else { return nil }
    return affordableTransactions ?? .max >= Self.transactionsToTakeDeposits ? terms : nil
  }

  /// Retires the channels whose renters want their money back or have left an advance unused, and all of them when the
  /// owner withdraws.
  mutating func reviewIncoming(_ demand: WalletDemand, now: Timestamp) {
    for (index, record) in memory.channels.enumerated() where record.isIncoming && !record.isRetired {
      guard let use = demand.channels[record.channel.id], use.acknowledgedMicros > 0 else { continue }
      // A renter that owes something has to wait for its notice to run out.
      let isAskedBack = (record.state?.withdrawal != nil || use.isRefundRequested) && !use.isRenterInDebt
      // The wait lets an advance pay for the renter's next lease.
      let idleSince = use.advanceMicros > 0 && !use.hasOpenLease ? record.idleSince ?? now : nil
      memory.channels[index].idleSince = idleSince
      let hasUnusedAdvance = idleSince.map { now >= $0 + policy.idleMilliseconds } ?? false
      let mayClose = !use.hasOpenLease && (isAskedBack || hasUnusedAdvance || destination != nil)
      if mayClose || use.isRetired { retire(index, now: now) }
    }
  }

  /// The claims that are due, the one with the earliest deadline first.
  func redemptions(_ demand: WalletDemand, chainTime: Timestamp, now: Timestamp) -> [Redemption] {
    let due = memory.channels.compactMap { record -> (deadline: Timestamp, claim: Redemption)? in
      guard record.isIncoming, let state = record.state, let use = demand.channels[record.channel.id] else {
        return nil
      }
      let total = record.earnedMicros(demand)
      let added = total - state.claimedMicros
      guard added > 0, isDue(added, of: record, use, chainTime: chainTime, now: now) else { return nil }
      let deadline = record.withdrawalDeadline ?? .maximum
      let isUrgent = chainTime >= deadline - record.channel.terms.noticeMilliseconds / 2
      return (deadline, Redemption(voucher: use.voucher, totalMicros: total, addedMicros: added, isUrgent: isUrgent))
    }
    return due.sorted { $0.deadline < $1.deadline }.map(\.claim)
  }

  private func isDue(_ added: Int64, of record: ChannelRecord, _ use: ChannelUse, chainTime: Timestamp, now: Timestamp)
    -> Bool
  {
    guard let state = record.state else { return false }
    let cost = typicalCostMicros
    let sinceLastCollection = record.claimedAt.map { chainTime - $0 } ?? now - record.watchedSince
    if state.withdrawal != nil || record.isRetired {
      // Each reading earns a little more of an advance, and claiming every time would spend it on gas.
      let hasTime = chainTime + Self.closingIntervalMilliseconds < record.withdrawalDeadline ?? .maximum
      let isStillEarning = use.hasOpenLease && use.advanceMicros > 0
      if isStillEarning, hasTime { return sinceLastCollection >= Self.closingIntervalMilliseconds }
      let isFirst = record.claimedAt.map { $0 < state.withdrawal?.time ?? .maximum } ?? true
      return isFirst || added >= cost || sinceLastCollection >= Self.closingIntervalMilliseconds
    }
    // The renter of a channel that is spent has nothing to take back, so no notice will come.
    let isSpent = state.claimedMicros + added == state.balanceMicros
    if isSpent, !use.hasOpenLease { return true }
    if sinceLastCollection >= Self.longestIntervalMilliseconds, added > cost { return true }
    let isPausing = use.hasOpenLease && sinceLastCollection < Self.busyIntervalMilliseconds
    return !isPausing && added / Self.worthwhileMultiple >= cost
  }

  /// The payouts that are due. Anybody can claim for a payout address, so a trifle is sent only after one of our claims.
  func payouts(_ snapshot: ChainSnapshot) -> [WalletAction] {
    snapshot.unsettledMicros.sorted { $0.key < $1.key }.compactMap { payout, micros in
      let isWorthwhile = micros / Self.worthwhileMultiple >= typicalCostMicros
      // A reorganisation can undo a payout, and after a withdrawal no later claim would take it along.
      let isDue = memory.unsettled.contains(payout) || memory.destination != nil
      return micros > 0 && (isDue || isWorthwhile) ? .payout(payout, micros: micros) : nil
    }
  }

  /// The refunds that are due. A channel is refunded once the ledger counts it as no cover, and its earnings are claimed.
  func refunds(_ demand: WalletDemand, now: Timestamp) -> [WalletAction] {
    memory.channels.compactMap { record in
      guard record.isIncoming, let state = record.state, let use = demand.channels[record.channel.id] else {
        return nil
      }
      let isClaimed = record.earnedMicros(demand) == state.claimedMicros
      // A renter cannot see that a channel is retired, and may have just topped it up to pay its debt.
      let awaitsVoucher = use.isRenterInDebt && now < record.changedAt + Self.voucherWaitMilliseconds
      guard use.isRetired, !use.hasOpenLease, !awaitsVoucher, isClaimed, !state.isEmpty else { return nil }
      return .refund(record.channel, micros: state.balanceMicros - state.claimedMicros)
    }
  }
}
