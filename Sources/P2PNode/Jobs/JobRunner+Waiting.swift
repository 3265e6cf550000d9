import Jobs
import NodeAPI
import NodeClient
import NodeFiles

/// Waiting for a machine: for the job's turn, and then for one that another job leaves or that is free on the market.
extension JobRunner {
  /// How long a job waits while no suitable machine is on offer at all.
  private static let longestSearch = Duration.seconds(3600)
  private static let queuePause = Duration.milliseconds(250)
  private static let marketPause = Duration.seconds(2)

  func findMachine() async throws {
    guard !job.hasTooManyFalseStarts else {
      throw JobError("the task failed to start on \(Job.mostFalseStarts) machines; see the log for details")
    }
    if job.replica != nil, !job.machines.isEmpty {
      let note = job.note
      try await waitForPayment()
      return try isStopRequested ? tell("stopped", .stopped) : tell(note, .failed)
    }
    observed = Observations()
    try await prepareFiles()

    var deadline = SuspendingClock.now + Self.longestSearch
    var nextSearch = SuspendingClock.now
    while !isStopRequested {
      try followWishes()
      openJobs.refresh()
      if let obstacle = openJobs.queue.obstacle(for: job) {
        try tellIfNew(obstacle.note)
      } else if try await takeOverMachine() {
        return
      } else if SuspendingClock.now >= nextSearch {
        do {
          if try await searchMarket() { return }
        } catch let error as NodeClientError where error.catchUp != nil {
          try tellIfNew("waiting for the node to catch up with the market, which costs nothing")
        }
        nextSearch = .now + Self.marketPause
      }
      if SuspendingClock.now > deadline {
        try await requireProspect()
        deadline = .now + Self.longestSearch
      }
      try await Task.sleep(for: Self.queuePause)
    }
    try tell(job.machines.isEmpty ? "stopped before anything was bought" : "stopped", .stopped)
  }

  /// Before anything is bought, so that a download costs nothing.
  private func prepareFiles() async throws {
    guard !isStopRequested else { return }
    for bucket in job.task.buckets ?? [] where bucket.route != .direct {
      if job.machines.isEmpty { try tell("copying \(bucket.url)") }
      try await bucket.refreshLocalCopy()
    }
  }

  private func tellIfNew(_ note: String) throws {
    if note != job.note { try tell(note, .buying) }
  }

  /// - Returns: whether it has bought a machine.
  private func searchMarket() async throws -> Bool {
    let found = try await client.call(API.planPurchase, body: job.machineRequest)
    var candidates = job.candidates(among: found.plans, in: openJobs.queue, now: try await now())
    if let role = job.replica, !candidates.isEmpty {
      let roundTrips = try await client.roundTrips(toProvidersOf: candidates)
      candidates = role.ranking(candidates, roundTrips: roundTrips, taken: openJobs.queue.providers(besides: job))
    }
    if try await buyMachine(among: candidates) { return true }
    if job.affordablePlans(among: found.plans).isEmpty, let leastMicros = found.plans.map(\.expectedMicros).min() {
      try tellIfNew(
        "waiting for a cheaper machine; a free one needs a budget of \(money(leastMicros)). "
          + "To raise it: p2pnode job \(job.id) budget AMOUNT")
    } else if found.plans.isEmpty, let hourlyMicros = try await lowestPriceAboveLimit() {
      try tellIfNew("waiting for a machine within the price limit; a free one costs \(money(hourlyMicros)) an hour")
    } else {
      let reason = found.skipped.first?.obstacle.map { " (\($0))" } ?? ""
      try tellIfNew("waiting for a free machine, which costs nothing\(reason)")
    }
    return false
  }

  /// What a free machine costs an hour if the task's price limit is all that rules it out.
  private func lowestPriceAboveLimit() async throws -> Int64? {
    guard job.task.resources.contains(where: { $0.hourlyMicros != nil }) else { return nil }
    var request = job.machineRequest
    for index in job.task.resources.indices { request.machines?[index].hourlyMicros = nil }
    let plans = try await client.call(API.planPurchase, body: request).plans
    return plans.map { $0.terms.priceMicros * $0.terms.gpus }.min()
  }

  /// - Throws: if no machine that the job could use is in sight.
  private func requireProspect() async throws {
    var request = job.machineRequest
    request.startsNow = nil
    let found = try await client.call(API.planPurchase, body: request)
    guard !openJobs.queue.hasActiveJobs || job.isQueued != true else { return }
    guard !found.plans.contains(where: { $0.expectedMicros <= job.budgetMicros }) else { return }
    let reason = found.reason ?? "those on offer exceed the budget"
    throw JobError("no suitable machine became available within an hour: \(reason)")
  }

  /// - Returns: whether the job now has the machine of one that has finished.
  private func takeOverMachine() async throws -> Bool {
    let finished = openJobs.keepingMachines
    guard job.machines.isEmpty, !finished.isEmpty,
      var inherited = job.bestInheritedMachine(from: finished, now: try await now()),
      let id = inherited.inheritance?.job
    else { return false }
    let lease = try await owner.call(API.lease, inherited.leases[0].id)
    guard try JobFolder(id, in: folder.directory).claimMachine(for: job.id) else { return false }
    if lease.setup?.image == inherited.resources.image {
      inherited.inheritance?.outOfMemoryKills = lease.outOfMemoryKills
    }
    job.takeOver(inherited)
    try tell("reusing the machine of job \(id): \(hosts)")
    try advanceQueue()
    return true
  }
}

extension JobQueue.Obstacle {
  var note: String {
    switch self {
    case .earlierJobs: "queued behind earlier jobs, which costs nothing"
    case .limit(let count): "queued until fewer than \(count) jobs run, which costs nothing"
    }
  }
}
