import Jobs
import Market
import NodeAPI
import Purchasing
import Serving

/// What a service's owner should act on. The sentences stay the same while their cause lasts, so each is logged once.
struct ServiceWarnings {
  private let service: Service
  private let fleet: Fleet
  private let jobs: [Job]
  private let credit: CreditOutlook
  private let leftMicros: Int64
  private let now: Int64

  init(_ service: Service, _ fleet: Fleet, jobs: [Job], credit: CreditOutlook, in situation: Fleet.Situation) {
    self.service = service
    self.fleet = fleet
    self.jobs = jobs
    self.credit = credit
    leftMicros = situation.leftMicros
    now = situation.timeMs
  }

  var all: [String] {
    [outageWarning, shortageWarning, budgetWarning, rejectionWarning].compactMap { $0 } + creditWarnings + pauseWarnings
  }

  /// A replica that has only missed a probe is not worth a warning.
  private var outageWarning: String? {
    let paused = jobs.filter { $0.state == .paused }.map(\.id)
    let mayServe = fleet.replicas.contains { [.ready, .unresponsive].contains($0.phase) && !paused.contains($0.job) }
    return fleet.provenVersion == nil || mayServe ? nil : "No replica is ready."
  }

  private var shortageWarning: String? {
    fleet.lacksMachine(now: now) ? "A replica is waiting for a free machine, which costs nothing." : nil
  }

  private var budgetWarning: String? {
    guard let target = fleet.target(of: service) else { return nil }
    // A replica and its replacement overlap only briefly.
    let hourlyMicros = jobs.compactMap(\.machines.last?.hourlyMicros).suffix(fleet.wantedCount).reduce(0, +)
    let lacksReplicas = fleet.replicas.count { !$0.isRetired } < fleet.wantedCount
    let remedy = "To raise it: p2pnode service \(service.name) budget AMOUNT/PERIOD"
    if lacksReplicas, leftMicros < Billing.micros(hourly: target.hourlyMicros, for: target.task.stepMs) {
      return "The budget is used up. Replicas start again as earlier purchases leave its period. \(remedy)"
    }
    guard service.budget.runsOutSoon(leftMicros: leftMicros, hourlyMicros: hourlyMicros) else { return nil }
    return "At the present cost, the budget runs out within two hours, and the replicas stop. \(remedy)"
  }

  private var rejectionWarning: String? {
    guard let rejection = fleet.rejections.last, rejection.version == service.versions.last?.number else { return nil }
    return "Version \(rejection.version) did not become ready. See why with: p2pnode job \(rejection.job) logs"
  }

  private var creditWarnings: [String] {
    credit.providersRunningOut(for: jobs.filter { $0.state != .paused }).map { provider in
      let name = IdentifierPrefix.short(provider)
      return "Your credit with \(name) runs out in about two hours or less, and its replicas then pause. "
        + "Fund a wallet, or run: p2pnode pay \(name)"
    }
  }

  private var pauseWarnings: [String] {
    jobs.filter { $0.state == .paused }.map { "Replica \($0.id) is \($0.note)" }
  }
}
