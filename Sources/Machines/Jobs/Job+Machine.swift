import Market
import NodeAPI
import NodeCrypto

extension Job {
  /// One machine of a group: leases that follow each other.
  package struct Member: Codable, Hashable, Sendable {
    package var leases: [LeaseDocument] = []
    /// How much of its log was fetched.
    package var logBytes = 0
    /// Where the task was started. The machine has this too, but the task can delete it there.
    package var start: TaskStart?

    package init() {}

    /// The lease that has the machine at a moment. An extension that an interruption has cancelled never gets it.
    package func lease(at now: Timestamp) -> LeaseDocument? {
      let held = leases.filter { $0.state != .failed || $0.ending?.reason != .interrupted }
      return held.first { now < $0.endMs } ?? held.last ?? leases.first
    }
  }

  /// A machine that the job has or had, or a group of machines that it has bought and leaves together.
  package struct Machine: Codable, Hashable, Sendable {
    package let resources: JobTask.Resources
    package let stepMs: TimeSpan
    /// The leases, the log and the start of rank 0, where the files of earlier versions have them.
    package var leases: [LeaseDocument] = []
    private var logBytes = 0
    private var start: TaskStart?
    /// The machines from rank 1 on; nil without a group.
    private var peers: [Member]?
    /// What it has taken over from an earlier job; nil if it was bought for this one.
    package var inheritance: Inheritance?
    /// How often the task has started again on all machines of the group.
    package var restarts: Int?
    /// Whether the task was started on all machines since then; nil in the files of earlier versions.
    package var hasStarted: Bool?
    /// Whether the provider has paused it or changed its GPUs since then, which can restart a container.
    @OmittedIfFalse package var wasSuspended: Bool = false
    package var hasRun = false
    /// When the task first started on it.
    package var startedMs: Timestamp?
    /// Kept only for a replica, whose service may be waiting for its model.
    package var download: DownloadProgress?
    /// How much time the job should hold on it in advance; nil if the job needs its node.
    package var plannedMs: TimeSpan?
    /// Until when the task is known to run on it without the node.
    var unattendedUntilMs: Timestamp?
    /// Whether the provider's profile stated a disk that is large enough. The ready check holds it to that.
    package var hasStatedDisk: Bool?
    /// When the job learned that the provider is draining it.
    package var drainNoticeMs: Timestamp?
    /// When it stops because its provider has interrupted it.
    package private(set) var interruptionMs: Timestamp?
    /// For how long its start may have to wait until another renter's interruptible lease has left.
    var waitMs: TimeSpan?
    /// What the renter's wallet could still pay for it at the last purchase; nil if no wallet pays.
    package var walletMicros: Int64?
    /// What the leases have cost that it no longer lists.
    var formerLeasesMicros: Int64?
    /// When it was left.
    package var leftMs: Timestamp?
    /// What was wrong with it. The time after it was left is not owed then.
    package var problem: String?
    /// Whether its provider gets another try, although the machine has missed its speed test.
    @OmittedIfFalse var isPardoned: Bool = false
    /// Whether it was lost because this node was off.
    @OmittedIfFalse package var wasRenterAbsent: Bool = false
    /// Whether the task has left its disk full.
    @OmittedIfFalse package var isDiskFull: Bool = false
    /// Until when it is kept after the job, for a shell or the next launch; nil if it is not kept.
    package var keptUntilMs: Timestamp?
    /// Whether its leases were ended, or have passed to another job.
    package var isReleased = false

    package init(resources: JobTask.Resources, stepMs: TimeSpan) {
      self.resources = resources
      self.stepMs = stepMs
    }

    /// All machines, by rank.
    package var members: [Member] {
      get {
        var first = Member()
        first.leases = leases
        first.logBytes = logBytes
        first.start = start
        return [first] + (peers ?? [])
      }
      set {
        leases = newValue[0].leases
        logBytes = newValue[0].logBytes
        start = newValue[0].start
        peers = newValue.count > 1 ? Array(newValue.dropFirst()) : nil
      }
    }

    /// Whether its provider has removed the files of an ended lease.
    var areFilesGone: Bool { allLeases.contains { $0.areFilesGone } }

    /// Whether the present attempt has been started.
    package var hasTask: Bool { hasStarted ?? hasRun }

    /// The end of what is bought.
    package var endMs: Timestamp { leases.last?.endMs ?? 0 }

    /// When it stops, unless more time is bought.
    package var stopMs: Timestamp { min(endMs, interruptionMs ?? .never) }

    /// Since when the job has it.
    package var sinceMs: Timestamp { max(leases.first?.startMs ?? 0, inheritance?.sinceMs ?? 0) }

    /// Whether ending it early saves the rest.
    package var isBilledByUse: Bool { leases.first?.isBilledByUse == true }

    /// Whether its provider lets it run while the renter's node is off.
    package var canRunUnattended: Bool { leases.first?.terms?.unattendedKeepMs != nil }

    /// The present price of an hour on all machines.
    package var hourlyMicros: Int64 { members.compactMap(\.leases.last).map { $0.priceMicros * $0.gpus }.reduce(0, +) }

    /// For how long the job had it; 0 until it is left.
    var usedMs: TimeSpan { max(0, min(leftMs ?? 0, stopMs) - sinceMs) }

    /// Adds the leases of one step, one for each machine.
    ///
    /// - Parameter successors: for each lease that is extended, the id of its extension.
    package mutating func add(_ step: [LeaseDocument], successors: [TradeID: TradeID]) {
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

    /// Takes the terms, the end and the cost from the node's present document of one of its leases.
    package mutating func update(_ lease: LeaseDocument) {
      for rank in members.indices {
        guard let index = members[rank].leases.firstIndex(where: { $0.id == lease.id }) else { continue }
        // A cancelled extension has the time of the notice, which is earlier.
        if let stopMs = lease.interruptionMs { interruptionMs = max(stopMs, interruptionMs ?? 0) }
        members[rank].leases[index].terms = lease.terms
        members[rank].leases[index].earlyEnd = lease.earlyEnd
        members[rank].leases[index].ending = lease.ending
        members[rank].leases[index].state = lease.state
        members[rank].leases[index].owesRest = lease.owesRest
        members[rank].leases[index].areFilesGone = lease.areFilesGone
        members[rank].leases[index].costMicros = lease.costMicros
        members[rank].leases[index].isCostFinal = lease.isCostFinal
      }
    }

    /// Forgets the present attempt, so that the task starts again on all machines.
    package mutating func beginNextAttempt() {
      restarts = (restarts ?? 0) + 1
      hasStarted = false
      wasSuspended = false
      for rank in members.indices {
        members[rank].logBytes = 0
        members[rank].start = nil
      }
    }
  }

  /// Tells the present start of the task from its earlier ones on the same machine.
  package func attempt(on machine: Machine) -> String { id.text + (machine.restarts.map { "-\($0)" } ?? "") }

  /// The value by which a container shows that it has the job's setup; nil if the provider's own container will do.
  package func mark(on machine: Machine) -> String? {
    if let inherited = machine.inheritance {
      let keepsContainer = inherited.image == machine.resources.image && machine.restarts == nil
      return keepsContainer ? inherited.mark : attempt(on: machine)
    }
    let needsSetup = machine.resources.image != nil || task.machineCount > 1 || !lifeCycle.containerVariables.isEmpty
    return needsSetup ? attempt(on: machine) : nil
  }

  /// The name of the last machine's group. Each purchase is a group of its own, since a group fails as a whole.
  package var groupName: String? {
    guard task.machineCount > 1 else { return nil }
    return machines.last?.inheritance?.group ?? "job-\(id)-\(machines.count)"
  }
}

extension LeaseDocument {
  /// Whether ending it early saves the rest.
  var isBilledByUse: Bool { earlyEnd.map { $0 == .used } ?? (terms?.earlyEnd == .timeUsed) }
}
