import Coordination
import Jobs
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Purchasing

/// Carries out a job's decisions in the simulated market. Its task needs so much time on a ready machine, and keeps its
/// progress when it moves.
final class SimulatedRunner {
  private(set) var job: Job
  private unowned let sweep: Sweep
  private var workedMs: Int64 = 0

  init(_ job: Job, in sweep: Sweep) {
    self.job = job
    self.sweep = sweep
  }

  private var renter: Owner { sweep.renter }
  private var world: World { renter.world }
  private var now: Int64 { world.time.milliseconds }
  private var wasTakenOver: Bool { sweep.claimedMachines.contains(job.id) }

  private var machine: Job.Machine {
    get { job.machines[job.machines.count - 1] }
    set { job.machines[job.machines.count - 1] = newValue }
  }

  func step() {
    if let order = job.purchase {
      // A provider may have accepted without saying so. That matters until the lease would be over.
      if now >= order.terms.startMs + order.terms.durationMs { job.concludePurchase(with: []) }
    } else if job.state.isOver {
      if wasTakenOver || now >= job.machines.last?.keptUntilMs ?? 0 { release() }
      recordBills()
    } else if let last = job.machines.last, last.leftMs == nil {
      useMachine()
    } else {
      release()
      findMachine()
    }
  }

  private func deal(of lease: LeaseDocument) -> Deal? { TradeID(hex: lease.id).flatMap(world.deal) }

  /// The lease as the renter's node shows it now; nil if the node has lost it.
  private func document(of deal: Deal?) -> LeaseDocument? {
    guard let deal, let ledger = renter.node?.ledger, let lease = ledger.leases.lease(deal.trade) else { return nil }
    var document = LeaseDocument(deal.sale, role: .renter, host: "", now: world.time)
    document.addStatus(of: lease, in: ledger, now: world.time)
    return document
  }

  // MARK: Getting a machine

  private func findMachine() {
    guard !sweep.isToStop, !job.hasTooManyFalseStarts else { return finish(.stopped) }
    guard sweep.queue.obstacle(for: job) == nil, !takeOverMachine() else { return }
    let request = job.machineRequest
    let providers = world.providers.filter { $0.machine != nil && !job.avoided.contains($0.key.hex) }
    let plans = providers.compactMap { provider in
      Wish(provider: provider, gpus: job.task.resources[0].gpus, durationMs: request.durationMs, extended: nil)
        .plan(by: renter)
    }
    guard let step = job.candidates(among: plans, in: sweep.queue, now: now).first else { return }
    let machine = job.newMachine(for: step)
    guard let order = job.firstOrder(for: step, on: machine, slotMs: .slot) else { return finish(.failed) }
    job.machines.append(machine)
    buy(order, extending: nil)
  }

  private func takeOverMachine() -> Bool {
    let finished = sweep.jobs.filter { $0.state.isOver && !sweep.claimedMachines.contains($0.id) }
    guard job.machines.isEmpty, let inherited = job.bestInheritedMachine(from: finished, now: now),
      let earlier = inherited.inheritance?.job
    else { return false }
    sweep.claimedMachines.insert(earlier)
    job.takeOver(inherited)
    world.count(.jobTookOver)
    world.log("job \(job.id) takes over the machine of job \(earlier)")
    return true
  }

  private func buy(_ order: PurchaseOrder, extending extended: Deal?) {
    job.beginPurchase(order)
    let number = job.bids
    let resolver = OrderResolver(genesis: World.genesis, now: world.time)
    guard case .bid(let bid)? = try? resolver.resolve(order.terms.bid(for: order.request, slotMs: .slot)) else {
      return job.concludePurchase(with: [])
    }
    renter.buy(bid, extending: extended) { [self] deal in
      guard job.purchase != nil, job.bids == number else { return }
      sweep.deals.append(deal)
      let bought = LeaseDocument(deal.sale, role: .renter, host: "", now: world.time)
      job.concludePurchase(with: [document(of: deal) ?? bought])
      world.log("job \(job.id) has bought \(deal)")
    }
  }

  // MARK: Using it

  private func useMachine() {
    guard !sweep.isToStop else { return finish(.stopped) }
    guard let lease = document(of: machine.members[0].lease(at: now).flatMap(deal)) else { return }
    machine.update(lease)
    guard now < lease.endMs, !lease.isOver else { return conclude(MachineOutcome(unfinishedIn: lease)) }
    if lease.state == .ready {
      machine.hasRun = true
      job.state = .running
      workedMs += Sweep.stepMilliseconds
    }
    guard workedMs < job.task.workMs else { return finish(.succeeded) }
    if job.isNextStepDue(now: now) { extend() }
  }

  private func extend() {
    guard let last = machine.leases.last.flatMap(deal) else { return }
    let wish = Wish(provider: last.provider, gpus: Int64(last.terms.gpus), durationMs: machine.stepMs, extended: last)
    guard let order = wish.plan(by: renter).flatMap({ job.order(for: $0, on: machine, slotMs: .slot) }) else { return }
    buy(order, extending: last)
  }

  // MARK: Giving it back

  private func conclude(_ outcome: MachineOutcome) {
    guard case .left(let reason, let blame) = outcome else { return finish(outcome == .stopped ? .stopped : .failed) }
    recordBills()
    job.leaveMachine(because: reason, blaming: blame, now: now)
    world.log("job \(job.id) leaves its machine: \(reason)")
  }

  private func finish(_ state: Job.State) {
    if let last = job.machines.last, last.leftMs == nil {
      recordBills()
      let isAwaited = sweep.queue.awaitsMachine(of: job)
      let keptUntilMs = job.keepingEndMs(after: state, isAwaited: isAwaited, now: now, slotMs: .slot)
      machine.keptUntilMs = machine.leases.last?.ending == nil ? keptUntilMs : nil
      machine.leftMs = now
    }
    job.state = state
    if state == .succeeded { world.count(.jobSucceeded) }
    world.log("job \(job.id) has \(state.rawValue), for \(money(job.spentMicros))")
  }

  private func release() {
    guard job.machines.last?.isReleased == false else { return }
    var hasEndedAll = true
    for held in wasTakenOver ? [] : job.leasesToEnd(now: now) {
      guard let deal = deal(of: held), let lease = document(of: deal) else { continue }
      if job.mayEnd(lease, now: now) { renter.end(deal) } else { hasEndedAll = false }
    }
    // No other job may take over a machine that is being given back.
    machine.keptUntilMs = nil
    machine.isReleased = hasEndedAll
  }

  private func recordBills() {
    let leases = job.machines.flatMap(\.leases).compactMap { document(of: deal(of: $0)) }
    job.updateBills(from: leases, wasTakenOver: wasTakenOver)
  }
}
