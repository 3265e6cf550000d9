import Market

/// Draws a plan at random.
struct PlanDraw {
  let scenario: Scenario
  let genesis: Genesis
  private var chance: SplitMix64
  private var conditions = Conditions()
  private var nodes = 0
  private var duration: TimeSpan = 0
  /// The kinds of steps with their weights.
  private var weights: [(weight: Int, draw: (inout PlanDraw) -> Action)] = []

  init(scenario: Scenario, seed: UInt64, genesis: Genesis) {
    self.scenario = scenario
    self.genesis = genesis
    chance = SplitMix64(seed: seed &* 0x2545_F491_4F6C_DD1D ^ 0x706C_616E)
  }

  @_disfavoredOverload private mutating func number(_ range: ClosedRange<TimeSpan>) -> TimeSpan {
    TimeSpan(number(range.lowerBound.milliseconds...range.upperBound.milliseconds))
  }

  mutating func draw(seed: UInt64) -> Plan {
    nodes = Int(number(3...6))
    duration = 1000 * number(15...50)
    conditions.latency = 1...number(5...200)
    conditions.commit = 1...number(2...60)
    conditions.holdsWrites = true
    conditions.verification = 0...number(0...40)
    conditions.batching = 0...number(0...15)
    weights = [(30, { .place(node: $0.node(), $0.order()) }), (4, { $0.amend() }), (4, { .cancel(order: $0.pick()) })]
    drawPackets()
    drawPartitions()
    drawChurn()
    drawStorage()
    drawClocks()
    let hostile = drawHostile(seed: seed)
    let count = Int(duration.seconds * number(1...3) / 2)
    var times = (0..<count).map { _ in number(0...duration) }
    times.sort()
    let events = times.map { (at: $0, action: action()) }
    // Steps at the same time keep the order in which they were drawn.
    let all = (events + rotations(seed: seed) + rests(seed: seed)).enumerated().sorted {
      ($0.element.at, $0.offset) < ($1.element.at, $1.offset)
    }
    let steps = all.enumerated().map {
      Step(number: $0.offset, at: $0.element.element.at, action: $0.element.element.action)
    }
    return Plan(
      scenario: scenario, seed: seed, nodes: nodes, hostile: hostile, hostilePersist: percent(50),
      conditions: conditions,
      checkpointEntries: percent(40) ? number(2...12) : GenesisLimits.defaultCheckpointEntries,
      duration: duration, steps: steps)
  }

  // MARK: Chance

  private mutating func number(_ range: ClosedRange<Int64>) -> Int64 { Int64.random(in: range, using: &chance) }
  private mutating func percent(_ percent: Int64) -> Bool { number(0...99) < percent }
  private mutating func node() -> Int { Int(number(0...1 << 20)) }
  private mutating func pick() -> Int { Int(number(0...1 << 30)) }

  /// Whether the run has this kind of trouble: always in its own scenario, by chance in a swarm, never in the others.
  private mutating func has(_ kind: Scenario, _ percent: Int64) -> Bool {
    let drawn = self.percent(percent)
    return scenario == kind || [.swarm, .versions].contains(scenario) && drawn
  }

  /// Adds a kind of step, with a weight drawn from the range.
  private mutating func add(weight: ClosedRange<Int64>, _ draw: @escaping (inout PlanDraw) -> Action) {
    weights.append((Int(number(weight)), draw))
  }

  private mutating func action() -> Action {
    var rest = Int(number(0...Int64(weights.reduce(0) { $0 + $1.weight } - 1)))
    for (weight, draw) in weights {
      if rest < weight { return draw(&self) }
      rest -= weight
    }
    preconditionFailure("weights do not add up")
  }

  // MARK: Trouble

  private mutating func drawPackets() {
    guard has(.packets, 45) else { return }
    conditions.lossPerMille = percent(30) ? number(50...300) : number(0...50)
    conditions.reorderingPerMille = number(0...200)
    conditions.duplicationPerMille = number(0...100)
    conditions.slowLinkPercent = percent(50) ? number(10...60) : 0
    conditions.slowBytesPerSecond = number(4...64) * 1024
    add(weight: 1...8) { .reset($0.node(), $0.node()) }
  }

  private mutating func drawStorage() {
    guard has(.storage, 45) else { return }
    if weights.count == 3, percent(40) {
      // Only other nodes can give back the lost end of the feed, so nodes do not crash in such a run.
      add(weight: 1...6) {
        .restoreBackup(
          node: $0.node(), entries: Int($0.number(1...4)), downMilliseconds: $0.number(10...3000))
      }
      return
    }
    let silent = percent(40)
    add(weight: 1...8) {
      .crash(
        node: $0.node(), survivingPercent: Int($0.number(0...2) * 50), isSilent: silent && $0.percent(50),
        downMilliseconds: $0.number(10...20_000))
    }
    add(weight: 0...3) { .diskFailure(node: $0.node(), duration: $0.number(10...8000)) }
    add(weight: 0...2) { .slowDisks(by: $0.number(50...2000), duration: $0.number(1000...10_000)) }
    add(weight: 0...3) { .readError(node: $0.node(), feed: $0.pick(), downMilliseconds: $0.number(10...5000)) }
  }

  private mutating func drawPartitions() {
    guard has(.partition, 45) else { return }
    let oneWay = percent(40)
    add(weight: 1...8) { draw in
      let parts = draw.number(1...3)
      return .partition(
        parts: (0..<16).map { _ in Int(draw.number(0...parts)) }, isOneWay: oneWay && draw.percent(50),
        breakingPercent: draw.number(0...2) * 50)
    }
    add(weight: 1...6) { _ in .heal }
  }

  private mutating func drawChurn() {
    guard has(.churn, 35) else { return }
    add(weight: 1...3) { .join(bootstrap: $0.node()) }
    add(weight: 0...2) { .leave(node: $0.node()) }
    add(weight: 1...6) {
      .crash(node: $0.node(), survivingPercent: 100, isSilent: false, downMilliseconds: $0.number(10...20_000))
    }
  }

  private mutating func drawClocks() {
    guard has(.clocks, 40) else { return }
    let most = number(0...genesis.limits.skewMilliseconds)
    conditions.clockOffset = -most...most
    conditions.clockDriftPerMillion = number(0...500)
    let step = percent(30) ? 15_000 : genesis.limits.skewMilliseconds
    add(weight: 0...5) { .setClock(node: $0.node(), offset: $0.number(-step...step)) }
  }

  private mutating func drawHostile(seed: UInt64) -> [Behaviour] {
    guard has(.hostile, 40) else { return [] }
    let apart = [.swindler, .silentMaker] + Behaviour.crookedBuyers
    let bent = Behaviour.allCases.filter { !apart.contains($0) }
    var hostile = (0..<number(1...3)).map { _ in bent[Int(number(0...Int64(bent.count - 1)))] }
    // These have a generator of their own, so that they do not change what else a seed draws.
    var own = SplitMix64(seed: seed)
    if own.next() % 4 == 0 { hostile.append(.swindler) }
    if own.next() % 3 == 0 { hostile.append(.silentMaker) }
    if own.next() % 2 == 0 {
      hostile.append(Behaviour.crookedBuyers[Int(own.next() % UInt64(Behaviour.crookedBuyers.count))])
    }
    return hostile
  }

  /// Handovers to new keys, from a generator of their own.
  private func rotations(seed: UInt64) -> [(at: TimeSpan, action: Action)] {
    var own = SplitMix64(seed: seed ^ 0x726F_7461)
    guard own.next() % 3 == 0 else { return [] }
    return (0..<1 + own.next() % 3).map { _ in
      (TimeSpan(own.next() % UInt64(duration)), .rotate(node: Int(own.next() % (1 << 20))))
    }
  }

  /// Rests, from a generator of their own.
  private func rests(seed: UInt64) -> [(at: TimeSpan, action: Action)] {
    var own = SplitMix64(seed: seed ^ 0x7265_7374)
    guard scenario == .rests || [.swarm, .versions].contains(scenario) && Bool.random(using: &own) else { return [] }
    return (0..<Int.random(in: 1...8, using: &own)).map { _ in
      let node = Int.random(in: 0...1 << 20, using: &own)
      let callee = Bool.random(using: &own) ? Int.random(in: 0...1 << 20, using: &own) : nil
      let span = TimeSpan.random(in: 10...30_000, using: &own)
      return (TimeSpan.random(in: 0...duration, using: &own), .rest(node: node, duration: span, calling: callee))
    }
  }

  // MARK: Orders

  private mutating func amend() -> Action {
    switch number(0...2) {
    case 0: .amend(order: pick(), .price(number(195...240) * 10_000))
    case 1: .amend(order: pick(), .gpus(Int32(number(-2...2))))
    default: .amend(order: pick(), .expiry(1000 * number(60...300)))
    }
  }

  private mutating func order() -> OrderBody {
    let gpus = Int32(number(1...8))
    let price = Price(micros: number(195...240) * 10_000)
    let gpuClass = GPUClassIndex(percent(scenario == .versions ? 65 : 85) ? 0 : 1)
    let first = number(0...10) + (percent(15) ? 15 : 60)
    let length = number(2...30)
    let origin = genesis.slot(containing: VirtualNetwork.epoch)
    let window = SlotRange(start: origin + first, end: origin + first + length)
    let expiry = genesis.start(of: window.end)
    let timeInForce: TimeInForce = percent(10) ? .immediateOrCancel : .goodTillCancelled
    let isPostOnly = timeInForce == .goodTillCancelled && percent(10)
    if percent(45) {
      return .offer(
        Offer(
          gpuClass: gpuClass, gpus: gpus, window: window, price: price,
          minimumGPUs: Int32(min(Int64(gpus), number(1...2))), minimumSlots: 1, expiry: expiry,
          timeInForce: timeInForce, isPostOnly: isPostOnly))
    }
    // A larger bid that can be split finds several offers.
    let isSplit = percent(60)
    let isWhole = isSplit && gpus > 1 && !isPostOnly && percent(50)
    return .bid(
      Bid(
        gpuClasses: [gpuClass], gpus: isSplit ? 3 * gpus : gpus, durationSlots: number(1...min(length, 10)),
        window: window, price: price,
        minimumGPUs: isSplit ? 1 : gpus, expiry: expiry,
        timeInForce: isWhole && timeInForce.isImmediate ? .fillOrKill : timeInForce, isPostOnly: isPostOnly,
        isWhole: isWhole))
  }
}

extension Plan {
  /// Draws the plan of a seed.
  public init(_ scenario: Scenario, seed: UInt64) {
    var draw = PlanDraw(scenario: scenario, seed: seed, genesis: SimulatedMarket.swarm)
    self = draw.draw(seed: seed)
  }
}
