import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement

/// The result of a run.
public struct RunResult: Sendable {
  /// The plan's seed.
  public let seed: UInt64
  /// The run's fingerprint.
  public let trace: UInt64
  /// Violated rules, in the order in which they were found.
  public var violations: [Violation]
  /// Length of the run in virtual milliseconds.
  public let duration: TimeSpan
  /// Numbers of events, entries and settled trades, and the virtual time from the end of the faults until nothing was
  /// pending.
  public let events: Int, entries: Int, settled: Int, healingMilliseconds: TimeSpan
  /// Number of purchases over several offers, and how many of them were confirmed.
  public let purchases: Int, confirmed: Int

  /// Creates a result; figures that are not known stay 0.
  public init(
    seed: UInt64, trace: UInt64, violations: [Violation], duration: TimeSpan = 0, events: Int = 0, entries: Int = 0,
    settled: Int = 0, healingMilliseconds: TimeSpan = 0, purchases: Int = 0, confirmed: Int = 0
  ) {
    self.seed = seed
    self.trace = trace
    self.violations = violations
    self.duration = duration
    self.events = events
    self.entries = entries
    self.settled = settled
    self.healingMilliseconds = healingMilliseconds
    self.purchases = purchases
    self.confirmed = confirmed
  }
}

/// Carries out a plan: a safety phase with faults, then a liveness phase without, in which all nodes have to agree on
/// one book.
public final class SimulationRun {
  let plan: Plan
  /// The network; after the run it is in its final state.
  public let network: VirtualNetwork
  let inspector: Inspector
  /// Placed orders, from which cancels and amends choose.
  private var placed: [(node: VirtualNode, command: CommandID)] = []
  /// Forks known to the honest nodes when the faults stopped: each author with the sequence of its first fork.
  private(set) var knownForks: [(author: NodeID, sequence: UInt64)] = []
  private(set) var swindlers: [Swindler] = []
  private var rotationCount = 0
  private(set) var isOver = false

  /// Time in which the nodes have to agree: three periods of anti-entropy, and the time until a clock that was ahead
  /// has been caught up with.
  static let healingMilliseconds: TimeSpan = 120_000

  /// Creates a run without starting it.
  ///
  /// - Parameter log: receives one line for each event.
  public init(_ plan: Plan, log: ((String) -> Void)? = nil) {
    self.plan = plan
    var calm = Conditions()
    calm.latency = plan.conditions.latency
    calm.clockOffset = plan.conditions.clockOffset
    calm.clockDriftPerMillion = plan.conditions.clockDriftPerMillion
    calm.slowLinkPercent = plan.conditions.slowLinkPercent
    calm.slowBytesPerSecond = plan.conditions.slowBytesPerSecond
    let genesis = SimulatedMarket.genesis(checkpointEntries: plan.checkpointEntries)
    network = VirtualNetwork(genesis: genesis, seed: plan.seed, conditions: calm)
    network.log = log
    inspector = Inspector(network: network)
    network.observer = inspector
  }

  /// Runs until the end or the first violation.
  public func run() -> RunResult {
    form()
    if inspector.violations.isEmpty { safetyPhase() }
    var healing: TimeSpan = 0
    if inspector.violations.isEmpty { healing = livenessPhase() }
    network.observer = nil
    return RunResult(
      seed: plan.seed, trace: network.trace.value, violations: inspector.violations,
      duration: network.elapsed, events: network.eventCount, entries: network.pool.count,
      settled: inspector.market.settled.count, healingMilliseconds: healing,
      purchases: inspector.market.purchaseCounts.all, confirmed: inspector.market.purchaseCounts.confirmed)
  }

  // MARK: Phases

  private func form() {
    for _ in 0..<plan.nodes { addHonest(bootstrap: 0) }
    for (index, behaviour) in plan.hostile.enumerated() { addHostile(behaviour, seed: plan.seed &+ UInt64(index)) }
    network.run(for: 12_000)
  }

  private func safetyPhase() {
    network.conditions = plan.conditions
    let start = network.elapsed
    for step in plan.steps {
      advance(to: start + step.at)
      guard inspector.violations.isEmpty else { return }
      take(step.action)
    }
    advance(to: start + plan.duration)
  }

  /// Runs until the given time and inspects all nodes once a second.
  private func advance(to milliseconds: TimeSpan) {
    while network.elapsed < milliseconds, inspector.violations.isEmpty {
      let second = TimeSpan.second * (network.elapsed.seconds + 1)
      network.run(for: min(second, milliseconds) - network.elapsed)
      if network.elapsed == second { inspect() }
    }
  }

  private func livenessPhase() -> TimeSpan {
    network.tell("the faults stop")
    isOver = true
    noteForks()
    network.calm(keeping: plan.conditions.latency)
    for node in network.nodes {
      node.isStoreFailing = false
      if node.isHonest {
        let most = network.genesis.limits.skewMilliseconds / 2
        node.clockOffset = min(max(node.clockOffset, -most), most)
        if !node.isListening, !node.hasLeft { node.start() }
        if node.isResting { endRest(of: node) }
      } else if plan.hostilePersist {
        node.misconduct?.isEnding = true
      } else {
        node.crash(commitSurvives: true)
      }
    }
    let start = network.elapsed
    let deadline = start + Self.healingMilliseconds
    var isQuiet = false
    while !isQuiet, network.elapsed < deadline, inspector.violations.isEmpty {
      isQuiet = network.run(for: 1000) { self.isQuiet }
      inspect()
    }
    if inspector.violations.isEmpty, !isQuiet { judgeUnrest() }
    let healing = network.elapsed - start
    if inspector.violations.isEmpty { judgeEnd() }
    if inspector.violations.isEmpty, plan.scenario == .versions { judgeTrading() }
    return healing
  }

  // MARK: Participants

  @discardableResult
  private func addHonest(bootstrap: Int) -> VirtualNode {
    // All nodes know the address of the first node, which therefore never leaves.
    let number = 100 + network.nodes.count
    inspector.trust(VirtualNetwork.identity(number).nodeID)
    let isLater = plan.scenario == .versions && !number.isMultiple(of: 2)
    return network.addNode(
      identity: VirtualNetwork.identity(number), bootstrap: [0, bootstrap],
      genesis: isLater ? LaterVersion.reading(network.genesis) : nil)
  }

  private func addHostile(_ behaviour: Behaviour, seed: UInt64) {
    switch behaviour {
    case .swindler:
      let swindler = network.addParticipant { Swindler(index: $0, network: network, seed: seed) }
      swindlers.append(swindler)
      return keepActing { _ in swindler.act() }
    case .silentMaker:
      let maker = network.addParticipant { SilentMaker(index: $0, network: network) }
      return keepActing { maker.act(isEnding: $0) }
    default: break
    }
    let number = 10_000 + network.nodes.count
    let identity = VirtualNetwork.identity(number)
    let first = network.addNode(
      identity: identity, bootstrap: [0], misconduct: Misconduct(behaviour, seed: seed),
      genesis: behaviour == .foreigner ? SimulatedMarket.genesis(retry: 5001) : nil)
    keepActing { [unowned first] isOver in
      if first.isListening, !(isOver && behaviour == .flooder) { first.misconduct?.act(at: first) }
    }
    switch behaviour {
    case .twins:
      let last = max(0, plan.nodes - 1)
      network.addNode(identity: identity, bootstrap: [last], misconduct: Misconduct(behaviour, seed: seed + 1 << 32))
    case .timeTraveller: first.clockOffset = TimeSpan(seed % 7_200_000) - 3_600_000
    case .sybil:
      for number in 0..<40 {
        let sybil = network.addParticipant {
          Sybil(index: $0, identity: VirtualNetwork.identity(20_000 + number))
        }
        network.open(from: sybil.index, to: number % plan.nodes)
      }
    default: break
    }
  }

  /// Calls `act` a few times a second, with whether the faults have stopped.
  private func keepActing(_ act: @escaping (Bool) -> Void) {
    network.schedule(after: 300) { [unowned self] in
      guard !isOver || plan.hostilePersist else { return }
      act(isOver)
      keepActing(act)
    }
  }

  private func node(_ number: Int) -> VirtualNode { network.nodes[number % network.nodes.count] }

  private func honest(_ number: Int) -> VirtualNode {
    let honest = network.nodes.filter(\.isHonest)
    return honest[number % honest.count]
  }

  // MARK: Steps

  private func take(_ action: Action) {
    network.note(.fault, 0)
    switch action {
    case .place(let number, let body): place(adapted(body, to: node(number)), on: node(number))
    case .cancel(let number): withOrder(number) { node, order in node.command(.cancel(order.id)) }
    case .amend(let number, let amendment):
      withOrder(number) { node, order in node.command(.amend(order.id, order.body.amended(amendment))) }
    case .crash(let number, let percent, let isSilent, let down):
      let node = honest(number)
      node.crash(survivingWrites: node.store.committingCount * percent / 100, isSilent: isSilent)
      restart(node, after: down)
    case .readError(let number, let feed, let down):
      let node = honest(number)
      node.crash(commitSurvives: true)
      node.store.damage(feed, except: node.nodeID)
      restart(node, after: down)
    case .restoreBackup(let number, let entries, let down): restoreBackup(honest(number), entries, after: down)
    case .join(let number): if network.nodes.count < 16 { addHonest(bootstrap: honest(number).index) }
    case .leave(let number): leave(honest(number))
    case .rotate(let number): rotate(honest(number))
    case .partition(let parts, let isOneWay, let breaking): part(parts, isOneWay: isOneWay, breaking: breaking)
    case .heal: network.heal()
    case .reset(let one, let other): network.disconnect(node(one).index, node(other).index)
    case .diskFailure(let number, let span):
      let node = honest(number)
      network.tell("the disk of \(node.index) takes nothing for \(span) ms")
      node.isStoreFailing = true
      network.schedule(after: span) { node.isStoreFailing = false }
    case .slowDisks(let more, let span):
      let commit = network.conditions.commit
      network.conditions.commit = commit.lowerBound...commit.upperBound + more.milliseconds
      network.schedule(after: span) { [unowned self] in
        if !isOver { network.conditions.commit = plan.conditions.commit }
      }
    case .setClock(let number, let offset):
      let node = honest(number)
      network.tell("the clock of \(node.index) is set to \(offset) ms off")
      node.clockOffset = offset
    case .rest(let number, let span, let callee): rest(honest(number), for: span, calling: callee.map(node))
    }
  }

  private func place(_ body: OrderBody, on node: VirtualNode) {
    guard node.isListening else { return }
    network.tell("\(node.index) is to place \(body.text)")
    // Few enough changes that no peer refuses one for its rate.
    let version = placed.count { $0.node === node }
    if version < 8 { node.describe(version: UInt32(version)) }
    placed.append((node, node.command(.place(body, isApart: Self.mayLieApart(body)))))
  }

  /// Whether the pieces of a bid may lie apart. It follows from the duration, which no amend of a plan changes.
  static func mayLieApart(_ body: OrderBody) -> Bool {
    guard case .bid(let bid) = body else { return false }
    return bid.durationSlots % 4 == 0
  }

  private func withOrder(_ number: Int, _ body: (VirtualNode, Order) -> Void) {
    guard !placed.isEmpty else { return }
    let (node, command) = placed[number % placed.count]
    guard case .success(let id)? = node.replies[command],
      let order = node.process?.core.ownOrderState(id, now: node.time)?.order
    else { return }
    body(node, order)
  }

  private func restart(_ node: VirtualNode, after span: TimeSpan) {
    let upgrades = plan.scenario == .versions && node.index % 4 == 2
    network.schedule(after: span) {
      guard !node.isListening, !node.hasLeft else { return }
      if upgrades { node.upgrade() }
      node.start()
    }
  }

  /// Restores a backup only if all other nodes are honest and hold the complete feed, one of them on its disk:
  /// otherwise its lost end could not be fetched again, and the node would fork its feed. One that has never written would wait for its owner's word.
  private func restoreBackup(_ node: VirtualNode, _ entries: Int, after span: TimeSpan) {
    guard node.process?.core.state == .running,
      let head = node.process?.core.feeds.head(of: node.nodeID), head.sequence > 0,
      network.nodes.allSatisfy({ $0.isHonest && $0.process?.core.feeds.head(of: node.nodeID) == head }),
      network.nodes.contains(where: { $0 !== node && $0.store.lastEntry(of: node.nodeID)?.sequence == head.sequence })
    else { return }
    node.crash(commitSurvives: true)
    node.store.truncate(node.nodeID, from: max(1, head.sequence - min(head.sequence, UInt64(entries)) + 1))
    node.storeOrigin = .copied
    network.tell("\(node.index) loses the last \(entries) entries of its own feed")
    restart(node, after: span)
  }

  private func leave(_ node: VirtualNode) {
    guard node.index > 0, network.nodes.filter({ $0.isHonest && !$0.hasLeft }).count > 3, node.isListening else {
      return
    }
    node.hasLeft = true
    node.post(.stop)
    network.schedule(after: 3000) { node.crash(commitSurvives: true) }
  }

  private func rotate(_ node: VirtualNode) {
    guard let core = node.process?.core, core.state == .running, node.successor == nil else { return }
    rotationCount += 1
    let successor = VirtualNetwork.identity(30_000 + rotationCount)
    inspector.trust(successor.nodeID)
    node.successor = successor
    network.tell("\(node.index) is to hand its feed over to \(successor.nodeID.short(6))")
    let signed = core.nextHandover.signed(by: successor, network: network.genesis.networkID)
    finishRotation(of: node, to: successor, node.rotate(signed))
  }

  /// Restarts a node after its handover to a new key, and drops the new key if the handover was refused. A node that
  /// crashes meanwhile checks this at its next start.
  private func finishRotation(of node: VirtualNode, to successor: Identity, _ command: CommandID) {
    let life = node.life
    network.schedule(after: 500) { [unowned self, unowned node] in
      guard node.successor?.nodeID == successor.nodeID else { return }
      guard node.isListening, node.life != life || node.rotations[command] != nil else {
        return finishRotation(of: node, to: successor, command)
      }
      if node.process?.core.state == .rotated {
        node.crash(commitSurvives: true)
        restart(node, after: 300)
      } else {
        node.successor = nil
      }
    }
  }

  private func part(_ parts: [Int], isOneWay: Bool, breaking: Int64) {
    let count = (parts.max() ?? 0) + 1
    var members: [[any Participant]] = Array(repeating: [], count: count)
    for node in network.nodes { members[parts[node.index % parts.count]].append(node) }
    let oneWay = isOneWay ? (0..<count).map { (from: $0, to: ($0 + 1) % count) } : []
    network.partition(members, oneWay: oneWay, breaking: breaking)
  }

  /// Collects the forks of which honest nodes hold both entries.
  private func noteForks() {
    var held: [NodeID: [UInt64: EntryNumber]] = [:]
    var first: [NodeID: UInt64] = [:]
    for node in network.nodes where node.isHonest && !node.hasLeft {
      for (author, feed) in node.store.feeds {
        for (offset, number) in feed.entries.enumerated() {
          let sequence = feed.first + UInt64(offset)
          let other = held[author, default: [:]].updateValue(number, forKey: sequence)
          if let other, network.pool[other].id != network.pool[number].id {
            first[author] = min(first[author] ?? .max, sequence)
          }
        }
      }
    }
    knownForks = first.sorted { $0.key < $1.key }.map { (author: $0.key, sequence: $0.value) }
  }
}
