import Coordination
import Gossip
import Market
import MarketData
import NodeAPI
import NodeCore
import NodeCrypto
import Standing
import Supplying

/// Carries out the effects of a provider's supply core.
final class SupplyDriver {
  /// What survives a restart.
  struct Files {
    var core = SupplyFiles()
    var followedPrices: [String: FollowedPrice] = [:]
    var powerEvent: PowerEvent?
    /// The orders that were placed under a key, each with the entry in whose transaction it is stored.
    var keyedOrders: [Digest: (order: OrderID, sequence: UInt64)] = [:]
  }

  private unowned let node: RunningNode
  private var core: SupplyCore
  private var requests: [(make: () -> SupplyRequest, done: () -> Void)] = []
  private var keys: [CommandID: Digest] = [:]
  private var isUrgent = false
  private lazy var alarm = Alarm(on: node) { [unowned self] in
    // A real node reconciles every second, which matters only after a change.
    enqueue(
      { [unowned self] in .reconcile(inputs()) },
      then: { [unowned self] in wake(after: min(isSettled ? .slot : 5000, pauseUntilNextNotice)) })
  }

  init(_ node: RunningNode) {
    self.node = node
    let head = node.market.ask { $0.feeds.head(of: $0.own) }
    if node.market.storeOrigin == .copied {
      node.owner.disk.supply.core.standing.noteRestore(lastEntry: head.time, now: node.world.time)
    }
    core = SupplyCore(node.owner.disk.supply.core)
    files.keyedOrders = files.keyedOrders.filter { $0.value.sequence <= head.sequence }
  }

  private var world: World { node.world }
  private var awaitsBidder: Bool {
    let isDelisting = node.ledger.listings(now: world.time).contains(where: \.isClosing)
    return isDelisting || node.market.ask { !$0.lapsedReservations(now: .maximum).isEmpty }
  }

  /// GPUs are needed back only from the start of a slot on.
  private var pauseUntilNextNotice: TimeSpan {
    let pauses = node.ledger.leases.interruptibleSales.compactMap(\.terms.notice).map { notice in
      let horizon = world.time + notice.duration + Interruptions.handoverMilliseconds
      return min((horizon + 1).nextSlot - horizon, (world.time + 1).nextSlot - world.time)
    }
    return pauses.min() ?? .max
  }
  private var isSettled: Bool { core.outcome.hasPlanned && core.outcome.failure == nil && !awaitsBidder }

  private var files: Files {
    get { node.owner.disk.supply }
    set { node.owner.disk.supply = newValue }
  }

  func wake(after pause: TimeSpan = 1000) { alarm.set(after: pause) }

  // MARK: The owner's commands

  func applySettings() {
    isUrgent = true
    wake(after: 0)
  }

  func shed(until end: Timestamp?) {
    files.powerEvent = end.map { PowerEvent(until: $0, machines: nil) }
    applySettings()
  }

  func place(_ offer: Offer, then placed: @escaping (OrderID) -> Void) {
    enqueue(
      { .makeRoom(for: offer) },
      then: { [unowned self] in
        node.submit(.place(.offer(offer))) { if case .success(let id) = $0 { placed(id) } }
      })
  }

  func cancel(_ id: OrderID) { enqueue({ .cancel(id) }, then: {}) }

  // MARK: The core

  private func inputs() -> SupplyInputs {
    var pricing = Situation(genesis: world.genesis, calendar: .utc)
    do {
      pricing.offers = try node.owner.settings.standing.map { [try StandingOffer($0, genesis: world.genesis)] } ?? []
    } catch {
      preconditionFailure("a move has made an invalid standing offer: \(error)")
    }
    pricing.followed = files.followedPrices
    var inputs = SupplyInputs(pricing: pricing, policy: OfferPolicy())
    let sellable = node.leases.machine.sellable
    if node.owner.machine != nil {
      inputs.machine = MachineStock(gpus: sellable.gpus, availability: sellable.availability)
    }
    inputs.powerEvent = files.powerEvent.flatMap { world.time < $0.until ? $0 : nil }
    inputs.ledger = LedgerSupply(node.ledger, now: world.time)
    inputs.isUrgent = exchange(&isUrgent, with: false)

    var following = inputs.situation
    following.follow(at: world.time) { _ in node.market.ask { $0.spotIndex(now: world.time) } }
    files.followedPrices = following.followed
    inputs.pricing.followed = following.followed
    return inputs
  }

  private func enqueue(_ make: @escaping () -> SupplyRequest, then done: @escaping () -> Void) {
    requests.append((make, done))
    if requests.count == 1 { beginRequest() }
  }

  private func beginRequest() {
    guard let request = requests.first?.make() else { return }
    core.begin(request)
    proceed(after: .done)
  }

  private func proceed(after first: SupplyAnswer) {
    var answer = first
    while let effect = node.market.ask({ core.next(after: answer, market: $0, now: world.time) }) {
      guard let next = carryOut(effect) else { return }
      answer = next
    }
    requests.removeFirst().done()
    beginRequest()
  }

  /// - Returns: nil if the answer comes later.
  private func carryOut(_ effect: SupplyEffect) -> SupplyAnswer? {
    switch effect {
    case .submit(let command, let key):
      submit(command, under: key)
      return nil
    case .lookUp(let keys): return .found(files.keyedOrders.filter { keys.contains($0.key) }.mapValues(\.order))
    case .save(let file):
      guard !node.market.isStoreFailing else { return .failed("no space left") }
      files.core.replace(file)
    case .plan(let job):
      // The market keeps trading meanwhile.
      node.after(world.draw(0...50)) { self.proceed(after: .planned(job.run())) }
      return nil
    case .tellMarket(let event): node.market.post(event)
    case .tellLedger(let event): node.post(event)
    case .log, .pause: break
    }
    return .done
  }

  private func submit(_ command: OrderCommand, under key: Digest?) {
    keys[node.market.nextCommand] = key
    node.submit(command) { [unowned self] result in
      world.log("  \(node.owner) \(text(command)): \((try? result.get())?.short() ?? "\(result)")")
      proceed(after: .submitted(result))
    }
    guard world.isFaulty, world.happens(oneIn: 200) else { return }
    node.after(world.draw(0...20)) { self.node.owner.crash(for: 2000) }
  }

  /// The entry that the market has just made places an order for a command.
  func notePlaced(_ order: OrderID, by command: CommandID) {
    guard let key = keys.removeValue(forKey: command) else { return }
    files.keyedOrders[key] = (order, node.market.ask { $0.feeds.head(of: $0.own).sequence })
  }

  private func text(_ command: OrderCommand) -> String {
    func text(_ body: OrderBody) -> String {
      "\(world.text(.init(.init(gpus: Int64(body.gpus), slots: body.window)))) at \(money(body.price.micros))"
    }
    return switch command {
    case .place(let body, _, _): "offers \(text(body))"
    case .resell(let offer, _): "resells \(text(.offer(offer)))"
    case .amend(_, let body, _): "amends to \(text(body))"
    case .cancel: "cancels"
    }
  }
}

extension NodeCore {
  func spotIndex(now: Timestamp) -> Price? {
    SpotIndex.point(
      of: World.gpuClassName, at: SpotIndex.moment(atOrBefore: now), tape: tradeTable.tape
    ).price
  }
}
