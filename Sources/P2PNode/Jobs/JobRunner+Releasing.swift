import Jobs
import NodeAPI
import NodeClient

/// Keeping a job's machine for the next job, giving it back, and noting what it has cost.
extension JobRunner {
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
    for held in job.leasesToEnd(now: now) {
      do throws(NodeClientError) {
        let lease = try await owner.call(API.lease, held.id)
        machine.update(lease)
        guard job.mayEnd(lease, now: now) else {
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

  /// Notes what the job's leases have cost so far. From now on the node keeps that up to date, also after its next start.
  func recordBills() async throws {
    guard let leases = try? await owner.leases() else { return }
    job.updateBills(from: leases, wasTakenOver: folder.wasMachineTakenOver)
    try folder.save(job)
  }
}
