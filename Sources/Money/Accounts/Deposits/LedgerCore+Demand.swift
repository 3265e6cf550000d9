import Channels
import Deposits
import Leases
import Market
import NodeCrypto
import Payments
import ProviderTerms
import Settlement

extension LedgerCore {
  /// The most channels of renters that are watched, besides one for each renter with an unfinished lease. Anybody can open
  /// a tiny one, and each makes reading the chain slower.
  private static let maximumIncomingChannels = 500

  /// What the node's wallets have to cover and watch. The providers' terms are left to the caller, who has the profiles.
  ///
  /// - Complexity: O(accounts + channels + live leases).
  public func walletDemand(now: Timestamp) -> WalletDemand {
    let renters = counterpartiesOfOpenLeases(as: .provider, now: now)
    let providers = counterpartiesOfOpenLeases(as: .renter, now: now)

    var demand = WalletDemand(node: own)
    demand.restoredAt = accounts.restoreTime ?? .zero
    demand.requestedDeposits = accounts.sponsor.requestedDeposits
    demand.awaitsHandover = accounts.wallets.reports.values.contains(where: \.isHandingOver)
    demand.budgetStart = now - MoneyPolicy.strangerMemoryMilliseconds
    for (node, account) in accounts.accounts.sorted(by: { $0.key < $1.key }) {
      if var rental = accounts.rental(in: account) {
        rental.isUnplanned = rental.requiredMicros > 0 && tookNoDeposits(atLastPurchaseIn: account)
        demand.rentals.append(rental)
      }
      guard !account.journal.channels.channels.isEmpty else { continue }
      let received = Advances.received(in: account.journal)
      let dues = accounts.dues(in: account)
      let paid = dues.paidAdvances
      let possibleDebt = dues.possibleDebtMicros
      for (id, ledger) in account.journal.channels.channels where accounts.needsWatching(ledger, now: now) {
        var use = ChannelUse(voucher: ledger.highest, node: node, isIncoming: ledger.isIncoming)
        use.acknowledgedMicros = ledger.acknowledgedMicros
        // A voucher that is still being written would come as a surprise to the wallet.
        use.isRetired = ledger.status?.isRetired == true && account.replica.isDurable
        if ledger.isIncoming {
          use.hasOpenLease =
            renters.contains(node) || accounts.awaitsVouchers(of: ledger.channel, in: account, now: now)
          use.isRefundRequested = account.heardSponsorship?.sponsorship.refunds.contains(id) == true
          use.isRenterInDebt = account.journal.creditGiven > 0
          use.advanceMicros = received.byChannel[id] ?? 0
        } else {
          use.hasOpenLease = providers.contains(node)
          use.advanceMicros = max(paid.byChannel[id] ?? 0, dues.uncollectibleMicros(in: ledger))
          use.possibleDebtMicros = possibleDebt
        }
        demand.channels[id] = use
      }
    }
    let limit = Self.maximumIncomingChannels + renters.count
    for id in leastImportantChannels(in: demand, beyond: limit) { demand.channels[id] = nil }
    return demand
  }

  private func tookNoDeposits(atLastPurchaseIn account: Account) -> Bool {
    let open = account.journal.openPurchases
    let trades = open.isEmpty ? leases.trades(with: account.node) : open
    let known = trades.compactMap { profiles[$0] }.filter { $0.signer == account.node }.map(\.profile)
    return known.max { $0.time < $1.time }.map { $0.terms?.deposits == nil } ?? false
  }

  /// The nodes that need a connection now or later: those with an unfinished lease, or with files to fetch.
  public func renters(now: Timestamp) -> Set<NodeID> {
    let fetching = leases.counterparties.filter { leases.leaseInUse(with: $0)?.own == .provider }
    return counterpartiesOfOpenLeases(as: .provider, now: now).union(fetching)
  }

  /// The other owners of the unfinished leases in which this node has a given part.
  func counterpartiesOfOpenLeases(as party: Party, now: Timestamp) -> Set<NodeID> {
    var keys: Set<NodeID> = []
    for trade in activity.live {
      guard let key = leases.counterparty(of: trade, as: party), !keys.contains(key) else { continue }
      if leases.lease(trade)?.isFinished(rules, now: now) == false { keys.insert(key) }
    }
    return Set(keys.map(accounts.presentKey))
  }

  /// The renters' channels beyond the limit: those that are not in use and hold the least.
  private func leastImportantChannels(in demand: WalletDemand, beyond limit: Int) -> [ChannelID] {
    let incoming = demand.channels.filter(\.value.isIncoming)
    guard incoming.count > limit else { return [] }
    let ranked = incoming.map { id, use in
      let isInUse = use.hasOpenLease || accounts.wallets.announced[id] != nil
      let held = accounts.wallets.statuses[id].map { $0.state.balanceMicros - $0.state.claimedMicros } ?? 0
      return (isInUse ? 1 : 0, held, id)
    }
    return ranked.sorted(by: >).dropFirst(limit).map(\.2)
  }
}

extension AccountCore {
  /// How long after a restore the wallet also reads the incoming channels that seem finished.
  private static let rereadingMilliseconds: TimeSpan = 7 * 86_400_000
  /// How many creditors of claims the node stays connected with at a time.
  private static let maximumCreditors = 32

  /// The nodes to which the wallet has to pay something for a claim, ascending. It deposits only with nodes that it reaches.
  var claimCreditors: [NodeID] {
    guard !wallets.reports.isEmpty else { return [] }
    let creditors = claims.accounts.compactMap { accounts[$0] }.filter { account in
      account.theirConditions?.deposits != nil && dues(in: account).payableMicros > 0
    }
    return Array(creditors.map(\.node).sorted().prefix(Self.maximumCreditors))
  }

  /// What this node has to pay the other node of an account; nil if it has never bought from it.
  fileprivate func rental(in account: Account) -> ProviderDues? {
    let journal = account.journal
    let agreed = journal.agreed
    var rental = ProviderDues(provider: account.node, keys: account.keys)
    rental.providerPaysGas = paysGas(account.node)
    let dues = dues(in: account)
    let debt = dues.payableMicros
    let paidAhead = max(0, agreed.net - dues.paidAdvances.inClosingChannelsMicros)
    rental.owedMicros = debt > 0 ? min(debt, dues.allowanceOfNewChannels) : -paidAhead
    rental.claimedMicros = journal.unconfirmed.bought
    rental.bookedMicros = lightningStatus.isPaying(account.node) ? 0 : journal.bookedMicros
    if account.hasClaims {
      rental.terms = account.theirConditions?.deposits
      rental.purpose =
        pendingClaimMicros(with: account.node).outgoing > 0 ? .price : agreed.bought > 0 ? .rent : .payout
    }
    let isCustomer = agreed.bought > 0 || agreed.paid > 0 || rental.claimedMicros > 0 || rental.bookedMicros > 0
    return isCustomer || debt > 0 ? rental : nil
  }

  /// Whether a restored provider leaves a channel open for the vouchers that its renter may return. A renter that stays
  /// away delays the emptying of a wallet only for a day.
  fileprivate func awaitsVouchers(of channel: Channel, in account: Account, now: Timestamp) -> Bool {
    guard let restore, doubt(about: account) == .notCompared else { return false }
    return wallets.accepts(channel) || now < restore.time + Restore.comparisonMilliseconds
  }

  fileprivate func needsWatching(_ ledger: ChannelLedger, now: Timestamp) -> Bool {
    let isAnnounced = ledger.isAwaited && wallets.announced[ledger.channel.id] != nil
    if isAnnounced, wallets.accepts(ledger.channel) { return true }
    let isOwn = !ledger.isIncoming || ledger.acknowledgedMicros > 0
    // A channel that was empty in a backup may have been topped up since.
    let isNewlyRestored = restore.map { now < $0.time + Self.rereadingMilliseconds } ?? false
    if isOwn, ledger.isIncoming, isNewlyRestored { return true }
    return isOwn && ledger.status?.isFinished(now: now) != true
  }
}
