import Accounts
import Claims
import EVM
import Invoicing
import Leases
import Market
import NodeCore
import NodeCrypto
import ProviderTerms
import Simulator
import WalletKeys

/// A party with all that outlives its node's process: keys, settings, disk and machine.
final class Owner: CustomStringConvertible {
  enum Role: Equatable {
    case provider, customer
    case stranger(Cheat)
  }

  unowned let world: World
  let role: Role
  let market: VirtualNode
  var settings: Settings
  var disk = Disk()
  var diskFullUntil = Timestamp.zero
  var backup: (disk: Disk, feeds: VirtualStore)?
  private(set) var machine: Machine?
  /// The Lightning wallet that it has connected.
  var lightning: ModelWallet?
  /// Nil until it has a job, a service or a workspace.
  var runners: RunnerHost?
  /// Nil while the node is down.
  private(set) var node: RunningNode?
  /// The present key, then those of replaced identities.
  private(set) var walletKeys: [WalletKey] = []
  private(set) var addresses: [EVMAddress] = []
  /// Where its earnings and withdrawals go.
  let savings: EVMAddress
  var serverFault: ModelServer.Fault?
  /// The most blocks that its RPC server searches at a time.
  let logRange: Int
  /// What it will do with the leases that each of its bids buys.
  var plans: [OrderID: (Deal) -> Void] = [:]
  var manualOffers: [ManualOffer] = []
  /// The renters whose advances it has collected before earning them.
  var cheatedRenters: [NodeID] = []
  /// The latest end of a power event.
  var shedUntil = Timestamp.zero
  /// The times in which its node was down, cut off or unable to write.
  var outages: [Period] = []
  /// When it last asked for a new key. Its node refuses that while a trade is undecided.
  var rotationTime = Timestamp.zero
  /// The claims that were still missing after a restore when it forced a rotation.
  var abandonedClaims: Set<ClaimID> = []
  /// The strangers whose doubtful balances it has accepted after a restore.
  var acceptedStrangers: Set<NodeID> = []
  private(set) var restoredAt: Timestamp?
  /// What the leases that it has sold cost when it was restored, in micro-units.
  private(set) var costsAtRestore: [TradeID: Int64] = [:]
  private var readPapers = Papers()
  private var unread = Disk()
  private var setupAudit: SetupAudit = SetupAudit()

  init(_ role: Role, _ settings: Settings, gpus: Int, in world: World) {
    self.world = world
    self.role = role
    self.settings = settings
    self.settings.policy.hasWorker = gpus > 0
    logRange = Int(world.draw(50_000...500_000))
    savings = EVMAddress(of: WalletKey(of: world.newIdentity(), network: world.genesis.networkID))
    market = world.network.addNode(identity: world.newIdentity())
    if gpus > 0 { machine = Machine(gpus: gpus, of: self) }
  }

  var key: NodeID { market.nodeID }
  var cheat: Cheat? { if case .stranger(let cheat) = role { cheat } else { nil } }
  var description: String { "\(cheat == nil ? "\(role)" : "stranger")\(market.index)" }

  func has(_ key: NodeID) -> Bool { key == market.nodeID || market.formerIDs.contains(key) }

  /// The invoices that it has issued to a customer, without those that are dated in the future.
  func timelyInvoices(to customer: Owner) -> [Invoice] {
    invoices(to: customer).filter { $0.issueDate <= CalendarDate(of: world.time) }
  }

  func invoices(to customer: Owner) -> [Invoice] {
    node?.accounts.invoices(with: customer.key, by: .own).invoices ?? []
  }

  /// Whether its node has been running and reachable since a moment.
  func isUndisturbed(since time: Timestamp) -> Bool { !outages.contains { $0.until > time } }

  /// Whether the witness has the feeds of all its keys up to the same entries as its running node.
  var hasPublishedItsFeed: Bool {
    market.names.allSatisfy { key in
      market.ask { $0.feeds.head(of: key).sequence } == world.witness.ask { $0.feeds.head(of: key).sequence }
    }
  }

  // MARK: The disk

  /// The signed documents that its node has ever stored.
  var papers: Papers {
    for row in exchange(&unread, with: Disk()).rows {
      readPapers.read(row, now: world.time) { line in
        if role == .provider { world.log("  \(self) stores \(line(world))") }
      }
    }
    return readPapers
  }

  /// By how much a provider has lowered its charges since a moment, as far as this owner's node has heard.
  func reductionMicros(by provider: Owner, since: Timestamp) -> Int64 {
    let papers = papers
    let granted = Set(papers.claims.filter { provider.has($0.claim.provider) }.map(\.id))
    let recent = papers.reductions.filter { $0.readAt > since }
    return recent.filter { has($0.posting.party) && granted.contains($0.posting.claim) }.sum(\.micros)
  }

  /// The claims that it has recorded as their provider.
  var recordedClaims: [Papers.RecordedClaim] { papers.claims.filter { has($0.claim.provider) } }

  func hasAbandoned(_ claim: Papers.RecordedClaim) -> Bool { abandonedClaims.contains(claim.id) }

  func store(_ rows: [StoredRow]) {
    disk.write(rows)
    setupAudit.check(rows, in: world)
    unread.write(rows.filter { $0.bytes != nil })
    // The trace and the audit of Lightning payments need to know when a document has arrived.
    if world.isTracing || lightning != nil { _ = papers }
  }

  /// Replaces the disk of a stopped node with the backup, or with an empty one.
  func restore() {
    setupAudit.noteRestore(of: self)
    let known = papers
    for deal in world.deals where deal.provider === self { costsAtRestore[deal.trade] = known.cost(of: deal) }
    disk = backup?.disk ?? Disk()
    market.store = backup?.feeds ?? world.network.emptyStore
    market.storeOrigin = .copied
    restoredAt = world.time
    runners?.noteRestore()
  }

  // MARK: The process

  func start() {
    guard node == nil else { return }
    if !market.isListening { market.start() }
    if let last = outages.lastIndex(where: { $0.until == .maximum }) {
      outages[last].until = world.time
      world.log("\(self) starts as \(key.short())")
    }
    if settings.wallet != nil, walletKeys.count < market.names.count {
      walletKeys.insert(WalletKey(of: market.identity, network: world.genesis.networkID), at: 0)
      addresses = walletKeys.map(EVMAddress.init(of:))
    }
    for deal in world.deals where deal.provider === self && deal.terms.provider != key && rotationTime < deal.terms.end
    {
      deal.abandonedAt = deal.abandonedAt ?? rotationTime
    }
    node = RunningNode(of: self)
    node?.start()
  }

  /// The node loses what is not on its disk.
  func stop() {
    guard let stopped = node.take() else { return }
    stopped.purchases.dropConnections()
    world.log("\(self) stops")
    market.onEffect = nil
    market.onBatch = nil
    market.crash(commitSurvives: world.happens(oneIn: 2))
    outages.append(Period(since: world.time, until: .maximum))
    // A node that is down no longer tries to get in.
    for deal in world.deals where deal.renter === self { deal.lockouts.removeAll { $0.until > world.time } }
  }

  func crash(for milliseconds: TimeSpan) {
    stop()
    world.after(milliseconds, start)
  }
}
