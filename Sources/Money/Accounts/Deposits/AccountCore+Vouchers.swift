import Channels
import Leases
import Market
import NodeCrypto
import Records
import Settlement

/// What the two nodes of a channel sign: vouchers for what is owed, and receipts for what is deposited.
extension AccountCore {
  /// The vouchers that any account may hold. Each lease and each acknowledged channel makes room for more.
  private static let baseVouchers = 32
  private static let vouchersPerCharge = 4
  /// How many creditors of claims the node stays connected with at a time.
  private static let maximumCreditors = 32
  /// Leases that ended up to this long before a restore are still paid from new deposits.
  private static let restoreMarginMilliseconds: Int64 = 86_400_000

  /// Signs what is due in an account's channels.
  func signChannelEntries(in account: inout Account, now: Timestamp) {
    account.unattendedLeases = account.unattendedLeases.filter { now < $0.value.end }
    // What is still being written has not lowered the debt yet.
    guard !wallets.reports.isEmpty, account.replica.isDurable else { return }
    let channels = account.journal.channels.active
    for ledger in channels where ledger.isIncoming { acknowledge(ledger, in: &account) }
    pay(from: channels.filter { !$0.isIncoming }, in: &account, now: now)
  }

  private func acknowledge(_ ledger: ChannelLedger, in account: inout Account) {
    guard wallets.accepts(ledger.channel), let balance = ledger.status?.state.balanceMicros,
      balance > ledger.acknowledgedMicros
    else { return }
    let receipt = DepositReceipt(channel: ledger.channel.id, renter: account.node, micros: balance)
    account.add(.deposit(receipt.signed(by: identity, network: network)), isOwn: true)
  }

  /// Pays the debt from the oldest channels first, and announces new deposits.
  private func pay(from channels: [ChannelLedger], in account: inout Account, now: Timestamp) {
    guard !channels.isEmpty else { return }
    var debt = payableDebt(in: account, advanceMicros: advanceMicros(in: account))
    var allowance = debt > 0 ? allowanceOfNewChannels(in: account) : 0
    for ledger in channels {
      guard let status = ledger.status else { continue }
      let balance = status.state.balanceMicros
      let total = max(ledger.highest.totalMicros, status.state.claimedMicros)
      // The provider may hold a voucher from before the restore that it has not returned. Paying from the same channel
      // signs the same total again, where another channel would pay twice.
      let isOld = isFromBeforeRestore(ledger.channel)
      let mayLackReceipt = isOld && account.providerAccepts(ledger.channel)
      let receivedMicros = mayLackReceipt ? balance : min(balance, ledger.acknowledgedMicros)
      let usable = status.isRetired && !isOld ? 0 : receivedMicros
      let amount = max(0, min(debt, usable - total, isOld ? .max : allowance))
      debt -= amount
      if !isOld { allowance -= amount }
      guard total + amount > ledger.highest.totalMicros || balance > ledger.highest.depositMicros else { continue }
      let time = max(now, ledger.highest.time)
      signVoucher(for: ledger.channel, totalMicros: total + amount, balanceMicros: balance, time: time, in: &account)
    }
  }

  func signVoucher(
    for channel: Channel, totalMicros: Int64, balanceMicros: Int64, time: Timestamp, in account: inout Account
  ) {
    guard let key = wallets.wallet(of: channel, isIncoming: false)?.key else { return }
    let voucher = Voucher(
      channel: channel, provider: account.node, totalMicros: totalMicros,
      depositMicros: max(balanceMicros, totalMicros), time: time, key: key)
    account.add(.voucher(voucher.signed(by: identity, network: network)), isOwn: true)
  }

  /// What this node owes by both nodes' signatures, less the payments that are on their way.
  func payableDebt(in account: Account) -> Int64 { payableDebt(in: account, advanceMicros: 0) }

  private func payableDebt(in account: Account, advanceMicros: Int64) -> Int64 {
    guard doubt(about: account) != .notCompared else { return 0 }
    let journal = account.journal
    let agreed = journal.agreed
    // An uncollected advance goes back through its own channel.
    let held = Advances.received(in: journal).inChannelsMicros
    // Readings that the other node has yet to sign have used up part of what it has paid ahead.
    let used = min(journal.claimed.sold, max(0, agreed.received - agreed.sold - agreed.receivable))
    let onItsWay = journal.claimed.paid + account.reservedMicros
    let owed = advanceMicros - agreed.net - onItsWay - held - used
    guard account.hasClaims, agreed.payable > 0 || agreed.sold > 0 else { return max(0, owed) }
    // Claimed hours are charged ahead, so the wallet may have collected for some that were later lost and credited.
    let collected = journal.channels.receivedMicros - held
    let billed = agreed.sold + agreed.receivable + max(0, agreed.corrected) + journal.claimed.sold
    let overcollected = max(0, collected - billed)
    // What the other node has paid ahead stays with this one, and so do proceeds that its open leases will use.
    let needed = max(0, journal.soldAheadMicros - account.coverMicros - held)
    let incurred = agreed.bought + agreed.payable + max(0, -agreed.corrected) - agreed.paid - onItsWay
    return max(0, min(owed - needed, incurred + overcollected + advanceMicros))
  }

  /// Notes whether a rented lease has to be paid in advance, because it runs unattended on a machine that was checked.
  mutating func noteAttendance(of lease: LeaseView) {
    let record = lease.record
    let provider = presentKey(of: lease.sale.terms.provider)
    if record.isUnattended, record.isAccepted || record.isUnattendedExtension, !record.hasEnd {
      accounts[provider]?.unattendedLeases[lease.sale.trade] = (lease.sale.terms.end, lease.finalMicros)
    } else {
      accounts[provider]?.unattendedLeases[lease.sale.trade] = nil
    }
  }

  /// What the unattended leases will still cost beyond the provider's credit. A deposit counts as cover only while
  /// vouchers keep coming, so a node that may go offline signs for this amount beforehand.
  private func advanceMicros(in account: Account) -> Int64 {
    let remaining = account.unattendedLeases.sum { trade, lease in
      lease.micros - (account.journal.charges[trade]?.agreedMicros ?? 0)
    }
    let credit = account.record.conditions[account.node]?.statement.limitMicros ?? 0
    return max(0, remaining - credit)
  }

  /// The nodes to which the wallet has to pay something for a claim, ascending. It deposits only with nodes that it reaches.
  var claimCreditors: [NodeID] {
    guard !wallets.reports.isEmpty else { return [] }
    let creditors = claims.accounts.compactMap { accounts[$0] }.filter { account in
      account.record.conditions[account.node]?.statement.deposits != nil && payableDebt(in: account) > 0
    }
    return Array(creditors.map(\.node).sorted().prefix(Self.maximumCreditors))
  }

  private func isFromBeforeRestore(_ channel: Channel) -> Bool {
    restore.map { channel.salt.openedAt < $0.time } ?? false
  }

  /// What channels that were opened after a restore may still pay.
  func allowanceOfNewChannels(in account: Account) -> Int64 {
    unpaidSinceRestoreMicros(in: account).map { max(0, $0 + advanceMicros(in: account)) } ?? .max
  }

  /// What the wallets may still pay after a restore; negative if they have paid ahead, and nil without a limit.
  ///
  /// A provider can return a restored node's leases and keep the payments for them. So new money pays only for recent
  /// leases, including the advances for unattended ones, and an older debt is left to the owner.
  ///
  /// - Complexity: O(the account's entries) after a restore.
  func unpaidSinceRestoreMicros(in account: Account) -> Int64? {
    guard let restore, account.recovery.stage != .accepted else { return nil }
    let journal = account.journal
    let recent = journal.charges.values.filter { $0.sale.terms.end > restore.time - Self.restoreMarginMilliseconds }
    let rent = recent.filter { !journal.isSold($0) }.sum(\.agreedMicros)
    let claimed = recent.filter { journal.isSold($0) && journal.withheldMicros[$0.sale.trade] != nil }
    let creditedHours = claimed.sum { $0.sale.terms.total.micros - journal.cost(of: $0) }
    let channels = journal.channels.channels.values.filter { !$0.isIncoming && !isFromBeforeRestore($0.channel) }
    let postings = journal.claimPostings.values.map(\.statement).filter { posting in
      !journal.isIncoming(posting) && posting.time > restore.time - Self.restoreMarginMilliseconds
    }
    let recentMicros = rent + creditedHours + postings.sum(\.micros)
    return recentMicros - channels.sum(\.spentMicros) - journal.lightning.netPaidMicros(since: restore.time)
  }

  // MARK: What is taken from the other node

  func accepts(_ signed: Signed<Voucher>, isNew: Bool, in account: Account, now: Timestamp) -> Bool {
    let isOwn = ownKeys.contains(signed.signer)
    let renterKeys = isOwn ? Set(ownKeys) : account.keys
    let providerKeys = isOwn ? account.keys : Set(ownKeys)
    let salt = signed.statement.channel.salt
    guard salt.hasRenter(among: renterKeys), salt.hasProvider(among: providerKeys) else { return false }
    guard !isOwn else { return true }
    let record = account.record
    let room = Self.baseVouchers + Self.vouchersPerCharge * record.chargeCount + record.receiptCount
    return signed.statement.time <= now + policy.rules.skewMilliseconds && (!isNew || record.voucherCount < room)
  }

  func accepts(_ signed: Signed<DepositReceipt>, in account: Account) -> Bool {
    guard !ownKeys.contains(signed.signer) else { return true }
    return account.record.channels[signed.statement.channel]?.salt.hasRenter(among: ownKeys) == true
  }
}

extension Account {
  /// Whether the other node still takes deposits into a channel. If not, it never collects beyond its last receipt.
  fileprivate func providerAccepts(_ channel: Channel) -> Bool {
    let presentTerms = record.conditions[node]?.statement.deposits ?? channel.terms
    return channel.salt.hasProvider(among: [node]) && channel.terms == presentTerms
  }
}
