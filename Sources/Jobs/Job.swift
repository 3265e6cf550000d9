import Market
import NodeAPI

/// A task on its way to a result, with the rules for what it buys and when it gives a machine up.
package struct Job: Codable, Hashable, Sendable {
  package enum State: String, Codable, Sendable {
    case buying, starting, running, paused, succeeded, failed, stopped

    package var isOver: Bool { [.succeeded, .failed, .stopped].contains(self) }
  }

  /// One machine of a group: leases that follow each other.
  package struct Member: Codable, Hashable, Sendable {
    package var leases: [LeaseDocument] = []
    /// How much of its log was fetched.
    package var logBytes = 0

    package init() {}

    /// The lease that has the machine at a moment.
    package func lease(at now: Int64) -> LeaseDocument? { leases.first { now < $0.endMs } ?? leases.last }
  }

  /// A machine that the job has or had, or a group of machines that it has bought and leaves together.
  package struct Machine: Codable, Hashable, Sendable {
    package let resources: JobTask.Resources
    package let stepMs: Int64
    /// The leases and the log of rank 0, where the files of earlier versions have them.
    package var leases: [LeaseDocument] = []
    private var logBytes = 0
    /// The machines from rank 1 on; nil without a group.
    private var peers: [Member]?
    /// How often the task has started again on all machines of the group.
    package var restarts: Int?
    /// Whether the task was started on all machines since then.
    package var hasStarted: Bool?
    package var hasRun = false
    /// Whether the provider's profile stated a disk that is large enough. The ready check holds it to that.
    package var hasStatedDisk: Bool?
    /// When it was left.
    package var leftMs: Int64?
    /// What was wrong with it. The time after it was left is not owed then.
    package var problem: String?
    /// Whether its leases were ended.
    package var isReleased = false

    package init(resources: JobTask.Resources, stepMs: Int64) {
      self.resources = resources
      self.stepMs = stepMs
    }

    /// All machines, by rank.
    package var members: [Member] {
      get {
        var first = Member()
        first.leases = leases
        first.logBytes = logBytes
        return [first] + (peers ?? [])
      }
      set {
        leases = newValue[0].leases
        logBytes = newValue[0].logBytes
        peers = newValue.count > 1 ? Array(newValue.dropFirst()) : nil
      }
    }

    /// Adds the leases of one step, one for each machine.
    ///
    /// - Parameter successors: for each lease that is extended, the id of its extension.
    package mutating func add(_ step: [LeaseDocument], successors: [String: String]) {
      var all = leases.isEmpty ? step.map { _ in Member() } : members
      let ranks = all.map { $0.leases.last.flatMap { successors[$0.id] } }
      var others = step.filter { !ranks.contains($0.id) }.sorted { $0.id < $1.id }[...]
      for rank in all.indices {
        guard var lease = step.first(where: { $0.id == ranks[rank] }) ?? others.popFirst() else { continue }
        lease.setup = nil
        all[rank].leases.append(lease)
      }
      members = all
    }
  }

  /// So many times a provider with a cluster may fail the job, since it has other machines. Any other may once.
  private static let mostFailuresOfCluster = 3

  /// So many machines may fail before the task has started on them.
  package static let mostFalseStarts = 3
  /// How long before the end of a step the next one is bought at the earliest.
  private static let leadMs: Int64 = 300_000

  package let id: String
  package let task: JobTask
  package let createdMs: Int64
  /// The folder for the outputs.
  package let results: String
  package var budgetMicros = Int64.max
  package var currency = ""
  /// The name of the API token under which it buys.
  package var token: String?
  /// The provider that the renter was shown.
  package var firstProvider: String?

  package var state = State.buying
  /// The last thing that happened, for people.
  package var note = ""
  /// The task's exit status.
  package var status: Int32?
  package var machines: [Machine] = []
  /// The bid whose outcome is not known yet. It is written down first, and its number is its idempotency key.
  package var bid: OrderRequest?
  package var bids = 0

  package init(id: String, task: JobTask, createdMs: Int64, results: String) {
    self.id = id
    self.task = task
    self.createdMs = createdMs
    self.results = results
  }

  /// The most that its leases can be charged.
  package var spentMicros: Int64 {
    machines.flatMap { machine in
      machine.members.flatMap(\.leases).map { lease in
        guard machine.problem != nil, let left = machine.leftMs, left < lease.endMs else { return lease.totalMicros }
        return Self.micros(
          hourly: lease.priceMicros * lease.gpus, for: max(0, left - lease.startMs).roundedUp(to: 1000))
      }
    }.reduce(0, +)
  }

  /// The expected work that is left. A task that takes longer goes on step by step.
  package var workLeftMs: Int64 {
    let done = machines.filter(\.hasRun).map { max(0, ($0.leftMs ?? 0) - ($0.leases.first?.startMs ?? 0)) }.reduce(0, +)
    return max(task.workMs - done, min(task.workMs, task.stepMs))
  }

  /// The providers that have failed it.
  package var avoided: Set<String> {
    let failed = machines.filter { $0.problem != nil || !$0.hasRun }.compactMap(\.leases.first)
    let providers = Dictionary(grouping: failed, by: \.counterparty).filter { _, leases in
      leases[0].terms?.connectsLeases != true || leases.count >= Self.mostFailuresOfCluster
    }
    return Set(providers.keys)
  }

  package static func micros(hourly: Int64, for milliseconds: Int64) -> Int64 {
    Price(micros: hourly).total(gpus: 1, seconds: milliseconds / 1000)?.micros ?? .max
  }

  /// A step, or as many slots of it as the budget still buys.
  package func affordableMs(of stepMs: Int64, hourlyMicros: Int64, slotMs: Int64) -> Int64 {
    let most = Int64(clamping: Int128(max(0, budgetMicros - spentMicros)) * 3_600_000 / Int128(hourlyMicros))
    return min(stepMs, most / slotMs * slotMs)
  }

  /// The question for the next step on the present machine; nil while that is not due.
  package func extending(now: Int64) -> QuoteRequest? {
    guard let machine = machines.last, let last = machine.leases.last,
      (last.endMs - min(Self.leadMs, machine.stepMs / 2)..<last.endMs).contains(now)
    else { return nil }
    var question = QuoteRequest(gpuClass: last.gpuClass, gpus: last.gpus, from: last.counterparty, for: machine.stepMs)
    (question.startMs, question.withinMs) = (last.endMs, machine.stepMs)
    return question
  }

  /// The bid for a quoted step; nil when the job may not pay that.
  package func bid(for piece: QuoteDocument.Piece, on machine: Machine, slotMs: Int64) -> OrderRequest? {
    let count = Int64(task.machineCount)
    // The quote is for the provider's cheapest machine, and a group may have dearer ones.
    let present = count == 1 ? [] : machine.members.compactMap(\.leases.last?.priceMicros)
    let price = present.reduce(piece.priceMicros, max)
    let hourly = price * piece.gpus
    let span = affordableMs(of: piece.endMs - piece.startMs, hourlyMicros: hourly * count, slotMs: slotMs)
    // A provider that has raised its price by more than a quarter has to win against the others again.
    let first = machine.leases.first?.priceMicros ?? piece.priceMicros
    guard span > 0, hourly <= machine.resources.hourlyMicros ?? .max, piece.priceMicros <= first + first / 4 else {
      return nil
    }
    var bid = OrderRequest(side: "bid", gpuClasses: [piece.gpuClass], gpus: piece.gpus, priceMicros: price)
    (bid.durationMs, bid.timeInForce, bid.requirements) = (span, "fok", RequirementsDocument(provider: piece.provider))
    // A new machine may slip by a slot while the bid is on its way. A group takes a second round of messages.
    let slipMs = machine.leases.isEmpty ? min(count, 2) * slotMs : 0
    bid.startMs = machine.leases.last?.endMs
    bid.endMs = piece.startMs + span + slipMs
    bid.machines = count == 1 ? nil : count
    // A group that is free only later must not be looked for from now on, slot by slot.
    if count > 1, bid.startMs == nil { bid.startMs = piece.startMs }
    bid.extends = machine.leases.last?.id ?? OrderRequest.newMachine
    return bid
  }
}

extension QuoteRequest {
  /// A question to one provider, for a start within a day.
  package init(gpuClass: String, gpus: Int64, from provider: String, for milliseconds: Int64) {
    self.init(gpuClasses: [gpuClass], gpus: gpus)
    (durationMs, withinMs, requirements) = (
      milliseconds, milliseconds + 86_400_000, RequirementsDocument(provider: provider)
    )
  }
}

extension RequirementsDocument {
  fileprivate init(provider: String) {
    self.init()
    providers = [provider]
  }
}
