import Market
import NodeAPI
import NodeCrypto

/// How a job gets a machine, leaves it and gives it back.
extension Job {
  // MARK: Getting a machine

  /// The plans that the job can afford. Its first machine must be one on which the budget lasts, as the launch has
  /// promised.
  package func affordablePlans(among plans: [PurchasePlan]) -> [PurchasePlan] {
    plans.filter { !isQueued || $0.expectedMicros <= budgetMicros }
  }

  /// The plans to try for a new machine, in order. The provider that the renter was shown comes first.
  package func candidates(among plans: [PurchasePlan], in queue: JobQueue, now: Timestamp) -> [PurchasePlan] {
    let allowed = affordablePlans(among: plans).filter { !queue.wouldDisplaceJob($0.terms, now: now) }
    let shown = allowed.filter { bids == 0 && $0.terms.provider == firstProvider }
    return shown + allowed
  }

  /// The machine that the job has if it buys a plan's step.
  package func newMachine(for step: PurchasePlan) -> Machine {
    var machine = Machine(resources: task.resources[step.terms.choice], stepMs: step.terms.durationMs)
    machine.walletMicros = step.walletMicros
    machine.waitMs = step.quote.waitMs
    machine.hasStatedDisk = step.quote.machine?.diskMib != nil
    if runsUnattended(on: step.quote) { machine.plannedMs = plannedMs(on: step) }
    return machine
  }

  /// The purchase that starts a new machine; nil if the budget buys too little time on it.
  package func firstOrder(for plan: PurchasePlan, on machine: Machine, slotMs: TimeSpan) -> PurchaseOrder? {
    order(for: plan, on: machine, slotMs: slotMs).flatMap { $0.terms.durationMs >= shortestUsefulMs ? $0 : nil }
  }

  /// Writes down a purchase for the last machine.
  package mutating func beginPurchase(_ order: PurchaseOrder) {
    purchase = order
    bids += 1
    isQueued = false
  }

  /// Takes the outcome of the purchase. A job whose first purchase has failed is queued again.
  ///
  /// - Parameter successors: for each lease that is extended, the id of its extension.
  package mutating func concludePurchase(with leases: [LeaseDocument], successors: [TradeID: TradeID] = [:]) {
    purchase = nil
    bid = nil
    guard leases.isEmpty else {
      machines[machines.count - 1].add(leases, successors: successors)
      if state == .buying, machines.last?.leftMs == nil { state = .starting }
      return
    }
    if machines.last?.leases.isEmpty == true { machines.removeLast() }
    if machines.isEmpty { isQueued = true }
  }

  /// Continues on the machine that an earlier job has kept.
  package mutating func takeOver(_ inherited: Machine) {
    machines.append(inherited)
    isQueued = false
    state = .starting
  }

  /// Returns to the queue, because that machine has gone to another job or has been given back.
  mutating func undoTakeover() {
    machines.removeLast()
    isQueued = true
    state = .buying
  }

  // MARK: Giving it back

  /// Whether the job has left as many machines before its task could start as it may.
  package var hasTooManyFalseStarts: Bool {
    // A machine that was never delivered costs nothing, and says nothing about the task.
    let delivered = machines.filter { machine in machine.problem == nil || machine.leases.contains { $0.readyMs != nil }
    }
    return delivered.count { !$0.hasRun && $0.interruptionMs == nil } >= Self.mostFalseStarts
  }

  /// Gives up the last machine in order to look for another.
  package mutating func leaveMachine(because reason: String, blaming blame: MachineOutcome.Blame, now: Timestamp) {
    let last = machines.count - 1
    machines[last].leftMs = now
    if blame == .provider { machines[last].problem = reason }
    if blame == .absentRenter { machines[last].wasRenterAbsent = true }
    let awaitsPayment = state == .paused && !lifeCycle.changesMachines && blame != .provider
    if !awaitsPayment { state = .buying }
  }

  /// The last machine's leases that have to be ended. Extensions come first, so that none takes over the container.
  package func leasesToEnd(now: Timestamp) -> [LeaseDocument] {
    let leases = machines.last?.members.flatMap { $0.leases.reversed() } ?? []
    return leases.filter { now < $0.endMs && !$0.isOver }
  }

  /// Takes the present costs of its leases from the ledger. A reading that arrives late can still change them.
  ///
  /// - Parameter wasTakenOver: whether another job pays for the last machine from when this one left it.
  package mutating func updateBills(from leases: [LeaseDocument], wasTakenOver: Bool) {
    for (index, machine) in machines.enumerated() {
      let isShared = wasTakenOver && index == machines.count - 1
      for held in machine.allLeases {
        guard let lease = leases.first(where: { $0.id == held.id }) else { continue }
        let isOwn = !isShared || held.endMs <= machine.leftMs ?? 0
        // Its part of a shared lease is fixed, unless the whole bill turns out to be lower.
        let isOvercharged = lease.isCostFinal && lease.costMicros ?? .max < machine.cost(of: [held])
        if isOwn || isOvercharged { machines[index].update(lease) }
      }
    }
  }
}
