import Gossip
import Leases
import Market
import NodeCrypto
import Simulator

/// The clock, the chance and the inhabitants of one run.
final class World {
  /// Runs begin some hours before this moment, so that many cross into a new month.
  /// It is the end of January 2027, because a restored wallet searches no further back than December 2026.
  static let monthEnd = Month(of: Timestamp(milliseconds: 1_800_000_000_000)).times.upperBound
  /// The market, which every world has.
  static let timing: Genesis = SimulatedMarket.genesis(
    slotSeconds: TimeSpan.slot.seconds, tick: .hour, retry: 2 * .minute)
  static let gpuClassName = "h100-sxm-80g"

  let genesis: Genesis
  let gpuClass: GPUClassIndex
  let network: VirtualNetwork
  /// A node that never fails or trades. Others join through it, and the audit reads its book.
  let witness: VirtualNode
  let start: Timestamp
  /// Honest renters buy no hours after this moment.
  var horizon: Timestamp
  /// Whether messages and requests to the chain are lost, doubled and delayed.
  var isFaulty = false
  /// A customer who lends and invests, and never rents.
  var financier: Owner?
  var killsRunners = false
  /// Whether providers also sell interruptible hours.
  var hasInterruptions = false
  var coverage = Coverage()
  private(set) lazy var miner = Miner(world: self)
  /// Nil in a run without Lightning.
  var lightning: ModelLightning?
  /// Nil in a run in which streams get through whenever messages do.
  var paths: ModelPaths?
  private(set) var owners: [Owner] = []
  private(set) var deals: [Deal] = []
  private(set) var violations: [Violation] = []
  /// Counts the calls of ``did(_:by:on:_:)``.
  private(set) var actionCount = 0
  /// A replay sets it, so that a move draws the same numbers when earlier ones are left out.
  var chance: SplitMix64
  private let trace: ((String) -> Void)?

  init(seed: UInt64, trace: ((String) -> Void)? = nil) {
    self.trace = trace
    genesis = Self.timing
    guard let gpuClass = genesis.gpuClass(named: Self.gpuClassName) else { preconditionFailure("the class is unknown") }
    self.gpuClass = gpuClass
    chance = SplitMix64(seed: seed)
    var conditions = Conditions()
    conditions.batching = 0...0
    conditions.verification = 0...0
    conditions.shortestSleep = 50
    network = VirtualNetwork(genesis: genesis, seed: seed, conditions: conditions)
    network.gossip = .unhurried
    start = Self.monthEnd - .random(in: 1...4, using: &chance) * .hour
    horizon = start + 210 * .minute
    network.run(for: start - network.time)
    witness = network.addNode()
  }

  // MARK: Time and chance

  var time: Timestamp { network.time }

  func after(_ milliseconds: TimeSpan, _ act: @escaping () -> Void) {
    network.schedule(after: max(0, milliseconds), act)
  }
  func run(for milliseconds: TimeSpan) { network.run(for: max(0, milliseconds)) }
  func draw(_ range: ClosedRange<Int64>) -> Int64 { .random(in: range, using: &chance) }
  @_disfavoredOverload func draw(_ range: ClosedRange<TimeSpan>) -> TimeSpan { .random(in: range, using: &chance) }
  func happens(oneIn count: Int64) -> Bool { draw(1...count) == 1 }
  func pick<Element>(_ elements: [Element]) -> Element? { elements.randomElement(using: &chance) }
  func newIdentity() -> Identity { Identity(seed: (0..<32).map { _ in UInt8(draw(0...255)) }) }

  // MARK: Inhabitants

  var honestOwners: [Owner] { owners.filter { $0.cheat == nil } }
  var providers: [Owner] { owners.filter { $0.role == .provider } }
  var customers: [Owner] { owners.filter { $0.role == .customer } }

  var renters: [Owner] { customers.filter { $0 !== financier } }

  func owner(of key: NodeID) -> Owner? { owners.first { $0.has(key) } }
  func deal(_ trade: TradeID) -> Deal? { deals.first { $0.trade == trade } }

  @discardableResult
  func add(_ role: Owner.Role, _ settings: Settings, gpus: Int = 0) -> Owner {
    let owner = Owner(role, settings, gpus: gpus, in: self)
    owners.append(owner)
    log("\(owner) joins as \(owner.key.short()) with \(gpus) GPUs: \(settings)")
    owner.lightning = lightning?.wallet(for: owner)
    owner.start()
    // One customer starts with nothing but tokens.
    miner.refill(owner, adding: Miner.startingMicros, withGas: owner !== customers.first)
    return owner
  }

  func noteSettled(_ sale: Sale) {
    guard deal(sale.trade) == nil, let provider = owner(of: sale.terms.provider),
      let renter = owner(of: sale.terms.buyer)
    else { return }
    let deal = Deal(sale, provider: provider, renter: renter, soldAt: time)
    deals.append(deal)
    log(
      "\(provider) sells \(deal) to \(renter): \(text(sale.hours)) at \(money(sale.terms.price.micros)), offer \(sale.terms.offer.short())"
    )
    count(renter.cheat == nil ? .lease : .cheatAdmitted)
    if renter.cheat != nil { coverage.note(.stranger, touching: deal) }
    if renter.settings.wallet != nil, provider.settings.wallet != nil { coverage.note(.wallet, touching: deal) }
    if let plan = renter.plans[sale.terms.bid] { after(2000) { plan(deal) } }
  }

  // MARK: Records

  /// Records an action. Without a lease, it touches all of the owner's leases that have hours ahead.
  func did(_ feature: Feature?, by owner: Owner, on deal: Deal? = nil, _ action: @autoclosure () -> String) {
    actionCount += 1
    log("\(owner) \(action())" + (deal.map { " (\($0))" } ?? ""))
    guard let feature else { return }
    let touched = deal.map { [$0] } ?? deals.filter { $0.involves(owner) && time < $0.terms.end }
    for deal in touched { coverage.note(feature, touching: deal) }
  }

  func count(_ occurrence: Occurrence) { coverage.occurrences[occurrence, default: 0] += 1 }

  func require(_ holds: Bool, _ rule: Rule, _ detail: @autoclosure () -> String) {
    guard !holds, !violations.contains(where: { $0.rule == rule }) else { return }
    violations.append(Violation(rule: rule, detail: "at \(text(time)), \(detail())"))
    log("BROKEN: \(rule.rawValue): \(detail())")
  }

  var isTracing: Bool { trace != nil }

  func log(_ line: @autoclosure () -> String) { trace?("\(text(time)) \(line())") }

  /// Hours, minutes and seconds since the start.
  func text(_ moment: Timestamp) -> String {
    let seconds = max(0, moment - start) / 1000
    return [seconds / 3600, seconds / 60 % 60, seconds % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
  }

  func text(_ hours: Timetable) -> String {
    "[" + hours.blocks.map { "\($0.gpus) x \(text($0.start))-\(text($0.end))" }.joined(separator: ", ") + "]"
  }
}

extension GossipParameters {
  /// With the usual intervals, pings and probes would take most of a run's time.
  fileprivate static var unhurried: GossipParameters {
    var gossip = standard
    gossip.keepalive.pingMilliseconds = .hour
    gossip.keepalive.silenceMilliseconds = 2 * .hour
    gossip.antiEntropyMilliseconds = .hour
    gossip.views.randomTarget = 1
    gossip.views.passiveCount = 1
    gossip.dialling.maximumLost = 1
    gossip.dialling.anchorCount = 0
    gossip.dialling.firstBackoffMilliseconds = 10_000
    gossip.dialling.isolatedBackoffMilliseconds = 30_000
    gossip.walks.whoisSteps = 2
    gossip.walks.activeSteps = 1
    gossip.views.randomOutboundTarget = 0
    gossip.views.randomSurplus = 16
    gossip.views.nearTarget = 0
    gossip.walks.eagerShuffles = 0
    gossip.walks.shuffleMilliseconds = .hour
    gossip.walks.joinMilliseconds = .minute
    gossip.nearness.urgentProbeMilliseconds = .hour
    gossip.nearness.probeMilliseconds = .hour
    gossip.nearness.slowestProbeMilliseconds = .hour
    gossip.direct.searchMilliseconds = .minute
    gossip.broadcast.reportMilliseconds = gossip.broadcast.flushMilliseconds
    return gossip
  }
}
