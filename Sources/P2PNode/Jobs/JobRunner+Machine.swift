import Jobs
import Market
import NodeAPI
import NodeClient

/// A job's time on one machine, or on one group of machines.
extension JobRunner {
  enum Outcome: Sendable {
    /// The task has ended. If it has failed, that was on the machine with this rank.
    case ended(status: Int32, rank: Int)
    case stopped
    /// The job goes on elsewhere. A problem is the provider's fault.
    case left(String, isProblem: Bool)
  }

  /// How long a provider that reports no progress may take to fetch an image.
  private static let imagePatience = Duration.seconds(1800)
  /// The time between two lines about a download, in milliseconds.
  private static let progressMs: Int64 = 30_000

  func useMachine() async throws {
    trouble = nil
    let outcome = try await withThrowingTaskGroup(of: Outcome.self) { group in
      group.addTask { try await self.watchLeases() }
      group.addTask { try await self.runTask() }
      for rank in machine.members.indices {
        group.addTask {
          try await self.again(on: rank, every: .seconds(5)) {
            if $0.job.state == .running { try await $0.fetch(showsProgress: false) }
          }
        }
      }
      group.addTask {
        try await self.again(on: 0, every: .seconds(1), spares: 0) {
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
    case (.ended(let status, let rank), nil):
      job.status = status
      let hint = await hint(forStatus: status, on: rank, now: now).map { ". \($0)" } ?? ""
      let place = status != 0 && machine.members.count > 1 ? " on rank \(rank)" : ""
      try tell(
        "ended with status \(status)\(place) for \(cost); outputs: \(job.results)\(hint)",
        status == 0 ? .succeeded : .failed)
    case (.ended(let status, _), let why?):
      try tell(
        "ended with status \(status), but not all outputs have come: \(why). \(shells.map(\.host).joined(separator: " or ")) has them for an hour",
        .failed)
    case (.stopped, _): try tell("stopped after \(cost); outputs: \(job.results)", .stopped)
    case (.left(let why, let isProblem), _):
      if isProblem { machine.problem = why }
      try tell("leaving the machine: \(why)", .buying)
    }
  }

  private func hint(forStatus status: Int32, on rank: Int, now: Int64) async -> String? {
    guard status != 0, let id = machine.members[rank].lease(at: now)?.id else { return nil }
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
    var failure: String?
    for shell in shells {
      while true {
        do {
          try await shell.fetch(showsProgress: true)
          break
        } catch  where SuspendingClock.now >= deadline {
          failure = failure ?? "\(error)"
          break
        } catch {
          try? await Task.sleep(for: .seconds(2))
        }
      }
    }
    return failure
  }

  /// Repeats something that may fail. The pause is at least `spares` times as long as it took.
  private func again(
    on rank: Int, every pause: Duration, spares: Int = 4, _ body: @Sendable (JobShell) async throws -> Void
  )
    async throws -> Outcome
  {
    while true {
      let start = SuspendingClock.now
      try? await body(shells[rank])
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
      for member in machine.members {
        if let outcome = try await watch(member, status, toldInterval: &toldInterval) { return outcome }
      }
      let patience =
        machine.hasRun || machine.resources.image == nil ? .milliseconds(job.task.patienceMs) : Self.imagePatience
      if let trouble, trouble.since.duration(to: .now) > patience {
        return .left("it does not answer (\(trouble.why))", isProblem: true)
      }
      try await Task.sleep(for: .seconds(1))
    }
    return .stopped
  }

  /// Gives one machine's lease the job's setup, and tells what has happened to it.
  ///
  /// - Returns: nil while the job can stay.
  private func watch(_ member: Job.Member, _ status: StatusDocument, toldInterval: inout Int64?) async throws
    -> Outcome?
  {
    guard let held = member.lease(at: status.timeMs), status.timeMs < held.endMs else {
      return try await lastWord() ?? .left("its time is over", isProblem: false)
    }
    let lease = try await client.lease(held.id)
    if lease.isOver, let reason = lease.reason {
      if lease.isGivenBack == true { return .stopped }
      return try await lastWord() ?? .left(reason, isProblem: true)
    }

    if let setup = lease.setup, let wanted = shells[0].setup(from: setup) {
      _ = try await client.setUp(lease.id, wanted)
      if let image = wanted.image, image != setup.image { try tell("the provider fetches \(image)") }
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
    return nil
  }
}
