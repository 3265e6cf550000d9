import Accounts
import Channels
import Coordination
import Gossip
import Leases
import Lightning
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Simulator

/// One life of a node's process. It passes events between the market core and the ledger, and decides nothing.
final class RunningNode {
  unowned let owner: Owner
  private(set) var ledger: LedgerCore
  private(set) var limits = CreditLimits()
  private(set) lazy var leases = LeaseDriver(self)
  private(set) lazy var wallets = WalletDriver(self)
  private(set) lazy var payments = PaymentDriver(self)
  private(set) lazy var purchases = PurchaseDriver(self)
  private(set) lazy var supply = owner.role == .provider ? SupplyDriver(self) : nil
  private lazy var timer = Alarm(on: self) { [unowned self] in post(.timer) }
  private lazy var ticker = Alarm(on: self) { [unowned self] in tick() }
  private lazy var dialler = Alarm(on: self) { [unowned self] in updatePeers() }
  /// Runs while the node's next entry is being written, so that a crash may or may not lose it.
  var duringNextEntry: (() -> Void)?
  private var tickPause: TimeSpan = 0
  private var settling = SettlingTrades()
  private var replies: [CommandID: (Result<OrderID, CommandRefusal>) -> Void] = [:]
  private var signingObservers: [CommandID: (OrderID) -> Void] = [:]
  private var interests: [NodeID] = []
  private var wantedPeers: [NodeID] = []
  private var diskBusyUntil = Timestamp.zero

  init(of owner: Owner) {
    self.owner = owner
    let (trades, formerKeys) = owner.market.ask { ($0.ownTrades, $0.predecessors(of: $0.own)) }
    for trade in trades { owner.world.noteSettled(trade.sale) }
    ledger = LedgerCore(
      identity: owner.market.identity, formerKeys: formerKeys, network: owner.world.genesis.networkID,
      currency: owner.world.genesis.currency, policy: owner.settings.policy, rows: owner.disk.rows, trades: trades,
      now: owner.world.time)
  }

  var world: World { owner.world }
  var market: VirtualNode { owner.market }
  var accounts: AccountCore { ledger.accounts }
  /// In the order of the channels' ids.
  var channelUses: [ChannelUse] {
    ledger.walletDemand(now: world.time).channels.sorted { $0.key < $1.key }.map(\.value)
  }

  func start() {
    world.require(ledger.storeFaults.isEmpty, .readable, "\(owner): \(ledger.storeFaults)")
    market.ask { settling.noteStart(of: $0) }
    market.onEffect = { [unowned self] in follow($0) }
    market.onBatch = { [unowned self] in takeTrades() }
    market.post(.delivering(owner.machine == nil ? .byHand : .worker))
    leases.reportMachine()
    wallets?.start()
    purchases.start()
    for event in market.ask({ $0.keyEvents(watching: accounts.watchedKeys) }) { post(event) }
    if market.storeOrigin == .copied { post(.restored) }
    post(.feedRecovering(market.ask { $0.state == .recovering }))
    postProfile(of: owner.key)
    post(.start)
    for provider in ledger.providersWithoutProfile { postProfile(of: provider) }
    leases.connectWorker()
    owner.lightning?.report()
    noteChange()
  }

  /// Does something later, unless the process has ended by then.
  func after(_ milliseconds: TimeSpan, _ act: @escaping () -> Void) {
    world.after(milliseconds) { [self] in if owner.node === self { act() } }
  }

  // MARK: The market

  func submit(
    _ command: OrderCommand, then reply: @escaping (Result<OrderID, CommandRefusal>) -> Void = { _ in },
    whenSigned: ((OrderID) -> Void)? = nil
  ) {
    let id = market.command(command)
    signingObservers[id] = whenSigned
    replies[id] = reply
  }

  /// Dials a node and asks for its conditions.
  func ask(_ other: NodeID, opens: Bool = false) {
    interests.append(other)
    after(.minute) { self.interests.removeFirst() }
    post(.asked(other, opens: opens))
  }

  private func updatePeers() {
    let wanted = ledger.wantedPeers + interests
    if exchange(&wantedPeers, with: wanted) != wanted { market.post(.leasesOpen(with: wanted)) }
  }

  /// A real node dials a counterparty that gossip has not found at the address in its profile.
  private func dialMissingPeers() {
    for other in world.owners where other !== owner && other.node != nil && wantedPeers.contains(other.key) {
      guard market.ask({ $0.peer(other.key) == nil }) else { continue }
      world.network.dial(VirtualNetwork.address(of: other.market.index), from: market)
    }
  }

  private func follow(_ effect: NodeEffect) {
    settling.note(effect)
    switch effect {
    case .persist(let entry, let operations):
      guard entry.author == owner.key else { return }
      if let act = duringNextEntry.take() { after(0, act) }
      market.ask { settling.noteProposals(in: operations, board: $0.board) }
      supply?.wake()
      if operations.contains(where: \.reservesHours) { after(2 * .minute) { self.supply?.wake() } }
    case .greeted(let peer, let delivery):
      after(0) { self.post(.greeted(peer, delivery)) }
    case .heard(let message, let peer):
      let isFaulty = world.isFaulty && world.happens(oneIn: 30)
      for _ in 0..<(isFaulty ? world.draw(0...2) : 1) {
        after(isFaulty ? world.draw(1...20_000) : 0) { [self] in
          for event in market.ask({ $0.ledgerEvents(for: message, from: peer) }) { post(event) }
        }
      }
    case .keepBulletin(let bulletin):
      if let profile = bulletin.signedProfile { after(0) { self.post(.profile(profile)) } }
    case .places(let id, let order):
      supply?.notePlaced(order, by: id)
      after(0) { self.signingObservers.removeValue(forKey: id)?(order) }
    case .reply(let id, let result): after(0) { self.replies.removeValue(forKey: id)?(result) }
    default: break
    }
  }

  private func takeTrades() {
    guard !settling.isEmpty else { return }
    for trade in market.ask({ settling.take(from: $0) }) {
      world.noteSettled(trade.sale)
      after(0) { [self] in
        for event in trade.events { post(event) }
        if trade.sale.terms.buyer == owner.key { payments?.bought(from: trade.sale.terms.provider) }
      }
    }
  }

  private func postProfile(of key: NodeID) {
    if let profile = market.ask({ $0.profile(of: key) }) { post(.profile(profile)) }
  }

  // MARK: The ledger

  func post(_ event: LedgerEvent) { change { $0.handle(event, now: world.time, into: &$1) } }

  func change<Value>(_ body: (inout LedgerCore, inout [LedgerEffect]) throws -> Value) rethrows -> Value {
    var effects: [LedgerEffect] = []
    // As in the real node: a command that is refused may have brought the ledger up to date first.
    defer {
      for effect in effects { carryOut(effect) }
      if let wake = ledger.nextWake { timer.set(after: max(5, wake - world.time)) }
      dialler.set(after: 500)
    }
    return try body(&ledger, &effects)
  }

  private func carryOut(_ effect: LedgerEffect) {
    switch effect {
    case .write(let rows, let token): write(rows, token)
    case .send(let message, let other): market.post(.tell(other, message))
    case .refuse(let other, let error):
      world.require(world.owner(of: other)?.cheat != nil, .validMessages, "\(owner) from \(other.short()): \(error)")
    case .lease(let effect): leases.carryOut(effect)
    case .needsSetup(let trade): after(0) { self.post(.lease(.setUp(self.purchases.setup(of: trade)))) }
    case .limits(let new):
      limits = new
      market.post(.creditLimits(new))
      leases.publishListing()
    case .wakeWallet: wallets?.wake()
    case .callWallet(let call):
      owner.lightning?.ask(call.request) { [self] answer in
        guard owner.node === self else { return }
        post(.lightning(.answered(call, answer)))
        // The ledger repeats its questions on ticks.
        tickSoon()
      }
    case .sold(let sale): market.post(.supply(.sold(sale.trade, sale.terms)))
    case .cancelled(let sale):
      market.post(.supply(.leaseEnded(sale.trade, at: .zero)))
      noteChange()
    case .publish(let proof): market.post(.leaseBroken(proof))
    }
  }

  private func write(_ rows: [StoredRow], _ token: WriteToken?) {
    // A disk writes in order.
    diskBusyUntil = max(world.time, diskBusyUntil, owner.diskFullUntil) + world.draw(2...30)
    after(diskBusyUntil - world.time) { [self] in
      owner.store(rows)
      if let token { post(.written(token)) }
      if rows.contains(where: { $0.kind == .account }) { noteChange() }
    }
  }

  /// A real node ticks every five seconds, which matters only after something has happened.
  func noteChange() {
    tickSoon()
    supply?.wake()
  }

  private func tickSoon() {
    tickPause = 5000
    ticker.set(after: tickPause)
  }

  private func tick() {
    let events = market.ask {
      $0.keyEvents(watching: accounts.watchedKeys) + $0.tradeEvents(unknownTo: accounts.ownKeys)
    }
    for event in events { post(event) }
    if supply == nil, accounts.isFeedRecovering { post(.feedRecovering(market.ask { $0.state == .recovering })) }
    post(market.ask { .outages(of: ledger.claimedLeases, in: $0) })
    post(.tick(connected: market.ask { Set($0.peers.map(\.node)) }))
    payments?.coverRestingBids()
    dialMissingPeers()
    if market.ask({ $0.peer(world.witness.nodeID) == nil }) {
      market.post(.join(through: VirtualNetwork.address(of: world.witness.index)))
    }
    if ledger.accounts.claims.live.contains(where: \.isOpen) { supply?.wake() }
    tickPause = min(6 * tickPause, owner.lightning == nil ? .slot / 2 : .minute)
    ticker.set(after: tickPause)
  }
}

extension Operation {
  /// Whether it leaves the last word on a trade to a buyer, who may never answer.
  fileprivate var reservesHours: Bool {
    switch self {
    case .propose(let signed): !signed.statement.isCutout
    case .accept(let signed, _): signed.statement.leg != nil
    default: false
    }
  }
}
