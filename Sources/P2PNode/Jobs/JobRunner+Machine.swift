import Jobs
import Market
import NodeAPI
import NodeClient

/// A job's time on one machine.
extension JobRunner {
  private enum Outcome: Sendable {
    case ended(status: Int32)
    case stopped
    /// The job goes on elsewhere. A problem is the provider's fault.
    case left(String, isProblem: Bool)
  }

  /// How long a provider that reports no progress may take to fetch an image.
  private static let imagePatience = Duration.seconds(1800)
  /// The time between two lines about a download, in milliseconds.
  private static let progressMs: Int64 = 30_000

  private var shell: JobShell {
    // The node follows a lease into its extensions, and forgets it a week after its end.
    JobShell(
      folder: folder, job: job, resources: machine.resources,
      host: LeaseDocument.hostPrefix + (machine.leases.suffix(2).first?.id.prefix(16) ?? ""))
  }

  func useMachine() async throws {
    trouble = nil
    let outcome = try await withThrowingTaskGroup(of: Outcome.self) { group in
      group.addTask { try await self.watchLeases() }
      group.addTask { try await self.runTask() }
      group.addTask {
        try await self.again(every: .seconds(5)) {
          if $0.job.state == .running { try await $0.fetch(showsProgress: false) }
        }
      }
      group.addTask {
        try await self.again(every: .seconds(1), spares: 0) {
          if !$0.resources.ports.isEmpty { try await $0.forward() }
        }
      }
      group.addTask { try await self.keepExtending() }
      defer { group.cancelAll() }
      return try await group.next() ?? .stopped
    }
    let failure = await fetchAtLast(after: outcome)
    let now = try await client.status().timeMs
    machine.leftMs = now
    let cost = "\(Decimal.format(micros: job.spentMicros)) \(job.currency)"
    switch (outcome, failure) {
    case (.ended(let status), nil):
      job.status = status
      let hint = await hint(forStatus: status, now: now).map { ". \($0)" } ?? ""
      try tell(
        "ended with status \(status) for \(cost); outputs: \(job.results)\(hint)", status == 0 ? .succeeded : .failed)
    case (.ended(let status), let why?):
      try tell(
        "ended with status \(status), but not all outputs have come: \(why). \(shell.host) has them for an hour",
        .failed)
    case (.stopped, _): try tell("stopped after \(cost); outputs: \(job.results)", .stopped)
    case (.left(let why, let isProblem), _):
      if isProblem { machine.problem = why }
      try tell("leaving the machine: \(why)", .buying)
    }
  }

  private func hint(forStatus status: Int32, now: Int64) async -> String? {
    guard status != 0, let id = machine.lease(at: now)?.id else { return nil }
    // Asking for the load makes the node refresh what it knows of killed programs.
    let owner = NodeClient(dataDirectory: client.dataDirectory)
    _ = try? await owner.load(ofLease: id)
    let lease = try? await owner.lease(id)
    return machine.resources.hint(forStatus: status, in: lease)
  }

  /// `/workspace` can be read after the end of a lease too.
  ///
  /// - Returns: why the outputs have not come.
  private func fetchAtLast(after outcome: Outcome) async -> String? {
    guard machine.hasRun else { return nil }
    var deadline = SuspendingClock.now
    if case .ended = outcome { deadline += .milliseconds(job.task.patienceMs) }
    while true {
      do {
        try await shell.fetch(showsProgress: true)
        return nil
      } catch {
        guard SuspendingClock.now < deadline else { return "\(error)" }
        try? await Task.sleep(for: .seconds(2))
      }
    }
  }

  /// Repeats something that may fail. The pause is at least `spares` times as long as it took.
  private func again(every pause: Duration, spares: Int = 4, _ body: @Sendable (JobShell) async throws -> Void)
    async throws -> Outcome
  {
    while true {
      let start = SuspendingClock.now
      try? await body(shell)
      try await Task.sleep(for: max(pause, start.duration(to: .now) * spares))
    }
  }

  private func keepExtending() async throws -> Outcome {
    while true {
      try await Task.sleep(for: .seconds(3))
      if job.state != .paused, trouble == nil || !machine.hasRun { try await extend(now: client.status().timeMs) }
    }
  }

  private func watchLeases() async throws -> Outcome {
    var toldInterval: Int64?
    while !folder.isToStop {
      let status = try await client.status()
      guard let held = machine.lease(at: status.timeMs), status.timeMs < held.endMs else {
        return try await lastWord() ?? .left("its time is over", isProblem: false)
      }
      let lease = try await client.lease(held.id)
      if lease.isOver, let reason = lease.reason {
        if lease.isGivenBack == true { return .stopped }
        return try await lastWord() ?? .left(reason, isProblem: true)
      }
      if let image = machine.resources.image, var setup = lease.setup, setup.image != image {
        (setup.image, setup.environment) = (image, [JobShell.mark: job.id])
        _ = try await client.setUp(lease.id, setup)
        try tell("the provider fetches \(image)")
      }
      if let reason = lease.reading?.pauseReason, reason == "credit" || lease.state == "paused" {
        let remedy = reason == "credit" ? "pay \(DocumentText.short(lease.counterparty))" : "lease \(lease.name)"
        try tell(
          "\(lease.state == "paused" ? "paused" : "the credit runs out"); see: p2pnode \(remedy)",
          lease.state == "paused" ? .paused : nil)
      }
      if let download = lease.download {
        guard !download.isOverdue else { return .left(download.text, isProblem: true) }
        trouble = nil
        let interval = download.elapsedMs / Self.progressMs
        if interval != toldInterval { try tell(download.text) }
        toldInterval = interval
      }
      // Without any peer it is this node that is cut off.
      if lease.state == "paused" || status.timeMs < lease.startMs || status.peers == 0 { trouble = nil }
      let patience =
        machine.hasRun || machine.resources.image == nil ? .milliseconds(job.task.patienceMs) : Self.imagePatience
      if let trouble, trouble.since.duration(to: .now) > patience {
        return .left("it does not answer (\(trouble.why))", isProblem: true)
      }
      try await Task.sleep(for: .seconds(1))
    }
    return .stopped
  }

  /// The task may have ended while no runner was there to see it.
  private func lastWord() async throws -> Outcome? {
    while machine.hasRun, let (phase, isAll) = try? await look() {
      guard isAll else { continue }
      return if case .ended(let status) = phase { .ended(status: status) } else { nil }
    }
    return nil
  }

  /// - Returns: the phase, and whether all of the log is here.
  private func look() async throws -> (JobShell.Phase, Bool) {
    let offset = machine.logBytes
    let (phase, log) = try await shell.look(logFrom: offset)
    guard offset == machine.logBytes else { return (phase, false) }
    if !log.isEmpty {
      try folder.append(toLog: log)
      machine.logBytes += log.count
      try folder.save(job)
    }
    return (phase, log.count < JobShell.logBytes)
  }

  private func runTask() async throws -> Outcome {
    while true {
      do {
        switch try await look() {
        case (.early, _): throw JobError("the image is not there")
        case (.noImage, _): return .ended(status: 125)
        case (.noRsync, _):
          return .left(
            "neither the image nor the provider has rsync, which sends your files; choose an image that has it",
            isProblem: false)
        case (.new(let disk), _):
          // A file system keeps a part of the stated size for itself, so only an unstated disk is judged by what df says.
          guard machine.hasStatedDisk == true || disk >= machine.resources.diskBytes else {
            return .left("its disk has \(disk / 1_000_000_000) GB", isProblem: false)
          }
          try await start()
          continue
        case (.ended(let status), true):
          machine.hasRun = true
          return .ended(status: status)
        case (_, let isAll):
          trouble = nil
          if job.state != .running { try running() }
          if !isAll { continue }
        }
      } catch let error as JobError {
        trouble = (trouble?.since ?? .now, error.description)
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }

  private func start() async throws {
    try tell("sending the files", .starting)
    // A long copy does not count as silence; one that keeps failing does.
    let before = trouble.take()
    do { try await shell.start(isFirstTime: !machine.hasRun) } catch {
      trouble = before
      throw error
    }
    try running()
  }

  private func running() throws {
    machine.hasRun = true
    try tell("running" + machine.resources.ports.map { ", at 127.0.0.1:\($0)" }.joined(), .running)
  }
}
