import Jobs
import NodeAPI
import NodeClient

/// Keeping a job's machine for the next job, giving it back, and noting what it has cost.
extension JobRunner {
  /// How long a finished job waits for its providers' last readings. Until then it shows the most that they can bill.
  private static let longestBillWait = Duration.seconds(180)

  /// Waits while the machine is kept for a shell or for the next launch.
  func keepMachine() async throws {
    guard let last = job.machines.last, !last.isReleased, let keptUntilMs = last.keptUntilMs else { return }
    while !folder.isToRelease, !folder.isMachineClaimed {
      let now = try await owner.call(API.status).timeMs
      guard now < keptUntilMs, let lease = last.members[0].lease(at: now),
        try await !owner.call(API.lease, lease.id).isOver
      else { return }
      try await Task.sleep(for: .seconds(1))
    }
  }

  /// Ends the leases of the last machine, unless another job has taken them over.
  func release() async throws {
    guard job.machines.last?.isReleased == false else { return }
    if try !job.state.isOver || folder.claimMachine(for: job.id) {
      machine.leftMs = try await owner.call(API.status).timeMs
      while try await !endLeases() { try await Task.sleep(for: .seconds(1)) }
    }
    machine.isReleased = true
    try folder.save(job)
  }

  /// - Returns: false if a lease has to be ended later.
  private func endLeases() async throws -> Bool {
    let now = try await owner.call(API.status).timeMs
    var hasEndedAll = true
    for held in machine.members.flatMap({ $0.leases.reversed() }) where now < held.endMs && !held.isOver {
      do throws(NodeClientError) {
        let lease = try await owner.call(API.lease, held.id)
        machine.update(lease)
        guard !job.state.isOver || !lease.isCheaperToEndAtItsStart(now: now) else {
          hasEndedAll = false
          continue
        }
        machine.update(try await end(lease))
      } catch { if error.isPassing { throw error } }
    }
    return hasEndedAll
  }

  private func end(_ lease: LeaseDocument) async throws(NodeClientError) -> LeaseDocument {
    if let problem = machine.problem {
      let report = LeaseNote(note: String(problem.unicodeScalars.filter(\.isASCII).prefix(200)))
      _ = try await owner.call(API.reportLease, lease.id, body: report)
    }
    var note = LeaseNote()
    note.keepsExtensions = true
    return try await owner.call(API.endLease, lease.id, body: note)
  }

  /// Follows the job's leases until the ledger has their bills.
  func recordFinalBills() async throws {
    let deadline = ContinuousClock.now + Self.longestBillWait
    let wasTakenOver = try !job.machines.isEmpty && !folder.claimMachine(for: job.id)
    while ContinuousClock.now < deadline {
      let before = job
      var isSettled = true
      for index in job.machines.indices {
        let isLast = index == job.machines.count - 1
        for held in job.machines[index].unsettledLeases(wasTakenOver: isLast && wasTakenOver) {
          // The node forgets a lease a week after its end.
          guard let lease = try? await owner.call(API.lease, held.id) else { continue }
          job.machines[index].update(lease)
          if lease.costMicros != nil, lease.isCostFinal != true { isSettled = false }
        }
      }
      if job != before { try folder.save(job) }
      guard !isSettled else { return }
      try await Task.sleep(for: .seconds(2))
    }
  }
}
