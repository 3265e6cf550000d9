import Jobs
import Market
import NodeAPI

/// Jobs that one renter has launched together. It stands for their folders, which outlive the renter's node.
final class Sweep {
  /// The time between two steps of a runner.
  static let stepMilliseconds: Int64 = 10_000

  unowned let renter: Owner
  private(set) var runners: [SimulatedRunner] = []
  /// The leases that its jobs have bought.
  var deals: [Deal] = []
  /// The finished jobs whose machines other jobs have taken over.
  var claimedMachines: Set<String> = []
  var isToStop = false

  init(of renter: Owner, jobs: [Job]) {
    self.renter = renter
    runners = jobs.map { SimulatedRunner($0, in: self) }
  }

  var jobs: [Job] { runners.map(\.job) }
  var queue: JobQueue { JobQueue(jobs) }

  /// Lets its runners work until the audit.
  func run() {
    let world = renter.world
    world.after(Self.stepMilliseconds) { [self] in
      guard world.time < world.horizon + 2 * .slot else { return }
      if world.time >= world.horizon - 4 * .slot { isToStop = true }
      for runner in runners where renter.node != nil { runner.step() }
      JobAudit(sweep: self).checkLimits()
      run()
    }
  }
}
