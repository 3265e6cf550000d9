import EVM
import Market

/// What a wallet does to cover what is needed of it for one provider.
public enum DepositPlan: Hashable, Sendable {
  /// Nothing, because the channels hold enough.
  case covered
  /// It deposits so many micro-units.
  case deposit(Int64)
  /// It cannot.
  case refused(DepositRefusal)
}

/// Why a wallet makes no deposit. Amounts are what the deposit would have to be, in micro-units.
public enum DepositRefusal: Hashable, Sendable {
  /// The provider takes no deposits in the wallet's token.
  case otherAsset
  /// The provider's withdrawal notice is longer than a week.
  case longNotice
  /// The chain has not been read.
  case notConnected
  /// Everything is being withdrawn.
  case withdrawing
  /// The wallet has too few tokens.
  case balance(Int64)
  /// Too much would be locked with the provider.
  case providerLimit(Int64)
  /// Too much would be locked in all.
  case totalLimit(Int64)
  /// There is too little gas to make the deposit and to take it back.
  case gas
  /// The day's gas has been spent.
  case gasBudget
  /// The last attempt has failed.
  case blocked(Obstacle.Cause)
}

/// The bounds of what a wallet locks for a rental, in micro-units.
public struct DepositBounds: Hashable, Sendable {
  /// What it deposits at most, once it has the funds.
  public let maximumMicros: Int64
  /// What its balance and its limits allow now.
  public let availableMicros: Int64
}

/// A deposit that has to be made now, in micro-units.
struct DueDeposit {
  let channel: Channel
  let micros: Int64
  /// The part of it without which the rental is not covered.
  let shortfallMicros: Int64
}

/// The renter's side: how much to deposit, and when to take the rest back.
extension WalletCore {
  /// A deposit, its notice and its withdrawal.
  static let transactionsPerChannel: Int64 = 3

  private var outgoing: [ChannelRecord] { memory.channels.filter { !$0.isIncoming } }

  /// The unspent part of the wallet's deposits, in micro-units.
  public func lockedMicros(_ demand: WalletDemand) -> Int64 { outgoing.reduce(0) { $0 + $1.unspentMicros(demand) } }

  /// What the wallet does about the rental with a provider.
  public func plan(for rental: ProviderDues, _ demand: WalletDemand, now: Timestamp) -> DepositPlan {
    let cover = coverMicros(for: rental, demand)
    let shortfall = rental.requiredMicros - cover
    guard let wanted = wantedMicros(for: rental, shortfall: shortfall) else { return .covered }
    if let refusal = refusal(ofDepositFor: rental, now: now) { return .refused(refusal) }
    if let signed = authorization(for: rental) { return .deposit(signed.micros) }

    let limits: [(room: Int64, refusal: DepositRefusal)] = [
      (spareMicros(for: rental), .balance(shortfall)),
      (roomWithProvider(of: rental, demand), .providerLimit(shortfall)),
      (roomInTotal(for: rental, demand), .totalLimit(shortfall)),
    ]
    let room = limits.map(\.room).min() ?? 0
    guard let exceeded = limits.first(where: { $0.room < shortfall }) else { return .deposit(min(wanted, room)) }
    // Hours that are bought on credit are paid as they go. Waiting until half is spent keeps the top-ups few.
    let isWorthTopUp = rental.purchaseMicros == 0 && room > cover
    return isWorthTopUp ? .deposit(room) : .refused(exceeded.refusal)
  }

  /// How much the wallet may lock for the rental with a provider.
  ///
  /// - Parameter earlier: the same rental before the purchase; nil if there was none.
  public func bounds(for rental: ProviderDues, after earlier: ProviderDues?, _ demand: WalletDemand) -> DepositBounds {
    let cover = coverMicros(for: rental, demand)
    let shortfall = rental.requiredMicros - cover
    // A deposit that earlier leases still need may go out first, and each deposit has a minimum.
    let first = earlier.flatMap { wantedMicros(for: $0, shortfall: $0.requiredMicros - cover) } ?? 0
    let second = wantedMicros(for: rental, shortfall: shortfall - first) ?? 0
    let wanted = max(wantedMicros(for: rental, shortfall: shortfall) ?? 0, first + second)
    let providerRoom = max(0, roomWithProvider(of: rental, demand))
    let available = min(spareMicros(for: rental), providerRoom, roomInTotal(for: rental, demand))
    return DepositBounds(maximumMicros: min(wanted, providerRoom), availableMicros: max(0, available))
  }

  /// A provider takes vouchers from channels that it has acknowledged, and acknowledges those on its present terms.
  private func coverMicros(for rental: ProviderDues, _ demand: WalletDemand) -> Int64 {
    let usable = channels(with: rental).filter { record in
      let isAcknowledged = demand.channels[record.channel.id]?.acknowledgedMicros ?? 0 > 0
      return !record.isRetired && (isAcknowledged || record.channel.terms == rental.terms)
    }
    return usable.reduce(0) { $0 + $1.unspentMicros(demand) }
  }

  /// The deposit that makes up for a shortfall; nil if none is needed.
  private func wantedMicros(for rental: ProviderDues, shortfall: Int64) -> Int64? {
    let purpose = rental.hasHoursAhead ? .rent : rental.purpose
    guard shortfall > (purpose == .payout ? typicalCostMicros : 0) else { return nil }
    // The provider also counts the free time before a window against the cover.
    let reserve = (rental.bookedMicros + rental.purchaseMicros) / 10
    // A channel that is spent to the last unit is redeemed at once, and nothing has to be taken back.
    let least = purpose == .rent && !rental.isUnplanned ? policy.minDepositMicros : 0
    return max(shortfall + reserve, least)
  }

  private func roomWithProvider(of rental: ProviderDues, _ demand: WalletDemand) -> Int64 {
    policy.maxPerProviderMicros - channels(with: rental).reduce(0) { $0 + $1.unspentMicros(demand) }
  }

  private func roomInTotal(for rental: ProviderDues, _ demand: WalletDemand) -> Int64 {
    policy.maxLockedMicros - lockedMicros(demand) - reservedMicros(besides: rental)
  }

  private func spareMicros(for rental: ProviderDues) -> Int64 {
    let spare = (snapshot?.tokenMicros ?? 0) - reservedMicros(besides: rental)
    // What an odd deposit has left over is not worth a provider's gas.
    return needsSponsor && spare <= Self.largestOddMicros ? 0 : spare
  }

  /// What the other providers may still take.
  private func reservedMicros(besides rental: ProviderDues) -> Int64 {
    authorizations.filter { !$0.channel.salt.hasProvider(among: rental.keys) }.reduce(0) { $0 + $1.micros }
  }

  private func authorization(for rental: ProviderDues) -> DepositAuthorization? {
    channels(with: rental).compactMap(\.authorization).first
  }

  private func refusal(ofDepositFor rental: ProviderDues, now: Timestamp) -> DepositRefusal? {
    guard let terms = rental.terms, terms.asset == asset else { return .otherAsset }
    guard terms.noticeSeconds <= WalletPolicy.notices.upperBound else { return .longNotice }
    guard destination == nil else { return .withdrawing }
    guard snapshot != nil, !isCutOff(now: now) else { return .notConnected }
    guard !needsSponsor else { return rental.providerPaysGas ? nil : .gas }
    let today = memory.transactions.filter { record in
      // Otherwise strangers could use up the budget.
      record.subject.kind != .sponsoredDeposit && record.state != .pending && record.time > now - .day
    }
    guard today.reduce(0, { $0 + $1.gasMicros }) <= policy.gasPerDayMicros else { return .gasBudget }
    let obstacle = obstacles[WalletAction.Subject(kind: .deposit, target: Word(terms.claimant))]
    return obstacle.flatMap { now < $0.retryAt ? .blocked($0.cause) : nil }
  }

  private func channels(with rental: ProviderDues) -> [ChannelRecord] {
    outgoing.filter { $0.channel.salt.hasProvider(among: rental.keys) }
  }

  /// The deposits that the wallet has to submit.
  func deposits(_ demand: WalletDemand, now: Timestamp) -> [WalletAction] {
    needsSponsor ? [] : dueDeposits(demand, now: now).map { .deposit($0.channel, micros: $0.micros) }
  }

  func dueDeposits(_ demand: WalletDemand, now: Timestamp) -> [DueDeposit] {
    demand.rentals.compactMap { rental in
      guard let terms = rental.terms, authorization(for: rental) == nil,
        let micros = depositMicros(for: rental, demand, now: now)
      else { return nil }
      // A channel from before a restore is used up but not topped up; `AccountCore` says why.
      let reusable = channels(with: rental).last { record in
        let channel = record.channel
        return record.isOpenedHere && !record.isRetired && channel.terms == terms
          && channel.salt.openedAt >= demand.restoredAt
      }
      let salt = ChannelSalt(renter: demand.node, provider: rental.provider, openedAt: now)
      let channel = reusable?.channel ?? Channel(terms: terms, payer: address, salt: salt)
      let shortfall = rental.requiredMicros - coverMicros(for: rental, demand)
      // A deposit that falls short in any case may as well be a little smaller.
      return DueDeposit(channel: channel, micros: micros, shortfallMicros: shortfall <= micros ? shortfall : 0)
    }
  }

  private func depositMicros(for rental: ProviderDues, _ demand: WalletDemand, now: Timestamp) -> Int64? {
    // Without a plan it locks nothing, and pays the exact debt once the leases are over.
    guard !rental.isUnplanned || !rental.hasHoursAhead || rental.purpose == .price else { return nil }
    var attempt = rental
    if case .refused = plan(for: rental, demand, now: now) {
      // A purchase that is too large must not starve the leases that are running.
      attempt.purchaseMicros = 0
    }
    guard case .deposit(let micros) = plan(for: attempt, demand, now: now) else { return nil }
    // Otherwise a debt to a provider that never takes its money would lock one deposit after another.
    let hasUnusedChannel = channels(with: rental).contains { $0.isRetired && $0.unspentMicros(demand) > 0 }
    return attempt.hasHoursAhead || (rental.isConnected && !hasUnusedChannel) ? micros : nil
  }

  /// Retires the channels that have been idle for long enough, and forgets those that are finished.
  mutating func reviewOutgoing(_ demand: WalletDemand, now: Timestamp) {
    for (index, record) in memory.channels.enumerated() where !record.isIncoming && !record.isRetired {
      let use = demand.channels[record.channel.id]
      let rental = demand.rentals.first { record.channel.salt.hasProvider(among: $0.keys) }
      let isAboutToBeUsed = destination == nil && rental?.hasHoursAhead == true
      let isInUse = use?.hasOpenLease == true || isAboutToBeUsed || record.authorization != nil
      let idleSince = isInUse ? nil : record.idleSince ?? now
      memory.channels[index].idleSince = idleSince
      // After a restore, the leases that it covers may not be known yet.
      let wait = destination == nil ? policy.idleMilliseconds : 0
      let hasExpired = idleSince.map { now >= max($0, demand.restoredAt) + wait } ?? false
      if hasExpired || use?.isRetired == true { retire(index, now: now) }
    }
    let beingFunded = Set(pendingTransactions.compactMap(\.funded))
    memory.channels.removeAll { record in
      let isNeeded = record.isIncoming || !record.isRetired || beingFunded.contains(record.channel.id)
      return !isNeeded && record.status?.isFinished(now: now) == true
    }
  }

  mutating func retire(_ index: Int, now: Timestamp) {
    memory.channels[index].isRetired = true
    activeAt = now
  }

  /// The notices and withdrawals that are due. What the provider has earned stays for it, however late it claims.
  func withdrawals(_ demand: WalletDemand, chainTime: Timestamp) -> [WalletAction] {
    outgoing.filter(\.isRetired).compactMap { record in
      let channel = record.channel
      if let withdrawal = record.state?.withdrawal, let deadline = record.withdrawalDeadline {
        let isOver = chainTime >= deadline
        // A restored node may have spent all that it gave notice for.
        return isOver && record.returnableMicros(demand) > 0 ? .withdrawal(channel, micros: withdrawal.micros) : nil
      }
      let use = demand.channels[channel.id]
      let micros = record.returnableMicros(demand) - (use?.possibleDebtMicros ?? 0)
      let maySignMore = use?.isRetired == false
      return micros > 0 && !maySignMore ? .notice(channel, micros: micros) : nil
    }
  }
}
