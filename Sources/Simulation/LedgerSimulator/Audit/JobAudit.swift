import Accounts
import Jobs
import Market
import NodeAPI
import Serving

/// Checks promises 6 and 8 for one owner's jobs and replicas. Unlike their folders, it forgets nothing.
final class JobAudit {
  /// A service's state is shown for 45 seconds after it was stored, and its probes may be two ticks older.
  private static let statusAgeMs: TimeSpan = .minute

  private unowned let host: RunnerHost
  /// The jobs' ids and the services' names.
  private var stopped: Set<String> = []
  private var damaged: Set<JobID> = []
  private var finishedTasks: Set<JobID> = []
  private var lastAnswers: [JobID: Timestamp] = [:]
  private var purchases: [(job: JobID, deal: Deal)] = []
  /// The jobs that have downloaded their results after their task's end.
  private var fetchedJobs: Set<JobID> = []
  private var forgottenPurchases: [(job: JobID, deal: Deal)] = []

  init(host: RunnerHost) { self.host = host }

  private var world: World { host.world }
  private var renter: Owner { host.owner }

  func isStopped(_ job: Job) -> Bool { stopped.contains(job.replica?.service ?? job.id.text) }
  func noteStop(of name: String) { stopped.insert(name) }
  func noteDamage(to job: JobID) { damaged.insert(job) }
  func noteTaskFinished(of job: JobID) { finishedTasks.insert(job) }
  func noteResultsFetched(of job: JobID) { fetchedJobs.insert(job) }
  func noteAnswer(of replica: JobID) { lastAnswers[replica] = world.time }

  /// A backup lacks the leases that were bought after it.
  func noteRestore() {
    for (job, deal) in purchases where !isListed(deal, by: job) { forget(deal, of: job) }
    purchases.removeAll { !isListed($0.deal, by: $0.job) }
  }

  private func forget(_ deal: Deal, of job: JobID) {
    forgottenPurchases.append((job, deal))
    if deal.terms.end > world.time { world.allow(.forgottenPurchase) }
  }

  private func isListed(_ deal: Deal, by id: JobID) -> Bool {
    host.files.jobs[id]?.job.machines.flatMap(\.leases).contains { $0.id == deal.trade } == true
  }

  // MARK: As things happen

  func checkRequest(_ order: PurchaseOrder, by id: JobID) {
    guard !order.isWithdrawn, let job = host.files.jobs[id]?.job else { return }
    world.require(!isStopped(job), .stopStops, "job \(id) buys")
    world.require(job.purchase?.terms == order.terms, .purchaseRecorded, "job \(id) buys what is not in its file")
  }

  func noteBought(_ deal: Deal, by id: JobID, requestedAt: Timestamp) {
    guard let job = host.files.jobs[id]?.job else { return }
    if let restoredAt = renter.restoredAt, requestedAt <= restoredAt {
      forget(deal, of: id)
    } else {
      purchases.append((id, deal))
    }
    guard job.replica != nil, let confirmedMicros = host.files.service?.service.versions[0].hourlyMicros else { return }
    let priceMicros = deal.terms.price.micros
    world.require(4 * priceMicros <= 5 * confirmedMicros, .replicaPrice, "\(deal) costs \(money(priceMicros)) an hour")
  }

  /// A machine that stands still for lack of credit, while all else works, is no reason for a report.
  func checkReport(of deal: Deal, by id: JobID) {
    let since = world.time - 2 * .slot
    guard let machine = deal.provider.machine, machine.container(of: deal.trade)?.isPaused == true else { return }
    let hasFault = machine.changedAt > since || ![deal.provider, renter].allSatisfy { $0.isUndisturbed(since: since) }
    world.require(hasFault, .pauseBlamed, "job \(id) reports \(deal)")
  }

  func checkClosed(_ id: JobID) {
    guard let folder = host.files.jobs[id] else { return }
    if folder.job.state == .succeeded {
      world.count(.jobSucceeded)
      world.require(finishedTasks.contains(id), .trueStatus, "job \(id) has not succeeded")
      world.require(fetchedJobs.contains(id), .workComesHome, "job \(id) has not fetched what its task wrote last")
    }
    // Pledged hours cannot be given back.
    for (job, deal) in purchases where job == id && !folder.wasMachineTakenOver && !deal.features.contains(.pledge) {
      world.require(renter.openLease(deal) == nil, .stopEnds, "job \(id) leaves \(deal) running")
    }
  }

  func watch() {
    let jobs = host.files.allJobs.map(\.job)
    for job in jobs {
      world.require(
        job.spentMicros, atMost: job.budgetMicros,
        allowing: [(.disputedCharge, disputedMicros(of: job)), (.admittedCharge, admittedMicros(of: job))], .jobBudget,
        "job \(job.id) has spent \(money(job.spentMicros)) of \(money(job.budgetMicros))")
    }
    // The others cannot count a job whose file is damaged.
    let sweep = jobs.filter { $0.sweep != nil && !$0.state.isOver && !damaged.contains($0.id) }
    let holderCount = sweep.count { job in job.machines.last.map { $0.leftMs == nil } == true }
    let limit = sweep.first?.maximumRunning ?? .max
    world.require(holderCount <= limit, .jobLimit, "\(holderCount) jobs of \(renter) have a machine")

    guard let state = host.currentServiceState else { return }
    for replica in state.fleet.replicas
    where replica.phase == .ready && state.traffic.share(of: replica.job).passesProbe {
      let ageMs = world.time - lastAnswers[replica.job, default: .zero]
      world.require(ageMs <= Self.statusAgeMs, .trueStatus, "replica \(replica.job) is shown as ready")
    }
  }

  /// What providers charge for the time after the job has reported and left their machines. Its node does not sign that.
  private func disputedMicros(of job: Job) -> Int64 {
    let reported = Set(job.machines.filter { $0.problem != nil }.flatMap(\.leases).map(\.id))
    let papers = renter.papers
    return purchases.map(\.deal).filter { reported.contains($0.trade) }.sum { deal in
      guard let end = papers.endTime(of: deal), let reading = papers.leases[deal.trade]?.reading else { return 0 }
      return deal.micros(for: deal.sale.hours.part(from: end, to: reading.time))
    }
  }

  /// The bills that the owner has signed by hand for machines that the job had reported and left.
  private func admittedMicros(of job: Job) -> Int64 {
    let signed = Set(purchases.filter { $0.job == job.id && $0.deal.isSignedByHand }.map(\.deal.trade))
    let reported = job.machines.filter { $0.problem != nil }.flatMap(\.leases)
    return reported.filter { signed.contains($0.id) }.sum { $0.costMicros ?? 0 }
  }

  // MARK: Once all leases are over

  func checkEnd() {
    for folder in host.files.openJobs { world.require(false, .stopEnds, "job \(folder.job.id): \(folder.job.note)") }
    if let folder = host.files.service {
      world.require(folder.isDone || folder.isDamaged, .stopEnds, "the service of \(renter) has not stopped")
    }
    for (id, deal) in purchases where host.files.jobs[id]?.isDone == true && renter.papers.cost(of: deal) > 0 {
      world.require(isListed(deal, by: id), .purchaseRecorded, "job \(id) does not list \(deal)")
    }
  }

  /// Once no provider can send another reading.
  func checkCosts() {
    guard let accounts = renter.node?.accounts else { return }
    let unreadable = jobsWithUnreadableCosts
    // A job finds a lease again if its purchase was under way at the backup.
    let recovered = forgottenPurchases.filter { forgotten in
      isListed(forgotten.deal, by: forgotten.job) && !purchases.contains { $0.deal === forgotten.deal }
    }
    let deals = (purchases + recovered).filter { !unreadable.contains($0.job) }.map(\.deal)
    host.updateBills()
    let jobs = host.files.allJobs.map(\.job).filter { !unreadable.contains($0.id) }
    let billed = deals.sum { $0.provider.papers.cost(of: $0) }
    let reported = jobs.sum(\.spentMicros)
    if billed > 0 { world.count(.jobCostChecked) }
    // Hours that the renter has resold or pledged are no job's, and a restored node forgets some bills.
    let unrelated: Set<Feature> = [.resale, .pledge, .restore, .rotation]
    // A lease counts with the most that it can cost if its provider was never reached, or if the renter replaced its
    // key before the bill was final. Time that the renter has not signed counts too.
    let unbilled = Set(jobs.flatMap(\.machines).flatMap(\.leases).filter { $0.costMicros == nil }.map(\.id))
    let uncertain = deals.filter { deal in
      guard deal.features.isDisjoint(with: unrelated) else { return true }
      // A new key no longer shows the lease, so the job misses what was signed after it had left.
      if deal.isSignedByHand, deal.soldAt < renter.rotationTime { return true }
      let journal = accounts.journal(of: deal.provider.key)
      let isDisputed = journal.charges[deal.trade].map { journal.unconfirmedMicros(of: $0) > 0 } ?? false
      return reported > billed && (isDisputed || unbilled.contains(deal.trade) || deal.soldAt < renter.rotationTime)
    }
    world.require(
      abs(reported - billed), atMost: 0, allowing: [(.uncertainJobCost, uncertain.sum(\.terms.total.micros))], .jobCost,
      "the jobs of \(renter) report \(money(reported)), not \(money(billed))")
  }

  /// The damaged jobs, and those that have split a lease with one by handing a machine on.
  private var jobsWithUnreadableCosts: Set<JobID> {
    let folders = host.files.allJobs
    let handovers = folders.compactMap { folder in folder.claimant.map { Set([folder.job.id, $0]) } }
    var jobs = Set(folders.filter(\.isDamaged).map(\.job.id))
    while let pair = handovers.first(where: { !$0.isDisjoint(with: jobs) && !$0.isSubset(of: jobs) }) {
      jobs.formUnion(pair)
    }
    return jobs
  }
}
