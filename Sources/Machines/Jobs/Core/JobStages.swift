/// Picks the stage that a job is in, which follows from the job alone.
///
/// | the job | stage |
/// |---|---|
/// | has a purchase written down | ``PendingPurchase``, beside any other stage |
/// | has a machine | ``MachineUse`` |
/// | has left its machine, or is over | ``MachineRelease`` |
/// | has released its last machine, if any | ``MachineSearch``, unless it is over |
struct JobStages: Sendable {
  private var purchase = PendingPurchase()
  private var search = MachineSearch()
  private var use: MachineUse?
  private var release = MachineRelease()
  /// Whether nothing is left to do but to close the job's folder.
  private(set) var isDone = false

  mutating func advance(_ context: inout JobContext) throws {
    guard !isDone else { return }
    try context.calls.make(.inbox)
    // A queued job can be stopped while the node is off.
    let needsNode = !context.job.machines.isEmpty || !(context.inbox.isStopRequested || context.job.state.isOver)
    if needsNode, context.clock.needsCheck { try context.calls.make(.status) }
    try purchase.advance(&context)

    guard let machine = context.job.machines.last, !machine.isReleased else {
      return try context.job.state.isOver ? finish(&context) : search.advance(&context)
    }
    guard !machine.leases.isEmpty else { return }
    guard machine.inheritance?.isUnclaimed != true else { return try search.claimMachine(&context) }
    if machine.leftMs == nil, !context.job.state.isOver {
      search = MachineSearch()
      release = MachineRelease()
      use = use ?? MachineUse(context)
      try use?.advance(&context)
    } else {
      use = nil
      context.work.cancelAll()
      try release.advance(&context)
    }
  }

  mutating func excuseSilence() { use?.excuseSilence() }

  /// Notes what the job's leases have cost so far. From now on the node keeps that up to date.
  private mutating func finish(_ context: inout JobContext) throws {
    context.work.cancelAll()
    if !context.job.machines.isEmpty {
      context.job.updateBills(from: try context.calls.allLeases(), wasTakenOver: context.inbox.wasMachineTakenOver)
    }
    isDone = true
  }
}
