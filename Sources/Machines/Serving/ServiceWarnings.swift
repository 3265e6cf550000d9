import Jobs
import Market
import NodeAPI

/// What a service's owner should act on. The sentences stay the same while their cause lasts, so each is logged once.
struct ServiceWarnings {
  let service: Service
  let fleet: Fleet
  let jobs: [Job]
  let credit: CreditOutlook
  let traffic: Traffic
  let situation: Fleet.Situation

  var all: [String] {
    [outageWarning, consentWarning ?? shortageWarning, budgetWarning, rejectionWarning].compactMap { $0 }
      + creditWarnings + pauseWarnings
      + ejectionWarnings
  }

  /// A replica that has only missed a probe is not worth a warning.
  private var outageWarning: String? {
    let paused = jobs.filter { $0.state == .paused }.map(\.id)
    let mayServe = fleet.replicas.contains { [.ready, .unresponsive].contains($0.phase) && !paused.contains($0.job) }
    let isResting = fleet.dormancy?.isAsleep == true || fleet.dormancy?.isWaking == true
    return fleet.provenVersion == nil || mayServe || isResting ? nil : "No replica is ready."
  }

  private var consentWarning: String? {
    jobs.first { $0.awaitsConsent }.map { "It needs your consent: \($0.consentNote)" }
  }

  private var shortageWarning: String? {
    guard fleet.lacksMachine(now: situation.timeMs) else { return nil }
    if let buyer = jobs.first(where: { $0.state == .buying && $0.isBuying }) {
      return "A replica is waiting for its purchase. See why with: p2pnode job \(buyer.id)"
    }
    let waiting = fleet.replicas.filter { $0.phase == .waiting }.map(\.job)
    guard let job = jobs.first(where: { waiting.contains($0.id) }) else { return "A replica is waiting for a machine." }
    let cause = "A replica has no machine: \(job.note)."
    let limits = fleet.target(of: service)?.limitedTask.resources.compactMap(\.hourlyMicros)
    guard job.isPricedOut, let limit = limits?.max() else { return cause }
    return "\(cause) It pays at most \(Decimal.format(micros: limit)) \(service.currency) an hour. To pay more, run "
      + "serve again with --max-price."
  }

  private var budgetWarning: String? {
    guard let target = fleet.target(of: service) else { return nil }
    // A replica and its replacement overlap only briefly.
    let hourlyMicros = jobs.compactMap(\.machines.last?.hourlyMicros).suffix(fleet.wantedCount).reduce(0, +)
    let lacksReplicas = fleet.replicas.count { !$0.isRetired } < fleet.wantedCount
    let remedy = "To raise it: p2pnode service \(service.name) budget AMOUNT/PERIOD"
    if service.budget.micros < target.stepMicros {
      let step = "\(Decimal.format(micros: target.stepMicros)) \(service.currency)"
      return "No replica can start, because one --step costs \(step), which is more than the budget. \(remedy)"
    }
    if lacksReplicas, !fleet.canAffordStep(of: target, in: situation) {
      return "The budget is used up. Replicas start again as earlier purchases leave its period. \(remedy)"
    }
    guard service.budget.runsOutSoon(leftMicros: situation.leftMicros, hourlyMicros: hourlyMicros) else { return nil }
    return "At the present cost, the budget runs out within two hours, and the replicas stop. \(remedy)"
  }

  private var rejectionWarning: String? {
    guard let rejection = fleet.rejections.last, rejection.version == service.versions.last?.number else { return nil }
    return "Version \(rejection.version) did not become ready. See why with: p2pnode job \(rejection.job) logs"
  }

  private var creditWarnings: [String] {
    credit.providersRunningOut(for: jobs.filter { $0.state != .paused }).map { provider in
      let name = IdentifierPrefix.short(provider)
      let isUsedUp = credit.spareCoverMicros[provider] == 0
      let outlook = isUsedUp ? "covers no further step" : "runs out in about two hours or less"
      return "Your credit with \(name) \(outlook), and its replicas then pause. "
        + "Fund a wallet, or run: p2pnode pay \(name)"
    }
  }

  private var ejectionWarnings: [String] {
    traffic.replicas.filter { $0.isEjected }.map { share in
      "Replica \(share.job) fails its requests, so it is out of rotation. To replace it: p2pnode job \(share.job) stop"
    }
  }

  private var pauseWarnings: [String] {
    jobs.filter { $0.state == .paused }.map { "Replica \($0.id) is \($0.note)" }
  }
}
