import Jobs
import NodeAPI
import NodeClient

/// A job's time on one machine, or on one group of machines.
extension JobRunner {
  /// How long a provider that reports no progress may take to fetch an image.
  private static let imagePatience = Duration.seconds(1800)
  private static let usualCheckTime = Duration.seconds(10)
  /// The time between two lines about a download, in milliseconds.
  private static let progressMs: Int64 = 30_000
  /// After so many failures in a row, the user is told that the outputs do not arrive.
  private static let reportedFetchFailures = 3
  private static let firstStrayFilePause = Duration.seconds(120)
  private static let longestStrayFilePause = Duration.seconds(900)

  func useMachine() async throws {
    observed.trouble = nil
    observed.isTerminating = false
    try await withThrowingTaskGroup(of: Void.self) { connections in
      for rank in machine.members.indices { connections.addTask { try await self.keepConnected(to: rank) } }
      defer { connections.cancelAll() }
      try await conclude(followTask())
    }
  }

  private func followTask() async throws -> MachineOutcome {
    try await withThrowingTaskGroup(of: MachineOutcome.self) { group in
      group.addTask { try await self.watchLeases() }
      group.addTask { try await self.runTask() }
      group.addTask { try await self.keepFetching() }
      group.addTask { try await self.keepExtending() }
      group.addTask { try await self.watchForStrayFiles() }
      if job.replica != nil { group.addTask { try await self.keepHouse() } }
      defer { group.cancelAll() }
      return try await group.next() ?? .stopped
    }
  }

  /// The pause is at least four times as long as a fetch takes.
  private func keepFetching() async throws -> MachineOutcome {
    var failures = 0
    while true {
      let start = SuspendingClock.now
      do {
        if job.state == .running { try await fetchOutputs(isLast: false) }
        if failures >= Self.reportedFetchFailures { try tell("downloading the outputs works again") }
        failures = 0
      } catch let error as JobError {
        try Task.checkCancellation()
        // A machine that does not answer at all is reported as that.
        if observed.trouble == nil { failures += 1 }
        if failures == Self.reportedFetchFailures { try tell("cannot download the outputs: \(error)") }
      }
      try await Task.sleep(for: max(.seconds(5), start.duration(to: .now) * 4))
    }
  }

  /// Fetches from all machines, and passes on what the task has written to its buckets.
  ///
  /// - Parameter isLast: whether the task has stopped writing.
  func fetchOutputs(isLast: Bool) async throws {
    let start = ContinuousClock.now
    var failure: JobError?
    for shell in shells {
      do { try await shell.fetch(showsProgress: isLast) } catch let error as JobError {
        failure = failure ?? error
      }
    }
    for bucket in job.task.buckets ?? [] where bucket.route == .throughRenter {
      for outbox in job.outboxes(of: bucket) {
        let ageSeconds = start.duration(to: .now).components.seconds + Bucket.settlingSeconds
        try await bucket.upload(from: outbox, olderThan: isLast ? nil : ageSeconds)
      }
    }
    if let failure { throw failure }
  }

  /// Without the shared connection each command makes its own, and reports why that fails.
  private func keepConnected(to rank: Int) async throws {
    while true {
      let shell = shells[rank]
      observed.connectedHosts[rank] = shell.host
      try? await shell.connect()
      observed.connectedHosts[rank] = nil
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  /// A long task should not learn only at its end that its checkpoints were never downloaded.
  private func watchForStrayFiles() async throws -> MachineOutcome {
    var pause = Self.firstStrayFilePause
    while true {
      try await Task.sleep(for: pause)
      pause = min(pause * 2, Self.longestStrayFilePause)
      guard job.state == .running, !observed.hasReportedStrayFiles, let notice = await strayFileNotice() else {
        continue
      }
      observed.hasReportedStrayFiles = true
      try log(notice)
    }
  }

  private func keepExtending() async throws -> MachineOutcome {
    while true {
      try await Task.sleep(for: .seconds(1))
      try followWishes()
      let isLeaving = machine.drainNoticeMs != nil || isStopRequested
      if job.state != .paused, !isLeaving, observed.trouble == nil || !machine.hasRun { try await extend() }
    }
  }

  // MARK: The leases

  private func watchLeases() async throws -> MachineOutcome {
    while !isDueToStop() {
      let status = try await client.call(API.status)
      for rank in machine.members.indices {
        if let outcome = try await watchLease(of: rank, status) { return outcome }
      }
      let hasImage = machine.hasRun || machine.resources.image == nil
      let patience = hasImage ? .milliseconds(job.task.patienceMs) : Self.imagePatience
      if let trouble = observed.trouble, trouble.since.duration(to: .now) > patience {
        return await outcome(ofSilence: trouble.why, now: status.timeMs)
      }
      try await Task.sleep(for: .seconds(1))
    }
    return .stopped
  }

  /// If the provider serves the container and only its shell fails, the task or its image has broken that.
  private func outcome(ofSilence why: String, now: Int64) async -> MachineOutcome {
    var isServed = machine.hasTask || machine.resources.image != nil
    for lease in machine.members.compactMap({ $0.lease(at: now) }) where isServed {
      isServed = (try? await owner.call(API.leaseLoad, lease.id)) != nil
    }
    guard isServed else { return .left("it is not responding (\(why))", .provider) }
    return .failed(
      "the container runs, but its shell does not work (\(why)). Check that the image has /bin/sh and the usual "
        + "commands, and that the task does not change them or ~/.ssh")
  }

  /// Gives one machine's lease the job's setup, and tells what has happened to it.
  ///
  /// - Returns: nil while the job can stay.
  private func watchLease(of rank: Int, _ status: StatusDocument) async throws -> MachineOutcome? {
    guard let held = machine.members[rank].lease(at: status.timeMs) else { return .timeOver }
    let lease = try await owner.call(API.lease, held.id)
    machine.update(lease)
    guard status.timeMs < lease.endMs, !lease.isOver else { return try await outcome(afterEndOf: lease, rank: rank) }

    try await setUp(lease, isUnattended: machine.hasRun && job.isReadyToRunUnattended(now: status.timeMs))
    try notePause(of: lease)
    if try await isFrozenBeforeCheck(lease, now: status.timeMs) {
      machine.wasSuspended = true
      observed.trouble = nil
      try notePaymentDue(for: lease)
    }
    if let download = lease.download {
      guard !download.isOverdue else { return .left(download.text, .provider) }
      observed.trouble = nil
      let interval = download.elapsedMs / Self.progressMs
      if interval != observed.downloadInterval { try tell(download.text) }
      observed.downloadInterval = interval
    }
    // Without any peer it is this node that is cut off.
    if lease.state == .paused || status.timeMs < lease.startMs || status.peers == 0 { observed.trouble = nil }
    return nil
  }

  /// Gives a lease the job's image, and authorizes it to run unattended if its provider can do that.
  func setUp(_ lease: LeaseDocument, isUnattended: Bool) async throws {
    guard let present = lease.setup else { return }
    var wanted = try shells[0].setup(from: present)
    if isUnattended, lease.terms?.unattendedKeepMs != nil { wanted.unattended = true }
    if job.task.unattendedMs == nil, job.unattendedUntilMs == nil, machine.inheritance != nil {
      wanted.unattended = nil
    }
    guard wanted != present else { return }
    _ = try await client.call(API.setUpLease, lease.id, body: wanted)
    if let image = wanted.image, image != present.image { try tell("the provider is pulling \(image)") }
  }

  /// A provider freezes a step without funds before this node can check it, so that step never shows as paused.
  private func isFrozenBeforeCheck(_ lease: LeaseDocument, now: Int64) async throws -> Bool {
    let isSilent = observed.trouble.map { $0.since.duration(to: .now) > Self.usualCheckTime } ?? false
    guard lease.state == .preparing, now >= lease.startMs, job.state == .paused || isSilent else { return false }
    return try await isOutOfFunds(for: lease)
  }

  func isOutOfFunds(for lease: LeaseDocument) async throws -> Bool {
    do {
      return lease.isOutOfFunds(in: try await owner.call(API.account, lease.counterparty).account)
    } catch NodeClientError.problem(let problem) where problem.status == 404 {
      return false
    }
  }

  func notePaymentDue(for lease: LeaseDocument) throws {
    let note = "paused; see: p2pnode pay \(IdentifierPrefix.short(lease.counterparty))"
    if job.state != .paused || job.note != note { try tell(note, .paused) }
  }

  private func notePause(of lease: LeaseDocument) throws {
    let isPaused = lease.state == .paused
    if isPaused || lease.stages != nil { machine.wasSuspended = true }
    observed.fatalPauseMs = lease.terms?.pauseRestarts == true && !isPaused ? lease.reading?.deadlineMs : nil
    guard let reason = lease.reading?.pauseReason, reason == "credit" || isPaused else { return }
    let needsPayment = reason == "credit" && lease.reading?.paymentProblem == nil
    let remedy = needsPayment ? "pay \(IdentifierPrefix.short(lease.counterparty))" : "lease \(lease.name)"
    try tell("\(isPaused ? "paused" : "your credit is running out"); see: p2pnode \(remedy)", isPaused ? .paused : nil)
  }
}
