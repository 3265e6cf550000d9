import Channels
import Deposits
import Leases
import Market
import NodeCrypto

/// What the chain says of the channels, and how much of their deposits counts as cover.
extension AccountCore {
  /// The least time that a renter has to sign the voucher for a reading.
  private static let shortestGraceMilliseconds: TimeSpan = 30_000

  /// Takes what a wallet has read.
  mutating func take(_ report: WalletReport, now: Timestamp, into effects: inout [AccountEffect]) {
    let earlier = payer.wallets.take(report, now: now)
    credit.note(unearnedGasMicros: wallets.reports.values.sum(\.unearnedGasMicros), now: now, into: &effects)
    sendRequests(of: report, after: earlier, now: now, into: &effects)
    guard let channels = report.channels else { return }
    let ledgers = accounts.values.flatMap(\.journal.channels.active)
    let acknowledged = Set(ledgers.filter { $0.acknowledgedMicros > 0 }.map(\.channel.id))
    let changed = channels.compactMap {
      payer.wallets.merge($0.status, isAcknowledged: acknowledged.contains($0.status.id))
    }
    if !changed.isEmpty { effects.append(.note(changed.map { StoredRow($0) })) }

    let changedIDs = Set(changed.map(\.id))
    let outgoing = channels.filter { $0.channel.payer == report.address && $0.status.state.balanceMicros > 0 }
    let known = Set(accounts.values.flatMap(\.record.channels.keys))
    let unannounced = outgoing.filter { !known.contains($0.channel.id) }
    for node in accounts.keys.sorted() {
      let hasAdopted = adopt(unannounced, intoAccountWith: node, now: now)
      let hasChanged = accounts[node]?.record.channels.keys.contains(where: changedIDs.contains) == true
      if hasChanged { noteStatuses(of: changedIDs, in: node) }
      guard hasAdopted || hasChanged || hasCoverChanged(with: node, now: now) else { continue }
      reviewCredit(of: node, now: now, into: &effects)
      proceed(node, now: now, into: &effects)
    }
  }

  /// Signs the first voucher of each channel that the wallet has opened for a node, or has found after a restore.
  ///
  /// - Returns: whether there was one.
  private mutating func adopt(
    _ channels: [(channel: Channel, status: ChannelStatus)], intoAccountWith node: NodeID, now: Timestamp
  ) -> Bool {
    let keys = accounts[node]?.keys ?? []
    let own = channels.filter { $0.channel.salt.hasProvider(among: keys) && $0.channel.salt.hasRenter(among: ownKeys) }
    guard !own.isEmpty, var account = accounts.removeValue(forKey: node) else { return false }
    for (channel, status) in own {
      let state = status.state
      VoucherSigner(wallets: wallets, context: payerContext).signVoucher(
        for: channel, totalMicros: state.claimedMicros, balanceMicros: state.balanceMicros, time: now, in: &account)
    }
    accounts[node] = account
    return true
  }

  /// Gives an account's journal what is known of some of its channels.
  mutating func noteStatuses(of ids: some Sequence<ChannelID>, in node: NodeID) {
    for status in ids.compactMap({ wallets.statuses[$0] }) { accounts[node]?.journal.channels.note(status) }
  }

  /// Takes note of vouchers that now count in an account, and has the wallet look for the deposits that they announce.
  ///
  /// - Returns: whether there is such a deposit.
  @discardableResult
  mutating func noteVouchers(among entries: [AccountEntry], in node: NodeID, now: Timestamp) -> Bool {
    let ids = entries.compactMap { $0.voucher?.statement.channel.id }
    noteStatuses(of: ids, in: node)
    let ledgers = ids.compactMap { accounts[node]?.journal.channels.channels[$0] }
    let announced = ledgers.filter { $0.isIncoming && $0.isAwaited }
    for ledger in announced { payer.wallets.noteAnnouncement(of: ledger.channel.id, now: now) }
    return !announced.isEmpty
  }

  /// The unspent part of this node's deposits that a provider has acknowledged, in micro-units.
  public func depositMicros(with provider: NodeID) -> Int64 {
    journal(of: provider).channels.active.filter { !$0.isIncoming }.sum(\.coverMicros)
  }

  /// The part of a renter's deposits that counted as cover when its credit was last reviewed, in micro-units.
  public func coverMicros(of renter: NodeID) -> Int64 { accounts[presentKey(of: renter)]?.coverMicros ?? 0 }

  /// This node's advances and deposits with a provider, less its debt, in micro-units.
  public func fundsMicros(at provider: NodeID) -> Int64 {
    guard let account = accounts[presentKey(of: provider)] else { return 0 }
    return dues(in: account).fundsMicros(
      depositMicros: account.areDepositsSuspended ? 0 : depositMicros(with: provider),
      pendingClaimMicros: pendingClaimMicros(with: account.node).outgoing)
  }

  /// The same for a renter of this node, as its credit was last reviewed.
  public func fundsMicros(of renter: NodeID) -> Int64 {
    credit.funds(of: presentKey(of: renter)).map { Int64(jsonClamping: $0.deposit - $0.debt) } ?? 0
  }

  /// Works out how much of the two nodes' deposits counts now.
  mutating func updateCover(of node: NodeID, now: Timestamp) {
    guard let journal = accounts[node]?.journal, !journal.channels.channels.isEmpty else { return }
    let agreed = journal.agreed
    let claims = journal.runningUnconfirmed
    let pending = pendingClaimMicros(with: node)
    // What this node has paid ahead comes back the way that it went, so no voucher is due for it.
    let paid = Advances.paid(in: journal, unknownMicros: 0)
    let ownAdvance = paid.inChannelsMicros + max(paid.keptMicros, accounts[node]?.ownPrepaymentMicros ?? 0)
    // The other node keeps proceeds back for the leases that this one has bought from it.
    let keptProceeds = min(journal.bookedMicros, agreed.receivable)
    let usedAdvance = journal.ours.surplus(usedBy: journal.unconfirmed.bought)
    let owed = agreed.net + claims.sold - ownAdvance - usedAdvance - keptProceeds - pending.incoming
    accounts[node]?.arrears.note(
      paidMicros: agreed.received, owedMicros: owed, isPaused: journal.creditPauses.sold > 0, now: now)
    let cover = presentCover(of: node, now: now)
    accounts[node]?.coverMicros = cover

    let disputed = claims.bought - max(0, agreed.net + pending.outgoing)
    accounts[node]?.disputedTime.note(
      paidMicros: agreed.paid, owedMicros: disputed, isPaused: journal.creditPauses.bought > 0, now: now)
    let isSuspended = isLate(accounts[node]?.disputedTime, now: now)
    accounts[node]?.areDepositsSuspended = isSuspended
  }

  /// Whether time or an outage has changed the cover of either node.
  func hasCoverChanged(with node: NodeID, now: Timestamp) -> Bool {
    guard let account = accounts[node] else { return false }
    return presentCover(of: node, now: now) != account.coverMicros
      || isLate(account.disputedTime, now: now) != account.areDepositsSuspended
  }

  private func isLate(_ arrears: Arrears?, now: Timestamp) -> Bool {
    let grace = max(2 * policy.rules.readingMilliseconds, Self.shortestGraceMilliseconds)
    return arrears?.isLate(grace: grace, now: now) ?? false
  }

  private func presentCover(of node: NodeID, now: Timestamp) -> Int64 {
    guard let account = accounts[node], !isLate(account.arrears, now: now) else { return 0 }
    return account.journal.channels.active.filter { $0.isIncoming && wallets.isWatched($0.channel, now: now) }
      .sum(\.coverMicros)
  }

  /// What the running wallets have spent on getting paid.
  public var gasCosts: [GasCost] { wallets.reports.sorted { $0.key < $1.key }.flatMap(\.value.gasCosts) }

  /// The money in channels that no running wallet looks after, because the chain in the settings has changed.
  ///
  /// - Complexity: O(accounts + channels that hold money).
  public var unattendedMicros: Int64 {
    let ledgers = accounts.values.flatMap(\.journal.channels.active)
    return ledgers.filter { wallets.wallet(of: $0.channel, isIncoming: $0.isIncoming) == nil }.sum { ledger in
      guard let state = ledger.status?.state else { return 0 }
      return max(
        0, ledger.isIncoming ? ledger.spentMicros - state.claimedMicros : state.balanceMicros - ledger.spentMicros)
    }
  }
}
