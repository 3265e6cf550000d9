import EVM
import Market
import ProviderTerms
import WalletKeys

/// One wallet as a value: what it has read of the chain, and which transaction it sends next.
///
/// Each transaction is decided from a single confirmed block and carries the wallet's nonce in that block. A decision
/// from stale knowledge therefore has a used nonce, and the chain refuses it. That is why nothing is done twice after a
/// crash, a restore, a reorganisation or an answer from a server that lags.
public struct WalletCore: Sendable {
  /// A server whose latest block is older than this is not believed.
  private static let staleMilliseconds: TimeSpan = 600_000
  /// How exactly the time of the last observation is stored.
  private static let observationStepMilliseconds: TimeSpan = 600_000
  /// How long a server may take to learn of a confirmed transaction.
  static let lagMilliseconds: TimeSpan = 600_000
  private static let shortestPauseMilliseconds: TimeSpan = 100
  private static let searchPauseMilliseconds: TimeSpan = 1000
  /// The average time between rounds in the long run, and how far rounds may get ahead of that pace. Strangers can
  /// hurry the wallet by announcing deposits, and RPC servers limit requests.
  private static let paceMilliseconds: TimeSpan = 5000
  private static let burstMilliseconds: TimeSpan = 1_200_000

  let key: WalletKey
  /// The wallet's address.
  public let address: EVMAddress
  /// What it holds.
  public let asset: Asset
  /// What its owner has decided.
  public private(set) var policy: WalletPolicy
  /// The wallet of the node's present key, if this one belongs to a key that was replaced. It gets everything.
  public let successor: EVMAddress?
  /// What has to survive a restart.
  public internal(set) var memory: WalletMemory
  /// The latest block that was believed; nil since the start.
  public private(set) var snapshot: ChainSnapshot?
  /// When that was read; zero if the chain never was.
  public private(set) var observedAt: Timestamp

  /// Why the last round has failed; nil if it has not.
  var outage: Outage?
  var finder: DepositFinder
  var requestedRefunds: [Channel] = []
  var isHandingOver: Bool
  /// Why actions that are due have not been carried out.
  var obstacles: [WalletAction.Subject: Obstacle] = [:]
  /// When the pending transaction is sent again or replaced.
  var resendAt = Timestamp.zero
  /// Why the server has refused the pending transaction.
  var rejection: String?
  /// When the wallet last did or learned something that more is expected to follow from.
  var activeAt = Timestamp.zero
  private var restoredAt = Timestamp.zero
  private var announcedMicros: [ChannelID: Int64] = [:]
  /// When the last round began.
  public private(set) var roundStart = Timestamp.zero
  private var pacedUntil = Timestamp.zero

  /// A wallet with what it has stored.
  public init(
    key: WalletKey, asset: Asset, policy: WalletPolicy, successor: EVMAddress? = nil, memory: WalletMemory
  ) {
    self.key = key
    self.asset = asset
    self.policy = policy
    self.successor = successor
    self.memory = memory
    address = EVMAddress(of: key)
    finder = DepositFinder(wallet: address, asset: asset)
    observedAt = memory.observedAt
    isHandingOver = successor != nil
  }

  /// Takes what the owner has decided. It applies from the next round on.
  public mutating func apply(_ policy: WalletPolicy) { self.policy = policy }

  // MARK: Withdrawing

  /// Where everything is being sent.
  public var destination: EVMAddress? { successor ?? memory.destination }

  /// Begins to send everything to an address, or with nil stops that.
  public mutating func withdraw(to address: EVMAddress?, now: Timestamp) {
    memory.destination = address
    memory.withdrawnAt = now
    activeAt = now
  }

  // MARK: Reading the chain

  /// Begins to watch the channels that the ledger knows, and forgets the incoming ones that it no longer needs.
  mutating func follow(_ demand: WalletDemand, now: Timestamp) {
    restoredAt = demand.restoredAt
    // The withdrawal in a backup may be long over, and its address no longer the owner's.
    if memory.withdrawnAt < demand.restoredAt { memory.destination = nil }
    memory.channels.removeAll { $0.isIncoming && demand.channels[$0.channel.id] == nil }
    let watched = Set(memory.channels.map(\.channel.id))
    var announced: [ChannelID: Int64] = [:]
    for (id, use) in demand.channels.sorted(by: { $0.key < $1.key }) {
      let channel = use.voucher.channel
      let owner = use.isIncoming ? channel.terms.claimant : channel.payer
      guard owner == address, channel.terms.asset == asset else { continue }
      if !watched.contains(id) { memory.channels.append(ChannelRecord(channel, isIncoming: use.isIncoming, now: now)) }
      guard use.isIncoming, use.isAwaited else { continue }
      announced[id] = use.voucher.depositMicros
      if announced[id] != announcedMicros[id] { activeAt = now }
    }
    announcedMicros = announced
  }

  func query(now: Timestamp) -> ChainQuery {
    let payouts = memory.unsettled.union(policy.payout.map { [$0] } ?? [])
    let pending = memory.transactions.filter { $0.state == .pending }
    return ChainQuery(
      wallet: address, channels: memory.channels.map(\.channel.id), payouts: payouts.sorted(),
      transactions: pending.map { ($0.hash, $0.nonce) }, oldestHead: now - Self.staleMilliseconds)
  }

  /// Takes a block, unless it is too old to be believed.
  mutating func observe(_ new: ChainSnapshot, now: Timestamp) throws(ChainError) {
    let isBehindLast = snapshot.map { new.time <= $0.time && new.block < $0.block } ?? false
    guard !isBehindLast, new.time >= memory.blockTime, new.headTime >= now - Self.staleMilliseconds else {
      throw .lagging
    }
    // A wallet without a memory may have claimed something in its former life.
    if memory.observedAt == .zero, let payout = policy.payout { memory.unsettled.insert(payout) }
    let hasNewNonce = new.nonce != memory.nonce
    let hasNewBalance = new.tokenMicros != memory.tokenMicros ?? 0
    let mayHaveUnknownDeposit = hasUnexplainedBalance(new)
    snapshot = new
    observedAt = now
    let undone = memory.transactions.filter { $0.state == .confirmed && $0.nonce >= new.nonce }
    let knowsAllTransactions = resolveTransactions(new, now: now)
    if mayHaveUnknownDeposit || !knowsAllTransactions { memory.beginSearch(through: new.block, now: now) }
    updateChannels(new, undone: undone, now: now)
    reviewAuthorizations(new)
    if pendingTransactions.isEmpty {
      memory.unsettled = memory.unsettled.filter { new.unsettledMicros[$0] != 0 }
    }
    // Updating these in every round would make every round write to the disk.
    if hasNewNonce || hasNewBalance || abs(now - memory.observedAt) >= Self.observationStepMilliseconds {
      memory.observedAt = now
      memory.block = new.block
      memory.tokenMicros = new.tokenMicros
    }
  }

  /// Anybody can submit a deposit that the wallet has signed, and that leaves its nonce as it is. Before the start, the
  /// wallet may have signed some that its memory lacks. Until those have expired, its known deposits explain nothing.
  private func hasUnexplainedBalance(_ new: ChainSnapshot) -> Bool {
    let remembered = memory.tokenMicros ?? 0
    let lostDepositsExpiry = restoredAt + Self.authorizationMilliseconds + Self.lagMilliseconds
    guard let snapshot, snapshot.time >= lostDepositsExpiry else { return new.tokenMicros != remembered }
    return new.tokenMicros < remembered && new.nonce == memory.nonce && authorizations.isEmpty
  }

  /// - Returns: whether the wallet remembers all transactions that are new in the block.
  private mutating func resolveTransactions(_ new: ChainSnapshot, now: Timestamp) -> Bool {
    for (index, record) in memory.transactions.enumerated() {
      if record.nonce >= new.nonce {
        // It was confirmed only if a reorganisation has undone it.
        memory.transactions[index].state = .pending
      } else if record.state == .pending, let outcome = new.outcomes[record.hash] {
        memory.transactions[index].state = outcome.hasSucceeded ? .confirmed : .failed
        if let cost = outcome.cost { memory.transactions[index].gasMicros = micros(worth: cost) }
        noteSponsored(memory.transactions[index])
        if !outcome.hasSucceeded { block(record.subject, by: .failed, now: now) }
      }
    }
    let resolved = Set(memory.transactions.filter { $0.state != .pending }.map(\.nonce))
    memory.transactions.removeAll { record in
      guard record.state == .pending, record.nonce < new.nonce else { return false }
      return resolved.contains(record.nonce) || now > record.time + Self.lagMilliseconds
    }

    guard new.nonce != memory.nonce else { return true }
    let isRemembered = new.nonce < memory.nonce || (memory.nonce..<new.nonce).allSatisfy(resolved.contains)
    memory.nonce = new.nonce
    resendAt = .zero
    rejection = nil
    activeAt = now
    return isRemembered
  }

  /// - Parameter undone: the transactions that a reorganisation has taken back. They are sent again.
  private mutating func updateChannels(_ new: ChainSnapshot, undone: [TransactionRecord], now: Timestamp) {
    for (index, record) in memory.channels.enumerated() {
      guard let state = new.channels[record.channel.id], state != record.state else { continue }
      let before = record.state ?? ChannelState()
      let undoneMicros = undone.filter { $0.funded == record.channel.id }.reduce(0) { $0 + $1.micros }
      // Its vouchers would be good again if it were topped up.
      let isBeingEmptied = state.withdrawal != nil || state.balanceMicros + undoneMicros < before.balanceMicros
      if isBeingEmptied, !record.isIncoming { memory.channels[index].isRetired = true }
      if record.state != nil, state.claimedMicros > before.claimedMicros { memory.channels[index].claimedAt = new.time }
      memory.channels[index].state = state
      memory.channels[index].changedAt = now
      // A server that reports a time in the future must not shut out all others.
      memory.blockTime = min(new.time, now)
    }
  }

  /// The transactions that compete for the next nonce, the oldest first.
  var pendingTransactions: [TransactionRecord] {
    memory.transactions.filter { $0.state == .pending && $0.nonce >= memory.nonce }
  }

  /// Whether a transaction may be about to be mined. One that a reorganisation has dropped stays pending until another is
  /// due, which may be never.
  var hasTransactionInFlight: Bool { pendingTransactions.contains { observedAt <= $0.time + Self.lagMilliseconds } }

  // MARK: Telling the ledger

  /// The terms on which new deposits are accepted. Without a payout address, the proceeds of claims go to the wallet.
  var terms: ChannelTerms? {
    guard destination == nil else { return nil }
    return ChannelTerms(
      asset: asset, payout: policy.payout ?? address, claimant: address, noticeSeconds: policy.noticeSeconds)
  }

  /// What the ledger has to know.
  ///
  /// - Parameter isFresh: whether the chain has just been read. What the wallet only remembers may be from a backup.
  public func report(isFresh: Bool) -> WalletReport {
    var claims: [ChannelID: [VoucherCollection]] = [:]
    for record in memory.transactions where record.state == .confirmed {
      for (id, claim) in record.claims { claims[id, default: []].append(claim) }
    }
    let channels = memory.channels.compactMap { record in
      record.status.map { status in
        var status = status
        status.collections = claims[status.id] ?? []
        return (channel: record.channel, status: status)
      }
    }
    // A renter may give notice the moment after the chain was read. Three quarters of the notice are then left to claim.
    let validity = TimeSpan.second * WalletPolicy.notices.lowerBound / 4
    return WalletReport(
      key: key, asset: asset, terms: terms, coverValidUntil: observedAt + validity, channels: isFresh ? channels : nil,
      gasCosts: memory.gasCosts, authorizations: authorizations, requestedRefunds: requestedRefunds,
      sponsoringMicros: sponsoringMicros, unearnedGasMicros: unearnedGasMicros,
      hasImmovableTokens: snapshot?.tokenMicros ?? 0 > 0 && affordableTransactions == 0, isHandingOver: isHandingOver)
  }

  // MARK: Pacing

  /// Whether deposits from before a restore may still be missing.
  public var isSearching: Bool { memory.searches.contains { $0.notBefore == .zero } }

  /// Whether it has no deposit or transaction to look after, so that nothing is lost while it does not read the chain.
  public var isIdle: Bool { memory.channels.isEmpty && pendingTransactions.isEmpty && !isSearching }

  /// The earliest time for the next round.
  public var earliestRound: Timestamp { pacedUntil - Self.burstMilliseconds }

  mutating func noteRound(now: Timestamp) {
    roundStart = now
    let used = min(max(pacedUntil, now), now + Self.burstMilliseconds)
    pacedUntil = used + min(Self.paceMilliseconds, policy.pollMilliseconds)
  }

  /// How long to wait before the next round, in milliseconds. Rounds follow quickly while something is expected of the
  /// chain, and slow down the longer that takes.
  public func pause(now: Timestamp) -> TimeSpan {
    func backoff(since start: Timestamp, from shortest: TimeSpan) -> TimeSpan {
      min(max((now - start) / 3, shortest), policy.pollMilliseconds)
    }
    let isExpecting = !pendingTransactions.isEmpty || !announcedMicros.isEmpty || !authorizations.isEmpty
    if let outage {
      return backoff(
        since: isExpecting ? max(outage.since, activeAt) : outage.since, from: Self.searchPauseMilliseconds)
    }
    // A step that needs the ledger's or the chain's answer first is taken in the next round.
    if activeAt == observedAt || memory.channels.contains(where: { $0.state == nil }) {
      return Self.shortestPauseMilliseconds
    }
    let usual = isExpecting ? backoff(since: activeAt, from: Self.shortestPauseMilliseconds) : policy.pollMilliseconds
    return isSearching && finder.outage == nil ? min(usual, Self.searchPauseMilliseconds) : usual
  }
}

/// Failures in a row.
struct Outage: Sendable {
  /// The latest one.
  let error: ChainError
  /// When the first one happened.
  let since: Timestamp

  init(_ error: ChainError, continuing earlier: Outage?, now: Timestamp) {
    self.error = error
    since = earlier?.since ?? now
  }
}

extension ChannelRecord {
  /// The channel's status without its claims; nil until it has been read.
  var status: ChannelStatus? {
    state.map { ChannelStatus(id: channel.id, state: $0, isRetired: isRetired, changedAt: changedAt) }
  }
}
