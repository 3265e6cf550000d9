import Accounts
import Coordination
import Leases
import Market
import NodeCore
import NodeCrypto
import WorkerProtocol

/// Connects a node's leases with its own worker, and with the machines that it rents.
final class LeaseDriver {
  private enum Link {
    case closed, awaitingReport, open
  }

  private unowned let node: RunningNode
  private(set) var machine: WorkerMachine
  private var listing = ProviderListing(declared: ProfileSettings())
  private var link = Link.closed

  init(_ node: RunningNode) {
    self.node = node
    let health = node.owner.machine.map { _ in MachineHealth(socket: "worker", now: node.world.time) }
    machine = WorkerMachine(node.world.genesis, health: health)
    listing.hasOffered = node.owner.role == .provider
  }

  private var world: World { node.world }

  func carryOut(_ effect: LeaseEffect) {
    switch effect {
    case .prepare(let sale, let ids, let setup, let former, let isPaused):
      let among = ids.isEmpty ? machine.ids(of: sale.terms.gpuClass) : ids
      send(
        .prepare(
          node.ledger.leases.workerLease(
            for: sale, on: among, setup, after: former, isPaused: isPaused, now: world.time)))
    case .stop(let trade): send(.stop(lease: WorkerLeaseID(trade)))
    case .interrupt(let trade, let time): send(.interrupt(lease: WorkerLeaseID(trade), endMs: time))
    case .prefetch(let images): send(.prefetch(images: images))
    case .check(let ready, _):
      visit(ready.trade) { outcome, gpus in .checked(ready, outcome == .succeeded ? .found(gpus) : .unreachable) }
    case .look(let trade): visit(trade) { outcome, _ in .looked(trade, outcome) }
    case .probe(let trade): visit(trade) { outcome, _ in .entered(trade, outcome) }
    case .askWhetherDone(let trade):
      if world.happens(oneIn: 4) { node.after(100) { self.node.post(.lease(.done(trade))) } }
    case .tell(let trade, let notice):
      guard let lease = node.ledger.leases.lease(trade), lease.own == .provider else { return }
      if notice == .ready { world.deal(trade)?.wasOpened = true }
      guard let time = lease.endTime else { return }
      world.deal(trade).map(PathAudit.init)?.check(lease)
      InterruptionAudit(provider: node.owner).checkEnd(of: lease)
      node.market.post(.supply(.leaseEnded(trade, at: min(time, world.time))))
      node.noteChange()
    case .keep, .send, .booked, .refuse: preconditionFailure("the ledger carries these out itself")
    }
  }

  /// Looks for the GPUs in a lease's container.
  private func visit(_ trade: TradeID, result: @escaping (EntryOutcome, [LeasedGPU]) -> LeaseEvent) {
    node.after(world.draw(50...900)) { [self] in
      let deal = world.deal(trade)
      let gpus = deal?.provider.machine?.visibleGPUs(of: trade)?.map(LeasedGPU.init)
      let outcome = deal.map(openStream) ?? .unreachable
      node.post(.lease(result(outcome == .succeeded && gpus == nil ? .refused : outcome, gpus ?? [])))
    }
  }

  private func openStream(to deal: Deal) -> EntryOutcome {
    let renter = node.owner
    guard deal.provider !== renter else { return .succeeded }
    guard renter.cheat != .skipsCheck, renter.isUndisturbed(since: world.time) else { return .unreachable }
    guard let host = deal.provider.node, deal.provider.isUndisturbed(since: world.time) else { return .noPath }
    if let paths = world.paths {
      guard paths.carriesStream(from: renter, to: deal.provider) else {
        PathAudit(deal: deal).noteBlockedAttempt()
        host.post(.lease(.path(to: renter.key, .callFailed)))
        return .noPath
      }
      for other in world.deals(from: deal.provider, to: renter) { other.blockedAt = nil }
      host.post(.lease(.path(to: renter.key, .streamArrived)))
    }
    return host.ledger.leases.access(to: deal.trade, now: world.time) == .none ? .refused : .succeeded
  }

  /// What ssh reaches of a rented lease.
  func container(of lease: TradeID) -> ModelContainer? {
    guard let deal = world.deal(lease), let host = deal.provider.node, deal.provider.machine?.isRunning == true,
      [deal.provider, node.owner].allSatisfy({ $0.isUndisturbed(since: world.time) || world.time < $0.diskFullUntil }),
      [.shell, .fetch].contains(host.ledger.leases.access(to: deal.trade, now: world.time))
    else { return nil }
    return deal.provider.machine?.container(of: deal.trade)
  }

  // MARK: The worker

  func connectWorker() {
    guard let worker = node.owner.machine, link == .closed else { return }
    guard worker.isRunning else { return loseWorker() }
    link = .awaitingReport
    worker.handle(.nodeConnected)
  }

  func loseWorker() {
    link = .closed
    changeMachine { $0.health?.disconnected(.unreachable(cause: "it has stopped"), now: world.time) }
  }

  private func send(_ command: WorkerCommand) {
    if link != .closed { node.after(1) { self.node.owner.machine?.handle(.command(command)) } }
  }

  func receive(_ message: WorkerMessage) {
    if link != .closed { node.after(1) { self.take(message) } }
  }

  private func take(_ message: WorkerMessage) {
    switch message {
    case .meters(let report):
      if link == .awaitingReport { node.post(.lease(.workerReturned)) }
      for (id, meter) in report.meters.sorted(by: { $0.key < $1.key }) {
        if let trade = id.trade { node.post(.lease(.metered(trade, Usage(meter)))) }
      }
    case .machine(let report) where link != .closed:
      changeMachine { $0.update(report, now: world.time) }
      guard exchange(&link, with: .open) == .awaitingReport else { return }
      let running = report.running.compactMap { id, gpus in id.trade.map { ($0, machine.leased(gpus)) } }
      node.post(.lease(.workerConnected(running: Dictionary(uniqueKeysWithValues: running))))
    case .lease(let id, let outcome):
      if let trade = id.trade { node.post(.lease(.worker(trade, WorkerReport(outcome)))) }
    case .machine, .unknown: break
    }
  }

  private func changeMachine(_ change: (inout WorkerMachine) -> Void) {
    let before = machine.sellable
    change(&machine)
    publishListing()
    if machine.sellable != before { reportMachine() }
    guard case .interrupted = machine.availability.state else { return }
    node.after(5000) { [self] in changeMachine { $0.health?.advance(to: world.time) } }
  }

  func reportMachine() {
    guard node.owner.machine != nil else { return }
    let sellable = machine.sellable
    node.market.post(.supply(.machineChanged(gpus: sellable.gpus, availability: sellable.availability, cluster: nil)))
    node.noteChange()
  }

  func publishListing() {
    listing.deposits = node.wallets?.publishedTerms
    listing.takesLightning = node.accounts.lightningStatus.issuesInvoices
    guard
      let change = listing.takeChange(
        machine: machine, policy: node.owner.settings.policy, strangers: node.limits.otherBuyers)
    else { return }
    node.market.post(.changeProfile { change.apply(to: &$0) })
  }
}
