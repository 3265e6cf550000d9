import Coordination
import Leases
import Market
import NodeCrypto

/// Has the worker measure its GPUs again when ``MissedPromises`` says so.
@LedgerActor
final class SpeedWatch: NoticeSource {
  private let leases: LeaseRuntime
  private let watch: LedgerWatch<TradeID>
  private var missed: MissedPromises = MissedPromises()

  init(leases: LeaseRuntime) {
    self.leases = leases
    watch = LedgerWatch(leases.ledger) { $0.leases }
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) -> Findings? {
    guard leases.isRestored else { return nil }
    for trade in watch.take() {
      guard let lease = leases.core.lease(trade), lease.own == .provider, let result = lease.record.speed?.statement,
        result.report.isFailure
      else { continue }
      missed.note(missOf: trade, at: min(result.time, now))
    }
    // Without its worker, a machine has no promises to compare.
    let machine = leases.machine
    guard !machine.idsByClass.isEmpty, machine.availability.state == .selling else { return Findings() }
    var promises: [String: MachineSpeed] = [:]
    for gpuClass in machine.idsByClass.keys { promises[gpuClass] = machine.speed(of: gpuClass) }
    let changes = missed.takeChanges(promises: promises, now: now)
    if missed.takeRequest(promises: promises, now: now) { leases.worker?.send(.measure) }
    return Findings(events: changes.map { ($0, now) })
  }
}
