import CommandSupport
import Foundation
import Jobs
import NodeAPI
import NodeClient
import NodeFiles
import Programs
import Purchasing

/// Carries out the effects of a job's ``JobCore``, in a process of its own.
actor JobRunner: Runner {
  typealias Core = JobCore

  private let folder: JobFolder
  /// The job as it was when the runner started, for the parts that never change.
  private let job: Job
  /// Buys under the job's token.
  private let client: NodeClient
  /// Has the rights of the node's owner, for what must work even when that token has expired.
  private let owner: NodeClient
  private let machines: JobMachines
  private var openJobs: OpenJobs
  private var network: NetworkDocument?

  private init(_ job: Job, in folder: JobFolder, token: String?) throws {
    var client = NodeClient(dataDirectory: folder.directory.path)
    owner = client
    client.token = token
    client.tokenName = job.token
    self.client = client
    self.folder = folder
    self.job = job
    machines = try JobMachines(folder)
    openJobs = OpenJobs(in: folder.directory)
  }

  static func run(_ folder: JobFolder) async throws {
    try await folder.runner.runAsOnlyRunner {
      guard !folder.isDone else { return }
      let job = try folder.job()
      let secrets = try folder.secrets()
      // After a restart, this process does not have the variables of the shell in which the job was launched.
      for variable in secrets.storageVariables ?? [] { setenv(variable[0], variable[1], 1) }
      if job.replica != nil { try folder.directory.makeCurrent() }
      let core = JobCore(job, registryLogin: secrets.registryLogin, calendar: LocalCalendar())
      try await JobRunner(job, in: folder, token: secrets.token).drive(core)
    }
  }

  func perform(_ effect: JobEffect) async throws -> JobEvent? {
    switch effect {
    case .call(let call):
      do { return .answered(call, .success(try await answer(call))) } catch let error as NodeClientError {
        return .answered(call, .failure(CallFailure(error, isForTeam: job.isFromTeam)))
      }
    case .begin(let work, let job):
      // This actor also appends to the log, so nothing is lost in between.
      if work == .trimLogs, try !folder.shortenLog() { return .finished(work.lane, .done) }
      return .finished(work.lane, try await machines.run(work, for: job))
    case .cancel: break
    case .log(let entries):
      try folder.append(toLog: entries)
      if job.isFromTeam { _ = try folder.shortenLog() }
    case .store(let job):
      try folder.record.publish(job)
      try await machines.writeConfiguration()
      return .stored(job)
    case .advanceQueue:
      openJobs.refresh()
      try openJobs.advanceQueue()
    case .close:
      try folder.markDone()
      return .closed
    }
    return nil
  }

  private func answer(_ call: JobCall) async throws -> JobAnswer {
    switch call {
    case .inbox: return .inbox(folder.inbox(of: job))
    case .otherJobs:
      openJobs.refresh()
      return .otherJobs(openJobs.queue, keepingMachines: openJobs.keepingMachines)
    case .isServing: return .flag(folder.isServing)
    case .claimMachine(let keeper): return .flag(try JobFolder(keeper, in: folder.directory).claimMachine(for: job.id))
    case .hasResults: return .flag(job.hasResults)
    case .emptyOutbox: try Program.remove(job.outbox)
    case .status: return .status(try await status())
    case .lease(let id): return .lease(try await owner.call(API.lease, id))
    case .leaseInUse(let id): return .lease(try await client.call(API.lease, id))
    case .allLeases: return .leases(try await owner.leases())
    case .account(let provider): return .account(try await owner.account(with: provider))
    case .load(let lease): _ = try await owner.call(API.leaseLoad, lease)
    case .roundTrips(let providers): return .roundTrips(try await client.roundTrips(to: providers))
    case .plans(let request): return .plans(try await client.plans(for: request))
    case .purchase(let order, let key): return .outcome(try await client.advancePurchase(order, key: key))
    case .formerBid(let bid, let key): return .outcome(try await outcome(ofFormer: bid, key: key))
    case .setUp(let lease, let setup): return .lease(try await client.call(API.setUpLease, lease, body: setup))
    case .report(let lease, let problem):
      _ = try await owner.call(API.reportLease, lease, body: LeaseNote(note: problem))
    case .end(let lease):
      var note = LeaseNote()
      note.keepsExtensions = true
      return .lease(try await owner.call(API.endLease, lease, body: note))
    }
    return .done
  }

  private func status() async throws -> NodeStatus {
    let known = if let network { network } else { try await owner.call(API.network) }
    network = known
    let status = try await owner.call(API.status)
    return NodeStatus(
      timeMs: status.timeMs, slotMs: known.slotMs, hasPeers: status.peers > 0,
      isRecovering: status.state == .recovering, restoredMs: status.ledger?.restoredMs)
  }

  private func outcome(ofFormer bid: OrderRequest, key: String) async throws -> PurchaseOutcome {
    let order = try await client.place(bid, key: key)
    let leases = try await client.leases().filter { $0.bid == order.id }
    let now = SystemClock.now
    return BidStatus(order, leases: leases).outcome(machineCount: job.task.machineCount, now: now)
  }
}

extension CallFailure {
  /// - Parameter isForTeam: whether the log's reader is at another computer, and so cannot start the node.
  fileprivate init(_ error: NodeClientError, isForTeam: Bool) {
    if isForTeam, case .noNode = error {
      self.init(.unavailable, "your team's node is not running")
      return
    }
    let transientKind: Kind = error.catchUp == nil ? .unavailable : .catchingUp
    self.init(error.isPassing ? transientKind : .refused(status: error.problem.status), error.description)
  }
}

extension NodeClientError {
  /// Whether the same request may succeed later.
  var isPassing: Bool { if case .problem(let problem) = self { problem.status >= 500 } else { true } }
}
