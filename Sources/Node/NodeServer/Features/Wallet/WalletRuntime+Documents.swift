import Accounts
import Channels
import EVM
import Files
import Market
import NodeAPI
import NodeCrypto
import ProviderTerms

/// The wallet as the API and the notices show it.
nonisolated extension WalletRuntime: NoticeSource {
  private static let shownTransactions = 50
  /// How long a question waits for a fresh look at the chain.
  private static let refreshTimeout = Duration.seconds(3)

  func text(_ view: View, about wallet: EVMAddress? = nil) -> WalletText {
    WalletText(
      connection: view.settings.connection, currency: node.genesis.currency, wallet: wallet ?? view.wallet.address)
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    let advances = await LedgerActor.run { ledger.core.unusedAdvances(now: now) }
    let events = advances.map { (notice: $0.notice(currency: node.genesis.currency), time: $0.time) }
    return Findings(events: events, problems: await ledger.read { notices($0) })
  }

  /// What needs the owner's attention.
  private func notices(_ accounts: AccountCore) -> [Notice] {
    var notices: [Notice] = []
    if let view {
      notices = view.problems.map { text(view, about: $0.wallet).notice($0.problem) }.distinct(by: \.key)
    }
    let unattended = accounts.unattendedMicros
    guard unattended > 0 else { return notices }
    let message =
      "You have \(Decimal.format(micros: unattended)) \(accounts.currency) in channels that no wallet is managing. "
      + "Restore the previous wallet.chain and wallet.token settings until those channels have closed."
    return notices + [Notice(.walletChain, subject: "unattended", message)]
  }

  func describe(in document: inout WalletDocument) async {
    let (problems, strangerMicros) = await ledger.read { (self.notices($0).map(\.message), $0.policy.strangerMicros) }
    document.problems += problems
    guard let view else { return }
    let wallet = view.wallet
    let connection = view.settings.connection
    let all = [wallet] + view.former
    let demand = await ledgerDemand()
    let link = "ethereum:\(wallet.address)@\(connection.asset.chainID)"

    document.state = WalletDocument.State(wallet)
    document.chain = ChainDocument(connection, observedAt: wallet.snapshot == nil ? nil : wallet.observedAt)
    document.address = wallet.address.description
    let isEmpty =
      (wallet.snapshot.map { $0.tokenMicros == 0 && $0.gasBalance == 0 } ?? true) && wallet.memory.channels.isEmpty
    // A record that cannot be read counts as no backup.
    if isEmpty, (try? backupFile.load()) == nil { document.awaitsBackup = true }
    document.link = link
    document.code = QRCode.rows(of: link)
    document.balanceMicros = wallet.snapshot?.tokenMicros
    document.lockedMicros = all.sum { $0.lockedMicros(demand) }
    document.gas = wallet.snapshot.map { Decimal.format(micros: Int64(clamping: $0.gasBalance / 1_000_000_000_000)) }
    document.gasTransactions = wallet.affordableTransactions
    document.withdrawalAddress = wallet.destination?.description
    document.formerAddresses = view.former.map(\.address.description)
    // Anybody can announce a deposit that does not exist.
    let channels = all.flatMap(\.memory.channels).filter { record in
      !record.isIncoming || demand.channels[record.channel.id]?.acknowledgedMicros ?? 0 > 0
    }
    document.channels = channels.sorted { $0.channel.salt.openedAt > $1.channel.salt.openedAt }.map {
      ChannelDocument($0, demand)
    }
    let transactions = all.flatMap(\.latestTransactions).sorted { $0.time > $1.time }.prefix(Self.shownTransactions)
    document.transactions = transactions.map { TransactionDocument($0, chainID: connection.asset.chainID) }
    document.settings = WalletSettingsDocument(wallet, strangerMicros: strangerMicros)
  }

  /// Has the chain read, unless it just was, and waits a moment for that.
  func refresh() async {
    let asked = clock.now
    guard let rounds = view?.wallet.roundStart, rounds < asked - 1000 else { return }
    wake()
    await ledger.changes.waitUntil(atMost: Self.refreshTimeout) { view.map { $0.wallet.roundStart >= asked } ?? true }
  }
}

extension WalletCore {
  /// The transactions without those that have been replaced.
  fileprivate var latestTransactions: [TransactionRecord] {
    Dictionary(grouping: memory.transactions, by: \.nonce).values.compactMap(\.last)
  }
}

extension WalletDocument.State {
  fileprivate init(_ wallet: WalletCore) {
    if wallet.snapshot == nil {
      self = .connecting
    } else if wallet.destination != nil {
      self = .withdrawing
    } else {
      self = wallet.isSearching ? .searching : .ready
    }
  }
}

extension ChainDocument {
  fileprivate init(_ connection: WalletSettings.Connection, observedAt: Timestamp?) {
    self.init(
      name: connection.name, id: connection.asset.chainID, token: connection.asset.token.description,
      tokenSymbol: connection.tokenSymbol, gasSymbol: connection.gasSymbol)
    observedMs = observedAt
  }
}

extension ChannelDocument {
  fileprivate init(_ record: ChannelRecord, _ demand: WalletDemand) {
    let channel = record.channel
    let use = demand.channels[channel.id]
    let deadline = record.withdrawalDeadline
    let state: State
    if record.isRetired || deadline != nil {
      state = record.returnableMicros(demand) > 0 ? .closing : .closed
    } else if record.state?.isEmpty == true, record.spentMicros(demand) > 0 {
      state = .closed
    } else {
      state = use?.acknowledgedMicros ?? 0 > 0 ? .open : .opening
    }
    self.init(
      id: channel.id.description, role: record.isIncoming ? .provider : .renter,
      node: use?.node.hex ?? Hex.encode(channel.salt.providerPrefix), state: state)
    depositMicros = record.state?.balanceMicros ?? 0
    spentMicros = record.spentMicros(demand)
    claimedMicros = record.state?.claimedMicros ?? 0
    returnsMs = deadline
  }
}

extension TransactionDocument {
  fileprivate init(_ record: TransactionRecord, chainID: Int64) {
    let kind: Kind =
      switch record.subject.kind {
      case .deposit: .deposit
      case .sponsoredDeposit: .sponsoredDeposit
      case .notice: .notice
      case .withdrawal: .withdrawal
      case .claim: .claim
      case .payout: .payout
      case .refund: .refund
      case .transfer: .transfer
      case .gasTransfer: .gasTransfer
      }
    let state: State =
      switch record.state {
      case .pending: .pending
      case .confirmed: .confirmed
      case .failed: .failed
      }
    self.init(record.hash, kind: kind, state: state, time: record.time, micros: record.micros, chainID: chainID)
  }

}

extension WalletSettingsDocument {
  fileprivate init(_ wallet: WalletCore, strangerMicros: Int64) {
    self.init()
    let policy = wallet.policy
    payout = policy.payout?.description
    takesDeposits = wallet.publishedTerms != nil
    noticeMs = policy.noticeSeconds * 1000
    strangerCreditMicros = strangerMicros
    minDepositMicros = policy.minDepositMicros
    maxPerProviderMicros = policy.maxPerProviderMicros
    maxLockedMicros = policy.maxLockedMicros
    maxGasMicros = policy.maxGasMicros
    gasPerDayMicros = policy.gasPerDayMicros
    idleMs = policy.idleMilliseconds
  }
}
