import Accounts
import Jobs
import Market

/// Checks that jobs keep to their limits, and that they report what their provider has billed.
struct JobAudit {
  let sweep: Sweep

  private var world: World { sweep.renter.world }

  func checkLimits() {
    let jobs = sweep.jobs
    let holders = jobs.filter { job in !job.state.isOver && job.machines.last.map { $0.leftMs == nil } == true }
    let limit = jobs[0].maximumRunning ?? .max
    world.require(holders.count <= limit, .jobLimit, "\(holders.count) jobs of \(sweep.renter) have a machine")
    for job in jobs {
      world.require(
        job.spentMicros <= job.budgetMicros, .jobBudget,
        "job \(job.id) has spent \(money(job.spentMicros)) of \(money(job.budgetMicros))")
    }
  }

  /// Once all leases are over.
  func checkCosts() {
    // Hours that the renter has resold or pledged are no job's, and a restored node forgets some bills.
    let unrelated: Set<Feature> = [.resale, .pledge, .restore, .rotation]
    guard sweep.deals.allSatisfy({ $0.features.isDisjoint(with: unrelated) }),
      let accounts = sweep.renter.node?.accounts,
      sweep.deals.allSatisfy({ accounts.journal(of: $0.provider.key).claimed.bought == 0 })
    else { return }
    let billed = sweep.deals.sum { $0.provider.papers.cost(of: $0) }
    let reported = sweep.jobs.sum(\.spentMicros)
    world.count(.jobCostChecked)
    // A lease counts with the most that it can cost if its provider was never reached, or if the renter replaced its
    // key before the bill was final.
    let leases = sweep.jobs.flatMap(\.machines).flatMap(\.leases)
    let isUnbilled = leases.contains { $0.costMicros == nil }
    let mayBeHigher = isUnbilled || sweep.renter.rotationTime > .zero
    world.require(
      mayBeHigher ? reported >= billed : reported == billed, .jobCost,
      "the jobs of \(sweep.renter) report \(money(reported)), not \(money(billed))")
  }
}
