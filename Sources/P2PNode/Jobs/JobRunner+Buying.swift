import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeFiles

/// Getting a machine for a job, and more time on it.
extension JobRunner {
  /// How long a job waits for a machine to come on sale.
  private static let longestSearch = Duration.seconds(3600)
  /// The time between two attempts to buy planned hours that were not for sale or not covered.
  private static let purchaseAheadRetryMs: Int64 = 60_000

  /// How to continue a job that has ended before its task.
  var resumeAdvice: String { "To continue from its outputs, launch it again with --resume \(job.id)" }

  func findMachine() async throws {
    guard job.machines.count(where: { !$0.hasRun }) < Job.mostFalseStarts else {
      throw JobError("the task failed to start on \(Job.mostFalseStarts) machines; see the log for details")
    }
    observed = Observations()
    // Before anything is bought, so that the download costs nothing.
    for bucket in job.task.buckets ?? [] where bucket.route != .direct {
      if job.machines.isEmpty { try tell("copying \(bucket.url)") }
      try await bucket.refreshLocalCopy()
    }
    if job.machines.isEmpty, try await takeOverMachine() { return }

    let deadline = SuspendingClock.now + Self.longestSearch
    while !folder.isToStop {
      try followWishes()
      let market = try await JobMarket(for: job, client)
      if try await buyMachine(in: market) { return }
      guard SuspendingClock.now < deadline else {
        throw JobError("no suitable machine became available within an hour")
      }
      let reason = market.shortfall.map { " (\($0))" } ?? ""
      try tell("waiting for a machine to become available\(reason)", .buying)
      try await Task.sleep(for: .seconds(10))
    }
    try tell("stopped", .stopped)
  }

  /// - Returns: whether the job now has the machine that its plan has named.
  private func takeOverMachine() async throws -> Bool {
    guard let id = job.predecessor, job.bids == 0 else { return false }
    let earlier = JobFolder(id, in: folder.directory)
    guard var inherited = try await job.inheritedMachine(from: earlier.job(), now: now()),
      try earlier.claimMachine(for: job.id)
    else {
      try tell("the machine of job \(id) is no longer available")
      return false
    }
    let lease = try await owner.call(API.lease, inherited.leases[0].id)
    if lease.setup?.image == inherited.resources.image {
      inherited.inheritance?.outOfMemoryKills = lease.outOfMemoryKills
    }
    job.machines.append(inherited)
    try tell("reusing the machine of job \(id): \(hosts)", .starting)
    return true
  }

  /// - Returns: whether it has bought one.
  private func buyMachine(in market: JobMarket) async throws -> Bool {
    let shown = market.candidates.filter { job.bids == 0 && $0.offer.owner == job.firstProvider }
    var isBudgetUsedUp = !market.candidates.isEmpty
    for candidate in shown + market.candidates {
      var machine = Job.Machine(resources: candidate.resources, stepMs: candidate.machine.stepMs)
      machine.hasStatedDisk = candidate.figures.diskMib != nil
      let shortestMs = max(candidate.offer.minimumMs ?? 0, job.shortestUsefulMs)
      let pieces = [try await market.longerFirstPurchase(of: candidate, for: job, client), candidate.piece]
      for piece in pieces.compactMap({ $0 }) {
        guard let bid = job.bid(for: piece, on: machine, slotMs: market.network.slotMs),
          bid.durationMs ?? 0 >= shortestMs
        else { continue }
        isBudgetUsedUp = false
        if job.runsUnattended(on: piece) { machine.plannedMs = market.plannedMs(candidate, for: job) }
        job.machines.append(machine)
        guard try await place(bid) else { continue }
        for warning in candidate.warnings { try tell(warning) }
        return true
      }
    }
    guard !isBudgetUsedUp else {
      throw JobError("the budget of \(money(job.budgetMicros)) is used up; outputs: \(job.results). \(resumeAdvice)")
    }
    return false
  }

  // MARK: Extending

  /// Takes what `p2pnode job ID budget` and `unattended` have asked for.
  func followWishes() throws {
    let wishes = try folder.wishes()
    if let budgetMicros = wishes.budgetMicros, budgetMicros != job.budgetMicros {
      job.budgetMicros = budgetMicros
      observed.nextPurchaseAheadMs = nil
      try tell("the budget is now \(money(budgetMicros))")
    }
    if let untilMs = wishes.unattendedUntilMs, untilMs != job.unattendedUntilMs {
      job.unattendedUntilMs = untilMs
      observed.nextPurchaseAheadMs = nil
      observed.announcedEndMs = nil
      try tell("preparing to run unattended")
    }
  }

  /// Buys the planned time that the machine lacks, or its next step when that is due.
  func extend() async throws {
    let now = try await now()
    let slotMs = try await client.call(API.network).slotMs
    do {
      if job.missingMs(now: now) > 0, now >= observed.nextPurchaseAheadMs ?? 0 {
        if try await buyAhead(job.missingMs(now: now), slotMs: slotMs) { return }
        observed.nextPurchaseAheadMs = now + Self.purchaseAheadRetryMs
      }
      if job.isNextStepDue(now: now), let piece = try await quoteExtension(by: machine.stepMs) {
        _ = try await buy(piece, slotMs: slotMs)
      }
    } catch let error as NodeClientError where !error.isPassing {
      // What is paid for continues.
      observed.nextPurchaseAheadMs = now + Self.purchaseAheadRetryMs
      try tell("could not buy more time: \(error)")
    }
    try await warnAboutBudget(now: now, slotMs: slotMs)
  }

  /// - Returns: whether it has bought some of the time.
  private func buyAhead(_ missingMs: Int64, slotMs: Int64) async throws -> Bool {
    guard machine.canRunUnattended, let step = try await quoteExtension(by: machine.stepMs) else { return false }
    let coveredMs = job.coveredMs(of: missingMs, like: step, stepMs: machine.stepMs)
    for spanMs in Job.spans(upTo: coveredMs, stepMs: machine.stepMs) {
      if let piece = try await quoteExtension(by: spanMs), try await buy(piece, slotMs: slotMs) { return true }
    }
    return false
  }

  private func quoteExtension(by spanMs: Int64) async throws -> QuoteDocument.Piece? {
    guard let question = job.extending(by: spanMs) else { return nil }
    return try await client.call(API.quote, body: question).cheapest.pieces.first
  }

  private func buy(_ piece: QuoteDocument.Piece, slotMs: Int64) async throws -> Bool {
    guard let bid = job.bid(for: piece, on: machine, slotMs: slotMs) else { return false }
    return try await place(bid)
  }

  private func warnAboutBudget(now: Int64, slotMs: Int64) async throws {
    guard observed.warnedBudgetMicros != job.budgetMicros, let stopMs = job.budgetWarningMs(now: now, slotMs: slotMs)
    else { return }
    observed.warnedBudgetMicros = job.budgetMicros
    try await tell(
      "the budget of \(money(job.budgetMicros)) is running out, and the task will get SIGTERM at \(time(stopMs)). "
        + "To raise it: p2pnode job \(job.id) budget AMOUNT")
  }

  // MARK: Bidding

  /// - Returns: whether it has bought a lease.
  private func place(_ bid: OrderRequest) async throws -> Bool {
    job.bid = bid
    job.bids += 1
    try folder.save(job)
    return try await concludeBid()
  }

  /// Places the bid that is written down, or finds it, and waits for its outcome.
  @discardableResult
  func concludeBid() async throws -> Bool {
    guard let bid = job.bid else { return false }
    var leases: [LeaseDocument] = []
    var refusal: ProblemDocument?
    do {
      leases = try await client.leases(boughtWith: bid, key: "job-\(job.id)-\(job.bids)")
    } catch NodeClientError.problem(let problem) where problem.status < 500 {
      refusal = problem
    }

    let extended = leases.count > 1 ? try await client.leases() : []
    job.bid = nil
    guard let lease = leases.first else {
      if machine.leases.isEmpty { job.machines.removeLast() }
      try folder.save(job)
      // 422: its hours have passed meanwhile.
      if let refusal, refusal.status != 422 { throw NodeClientError.problem(refusal) }
      return false
    }
    machine.add(leases, successors: extended.reduce(into: [:]) { $0[$1.id] = $1.extendedBy })

    let span = DurationText.format(milliseconds: lease.endMs - lease.startMs)
    let cost = money(leases.map(\.totalMicros).reduce(0, +))
    try tell(
      "bought \(span) from \(IdentifierPrefix.short(lease.counterparty)) for \(cost): \(hosts)",
      job.state == .buying ? .starting : nil)
    return true
  }

  /// The names under which `ssh` reaches the machines.
  var hosts: String { machine.members.compactMap(\.leases.first?.host).joined(separator: ", ") }
}
