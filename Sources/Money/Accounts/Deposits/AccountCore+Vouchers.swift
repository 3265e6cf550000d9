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
    var debt = dues(in: account).voucherMicros
    var allowance = debt > 0 ? dues(in: account).allowanceOfNewChannels : 0
    for ledger in channels {
      guard let status = ledger.status else { continue }
      let balance = status.state.balanceMicros
      let total = max(ledger.highest.totalMicros, status.state.claimedMicros)
      // The provider may hold a voucher from before the restore that it has not returned. Paying from the same channel
      // signs the same total again, where another channel would pay twice.
      let isOld = dues(in: account).isFromBeforeRestore(ledger.channel)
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

  /// The nodes to which the wallet has to pay something for a claim, ascending. It deposits only with nodes that it reaches.
  var claimCreditors: [NodeID] {
    guard !wallets.reports.isEmpty else { return [] }
    let creditors = claims.accounts.compactMap { accounts[$0] }.filter { account in
      account.record.conditions[account.node]?.statement.deposits != nil && dues(in: account).payableMicros > 0
    }
    return Array(creditors.map(\.node).sorted().prefix(Self.maximumCreditors))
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
