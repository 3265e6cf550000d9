import Coordination
import Jobs
import Leases
import Market
import NodeAPI
import NodeCrypto

/// Carries out a job's effects on its virtual folder, its node and its containers.
final class JobDriver {
  private static let noNode = CallFailure(.unavailable, "no node is running")
  private static let unreachable = WorkFailure("the connection has failed")

  private let id: JobID
  private unowned let host: RunnerHost
  /// Planning would take most of a run, so a job that keeps asking sees the market with a delay.
  private var lastPlans: (request: PurchaseRequest, plans: PurchasePlans, expiry: Timestamp)?

  init(id: JobID, host: RunnerHost) {
    self.id = id
    self.host = host
  }

  private var owner: Owner { host.owner }
  private var world: World { host.world }

  func start(_ job: Job) -> RunnerProcess<JobCore> {
    RunnerProcess(JobCore(job, calendar: .utc), in: world, isConsequential: isConsequential, perform: perform)
  }

  private func isConsequential(_ effect: JobEffect) -> Bool {
    switch effect {
    case .call(.purchase), .call(.claimMachine), .call(.end), .begin(.start, _), .log, .advanceQueue, .close: true
    case .store(let job): job.purchase != nil
    default: false
    }
  }

  private func perform(_ effect: JobEffect, reply: @escaping (JobEvent?) -> Void) {
    switch effect {
    case .call(.purchase(let order, let key)):
      purchase(order, key: key) { reply(.answered(.purchase(order, key: key), $0.map(JobAnswer.outcome))) }
    case .call(let call):
      reply(.answered(call, Result { () throws(CallFailure) in try answer(call) }))
    case .begin(.connect, _), .cancel: break
    case .begin(let work, let job):
      let result = run(work, for: job)
      world.after(world.draw(100...4000)) { reply(.finished(work.lane, result)) }
    case .log where host.isDiskFull, .store where host.isDiskFull:
      world.count(.runnerDiskFull)
      reply(.failed(effect, reason: RunnerHost.noSpace))
    case .log(let entries):
      for case .note(let note) in entries { world.log("  job \(id): \(note)") }
      reply(nil)
    case .store(let job):
      host.files.jobs[id]?.job = job
      host.files.jobs[id]?.isDamaged = false
      reply(.stored(job))
    case .advanceQueue:
      host.resumeJobs()
      reply(nil)
    case .close:
      host.files.jobs[id]?.isDone = true
      host.jobAudit.checkClosed(id)
      reply(.closed)
    }
  }

  // MARK: Calls

  private func purchase(_ order: PurchaseOrder, key: String, reply: @escaping PurchaseDriver.Reply) {
    guard let node = owner.node else { return reply(.failure(Self.noNode)) }
    lastPlans = nil
    host.jobAudit.checkRequest(order, by: id)
    let requestedAt = world.time
    let noteBought = { [self] (deal: Deal) in host.jobAudit.noteBought(deal, by: id, requestedAt: requestedAt) }
    node.purchases.buy(order, key: key, then: noteBought, reply: reply)
  }

  private func plans(for request: PurchaseRequest) throws(CallFailure) -> PurchasePlans {
    let desk = try node().purchases
    if let lastPlans, lastPlans.request == request, world.time < lastPlans.expiry { return lastPlans.plans }
    let plans = desk.plans(for: request)
    lastPlans = (request, plans, world.time + 2 * .minute)
    return plans
  }

  private func answer(_ call: JobCall) throws(CallFailure) -> JobAnswer {
    switch call {
    case .inbox: return .inbox(inbox)
    case .otherJobs:
      let keeping = host.files.openJobs.filter { $0.job.state.isOver && $0.claimant == nil && !$0.isReleaseRequested }
      return .otherJobs(host.files.queue, keepingMachines: keeping.map(\.job))
    case .isServing: return .flag(host.currentServiceState?.fleet.needs(job: id) == true)
    case .claimMachine(let keeper):
      let claimant = host.files.jobs[keeper]?.claimant ?? id
      host.files.jobs[keeper]?.claimant = claimant
      if claimant != keeper { world.count(.jobTookOver) }
      return .flag(claimant == id)
    case .hasResults: return .flag(true)
    case .emptyOutbox: return .done
    case .status: return .status(status(of: try node()))
    case .lease(let lease), .leaseInUse(let lease): return .lease(try document(of: lease))
    case .allLeases: return .leases(world.deals.map(\.trade).compactMap(try node().purchases.lease))
    case .account(let provider): return .account(try node().accounts.document(of: provider))
    case .load(let lease):
      guard try node().leases.container(of: lease)?.isRunning == true else {
        throw CallFailure(.unavailable, "no load")
      }
      return .done
    case .roundTrips(let providers): return .roundTrips(Dictionary(providers.map { ($0, 10) }) { $1 })
    case .plans(let request): return .plans(try plans(for: request))
    case .setUp(let lease, let setup):
      for id in try node().purchases.rental(of: openDeal(lease)).openLeases(named: lease.hex) {
        try node().post(.lease(.setUp(Setup(openDeal(id).trade, setup, problem: ""))))
      }
      return .lease(try document(of: lease))
    case .report(let lease, _):
      host.jobAudit.checkReport(of: try openDeal(lease), by: id)
      owner.report(try openDeal(lease))
      return .done
    case .end(let lease):
      owner.end(try openDeal(lease))
      let ended = try document(of: lease)
      guard ended.isOver else {
        throw CallFailure(.refused(status: 409), "its hours are pledged")
      }
      return .lease(ended)
    case .purchase, .formerBid: preconditionFailure("purchases are answered later, and no job has a former bid")
    }
  }

  private var inbox: JobInbox {
    guard let folder = host.files.jobs[id] else { preconditionFailure("a runner ends with its folder") }
    let service = folder.job.replica == nil ? nil : host.files.service
    var inbox = JobInbox(consentMs: service?.consentMs ?? folder.consentMs)
    inbox.isStopRequested = folder.isStopRequested || service?.isStopRequested == true
    inbox.isReleaseDue = folder.isReleaseRequested || folder.claimant != nil
    inbox.wasMachineTakenOver = folder.wasMachineTakenOver
    return inbox
  }

  private func node() throws(CallFailure) -> RunningNode {
    guard let node = owner.node else { throw Self.noNode }
    return node
  }

  private func status(of node: RunningNode) -> NodeStatus {
    NodeStatus(
      timeMs: world.time, slotMs: .slot, hasPeers: node.market.ask { !$0.peers.isEmpty },
      isRecovering: node.market.ask { $0.state == .recovering }, restoredMs: node.accounts.restoreTime)
  }

  private func document(of lease: TradeID) throws(CallFailure) -> LeaseDocument {
    guard let document = try node().purchases.lease(lease) else { throw CallFailure(.refused(status: 404), "no lease") }
    return document
  }

  private func openDeal(_ lease: TradeID) throws(CallFailure) -> Deal {
    _ = try document(of: lease)
    guard let deal = world.deal(lease), owner.openLease(deal) != nil else {
      throw CallFailure(.refused(status: 409), "the lease is over, or is delivered by hand")
    }
    return deal
  }

  // MARK: The machine

  private func run(_ work: MachineWork, for job: Job) -> WorkResult {
    let now = world.time
    guard let machine = job.machines.last, let lease = machine.members[0].lease(at: now),
      let container = owner.node?.leases.container(of: lease.id)
    else { return work.lane == .look ? .snapshots([.failure(Self.unreachable)]) : .failed(Self.unreachable) }
    let attempt = job.attempt(on: machine)
    switch work {
    case .look(let seconds):
      container.tasks[attempt]?.signalMs = now + seconds * 1000
      let phase = container.phase(of: attempt)
      if phase == .ended(status: 0) { host.jobAudit.noteTaskFinished(of: id) }
      return .snapshots([.success(TaskSnapshot(phase))])
    case .start(_, let seconds):
      guard container.isRunning, container.tasks[attempt] == nil else { return .failed(Self.unreachable) }
      let workMs = job.replica == nil ? job.workLeftMs : .day
      container.tasks[attempt] = ModelContainer.Process(
        workLeftMs: workMs, signalMs: now + seconds * 1000, stopsAtNotice: job.stopsAtNotice)
      return .started(TaskStart(container: attempt, process: 1))
    case .fetch where host.isDiskFull: return .failed(WorkFailure(RunnerHost.noSpace))
    case .fetch(isLast: true) where container.phase(of: attempt) != .running:
      host.jobAudit.noteResultsFetched(of: id)
      return .done
    default: return .done
    }
  }
}
