import Channels
import Deposits
import Market
import Records

/// Signs what the two nodes of a channel owe each other: vouchers for what is due, and receipts for what is deposited.
struct VoucherSigner {
  let wallets: WalletFacts
  let context: PayerContext

  func signWhatIsDue(in account: inout Account, now: Timestamp) {
    account.unattendedLeases = account.unattendedLeases.filter { now < $0.value.end }
    // What is still being written has not lowered the debt yet.
    guard !wallets.reports.isEmpty, account.replica.isDurable else { return }
    let channels = account.journal.channels.active
    for ledger in channels where ledger.isIncoming { acknowledge(ledger, in: &account) }
    // A restored node can find a channel under notice. Its withdrawal would also take back vouchers that are not redeemed.
    let outgoing = channels.filter { !$0.isIncoming }
    let underNotice = outgoing.filter { $0.status?.state.withdrawal != nil }
    pay(from: outgoing.filter { $0.status?.state.withdrawal == nil } + underNotice, in: &account, now: now)
  }

  private func acknowledge(_ ledger: ChannelLedger, in account: inout Account) {
    guard wallets.accepts(ledger.channel), let balance = ledger.status?.state.balanceMicros,
      balance > ledger.acknowledgedMicros
    else { return }
    let receipt = DepositReceipt(channel: ledger.channel.id, renter: account.node, micros: balance)
    account.add(.deposit(receipt.signed(by: context.identity, network: context.network)), isOwn: true)
  }

  /// Pays the debt from the channels in their order, and announces new deposits.
  private func pay(from channels: [ChannelLedger], in account: inout Account, now: Timestamp) {
    guard !channels.isEmpty else { return }
    var debt = context.dues(in: account).voucherMicros
    var allowance = debt > 0 ? context.dues(in: account).allowanceOfNewChannels : 0
    for ledger in channels {
      guard let status = ledger.status else { continue }
      let balance = status.state.balanceMicros
      let total = max(ledger.highest.totalMicros, status.state.claimedMicros)
      // The provider may hold a voucher from before the restore that it has not returned. Paying from the same channel
      // signs the same total again, where another channel would pay twice.
      let isOld = context.dues(in: account).isFromBeforeRestore(ledger.channel)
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
    account.add(.voucher(voucher.signed(by: context.identity, network: context.network)), isOwn: true)
  }
}

extension Account {
  /// Whether the other node has yet to acknowledge one of this node's deposits.
  var awaitsReceipt: Bool {
    journal.channels.active.contains { !$0.isIncoming && $0.isAwaited && $0.status?.isRetired == false }
  }

  /// Whether the other node still takes deposits into a channel. If not, it never collects beyond its last receipt.
  func providerAccepts(_ channel: Channel) -> Bool {
    let presentTerms = theirConditions?.deposits ?? channel.terms
    return channel.salt.hasProvider(among: [node]) && channel.terms == presentTerms
  }
}
