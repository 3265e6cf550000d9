import Jobs
import Market
import NodeAPI
import NodeCrypto
import TestIdentifiers

/// A job's core with a folder, a node and machines that a test controls, in virtual time.
struct JobRig {
  static let minute: TimeSpan = 60_000

  var inbox = JobInbox(consentMs: 0)
  var prices: [NodeID: Int64] = ["aaaa": 1_000_000, "bbbb": 1_100_000]
  var silentProviders: Set<NodeID> = []
  var decliningProviders: Set<NodeID> = []
  var slowProviders: Set<NodeID> = []
  var leases: [LeaseDocument] = []
  /// By rank, once the task has been started on the present machines.
  var phases: [Int: TaskPhase] = [:]
  var account: AccountDocument?
  var restoredMs: Timestamp?
  var isNodeOff = false
  var isDiskFull = false
  var isServing = false
  var isTokenRevoked = false
  var time: Timestamp = 0
  private(set) var stored: Job
  private(set) var log: [String] = []
  private(set) var nodeCalls = 0
  private(set) var reports: [NodeID] = []
  private(set) var work: [MachineWork] = []
  private(set) var core: JobCore
  private var results: [(lane: MachineWork.Lane, result: WorkResult)] = []

  init(_ change: (inout Job) -> Void = { _ in }) {
    stored = Job(id: "job", task: JobTask(), createdMs: 0, results: "results")
    stored.budgetMicros = 100_000_000
    stored.isQueued = true
    change(&stored)
    core = JobCore(stored, calendar: .utc)
  }

  static func running(_ change: (inout Job) -> Void = { _ in }) -> JobRig {
    var rig = JobRig(change)
    rig.run(seconds: 30)
    return rig
  }

  mutating func restart() {
    core = JobCore(stored, calendar: .utc)
    results = []
  }

  mutating func run(seconds: Int64) {
    for _ in 0..<seconds where !core.isFinished {
      time += 1000
      for index in leases.indices where time >= leases[index].endMs { leases[index].state = .ended }
      for _ in results.indices where !results.isEmpty {
        let next = results.removeFirst()
        deliver(.finished(next.lane, next.result))
      }
      deliver(.tick)
    }
  }

  private mutating func deliver(_ first: JobEvent) {
    var events = [first]
    while !events.isEmpty {
      var effects: [JobEffect] = []
      core.handle(events.removeFirst(), now: .init(time), into: &effects)
      events += effects.compactMap { perform($0) }
    }
  }

  private mutating func perform(_ effect: JobEffect) -> JobEvent? {
    switch effect {
    case .call(.leaseInUse(let id)) where isTokenRevoked:
      return .answered(.leaseInUse(id), .failure(CallFailure(.refused(status: 401), "the token is revoked")))
    case .call(let call):
      if let answer = folderAnswer(call) { return .answered(call, .success(answer)) }
      nodeCalls += 1
      return nodeAnswer(call).map { .answered(call, .success($0)) } ?? .failed(effect, reason: "no answer")
    case .begin(.connect, _), .advanceQueue: break
    case .begin(let next, let job):
      work.append(next)
      results.append((next.lane, result(of: next, job)))
    case .cancel(let lane): results.removeAll { $0.lane == lane }
    case .log where isDiskFull, .store where isDiskFull: return .failed(effect, reason: "no space")
    case .log(let entries): for case .note(let note) in entries { log.append(note) }
    case .store(let job):
      stored = job
      return .stored(job)
    case .close: return .closed
    }
    return nil
  }

  private mutating func result(of work: MachineWork, _ job: Job) -> WorkResult {
    guard !isNodeOff, !silentProviders.contains(job.provider ?? "") else { return .failed(WorkFailure("silence")) }
    switch work {
    case .look(let seconds):
      if seconds == 0 { phases = phases.mapValues { $0 == .running ? .interrupted : $0 } }
      let snapshots = job.machines.last!.members.enumerated().map { rank, member in
        TaskSnapshot(member.start == nil ? .new(diskBytes: 1, hasFiles: false) : phases[rank]!)
      }
      return .snapshots(snapshots.map(Result.success))
    case .start(let rank, _):
      phases[rank] = .running
      return .started(TaskStart(container: "", process: 1))
    default: return .done
    }
  }

  private func folderAnswer(_ call: JobCall) -> JobAnswer? {
    switch call {
    case .inbox: .inbox(inbox)
    case .otherJobs: .otherJobs(JobQueue([stored]), keepingMachines: [])
    case .isServing: .flag(isServing)
    case .claimMachine, .hasResults: .flag(true)
    case .emptyOutbox: .done
    default: nil
    }
  }

  private mutating func nodeAnswer(_ call: JobCall) -> JobAnswer? {
    guard !isNodeOff else { return nil }
    switch call {
    case .status:
      return .status(
        NodeStatus(timeMs: time, slotMs: 1000, hasPeers: true, isRecovering: false, restoredMs: restoredMs))
    case .lease(let id), .leaseInUse(let id): return .lease(leases[Int(id.word0)])
    case .account: return account.map(JobAnswer.account)
    case .allLeases: return .leases(leases)
    case .roundTrips: return .roundTrips(prices.mapValues { _ in 1 })
    case .plans(let request): return .plans(plans(for: request))
    case .purchase(let order, _): return .outcome(buy(order))
    case .report(let id, _):
      reports.append(leases[Int(id.word0)].counterparty)
      return .done
    case .end(let id):
      leases[Int(id.word0)].state = .ended
      return .lease(leases[Int(id.word0)])
    default: return nil
    }
  }

  private func plans(for request: PurchaseRequest) -> PurchasePlans {
    let extended = request.extends.map { leases[Int(TradeID($0).word0)] }
    let startMs = extended?.endMs ?? time
    var answer = PurchasePlans()
    for (provider, price) in prices.sorted(by: { $0.value < $1.value }) {
      guard extended.map({ $0.counterparty == provider }) ?? !request.avoidedProviders!.contains(provider.hex) else {
        continue
      }
      let quote = QuoteDocument.Piece(
        offer: OrderID(retagging: provider), provider: provider, providerRecord: RecordDocument(), gpuClass: "h100",
        gpus: 1,
        startMs: startMs, endMs: startMs + request.durationMs, priceMicros: price,
        totalMicros: price * request.durationMs / (60 * Self.minute))
      let terms = PurchaseTerms(quote, choice: 0)
      answer.plans.append(PurchasePlan(terms: terms, quote: quote, hourlyMicros: price, coverMicros: 0))
    }
    return answer
  }

  private mutating func buy(_ order: PurchaseOrder) -> PurchaseOutcome {
    let terms = order.terms
    guard !order.isWithdrawn, !decliningProviders.contains(terms.provider) else {
      return PurchaseOutcome(.failed)
    }
    var bought = (0..<stored.task.machineCount).map { rank in
      LeaseDocument(
        id: TradeID(word0: UInt64(leases.count + rank), word1: 0, word2: 0, word3: 0), host: "lease", role: .renter,
        counterparty: terms.provider, state: .ready,
        gpuClass: "h100", gpus: 1, startMs: terms.startMs, endMs: terms.startMs + terms.durationMs,
        priceMicros: terms.priceMicros, totalMicros: terms.totalMicros, currency: "USD")
    }
    for index in bought.indices where slowProviders.contains(terms.provider) {
      bought[index].state = .failed
      bought[index].ending = .init(timeMs: time, by: .renter, fault: .provider, reason: .givenUp)
      bought[index].speed = SpeedReport(.missed)
    }
    leases += bought
    return PurchaseOutcome(.bought, leases: bought)
  }
}
