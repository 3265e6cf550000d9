import Files
import Jobs
import NodeAPI
import NodeClient
import NodeFiles
import Serving
import WorkerProtocol

/// What a job does differently as a replica of a service: it has requests to finish, and it may run for months.
extension JobRunner {
  private static let housekeepingPause = Duration.seconds(300)
  private static let longestLogBytes: Int64 = 32 << 20
  private static let keptLogBytes = 8 << 20
  /// For how long after its end a lease stays in the job's file, in milliseconds.
  private static let listedLeaseMs: Int64 = 86_400_000

  /// Whether the job has been told to stop, and has nothing to wait for.
  func isDueToStop() -> Bool {
    guard isStopRequested else { return false }
    let now = CommandInterpreter.systemClock().milliseconds
    let requestedMs = observed.stopRequestedMs ?? now
    observed.stopRequestedMs = requestedMs
    // The provider is about to end the lease. Ending it first could make the renter owe the rest.
    if let noticeMs = machine.drainNoticeMs, now < noticeMs + 2 * DrainNotice.milliseconds { return false }
    return now - requestedMs >= Fleet.longestDrainMs || !folder.isServing
  }

  func noteDrainNotice() throws {
    guard job.replica != nil, machine.drainNoticeMs == nil else { return }
    machine.drainNoticeMs = CommandInterpreter.systemClock().milliseconds
    try tell("the provider is draining its machine")
  }

  /// Says why the service is about to replace it.
  func warnAboutLastStep(now: Int64) async throws {
    guard job.replica != nil, job.isNextStepOverdue(now: now), observed.warnedEndMs != machine.endMs else { return }
    observed.warnedEndMs = machine.endMs
    let refusal = observed.refusedPriceMicros.map { "the price has risen to \(money($0)) an hour" }
    try await tell(
      "its lease ends at \(time(machine.endMs)), and \(refusal ?? "the next step is not for sale or not affordable")")
  }

  /// Keeps the replica's place after its paid time has run out. Its replacement would be paused too, or leave a debt with
  /// one provider after another.
  func waitForPayment() async throws {
    guard job.state == .paused, let lease = machine.leases.last else { return }
    while !isStopRequested, try await isOutOfFunds(for: lease) {
      try notePaymentDue(for: lease)
      try await Task.sleep(for: .seconds(2))
    }
  }

  /// Keeps the logs and the job's file from growing without limit.
  func keepHouse() async throws -> MachineOutcome {
    while true {
      try await Task.sleep(for: Self.housekeepingPause)
      try await shortenLogs()
      try await forgetOldLeases()
    }
  }

  private func shortenLogs() async throws {
    let path = folder.file("log")
    guard LocalFiles.status(path)?.bytes ?? 0 > Self.longestLogBytes else { return }
    let kept = try JobFolder.read(path, from: -Self.keptLogBytes, count: Self.keptLogBytes)
    try WholeFile.replace(path, with: Array(kept))
    let shell = shells[0]
    // A machine that does not answer is noticed elsewhere, and the next time frees these bytes too.
    _ = try? await shell.run(shell.scripts.discardLog(before: machine.members[0].logBytes))
  }

  private func forgetOldLeases() async throws {
    let oldMs = try await now() - Self.listedLeaseMs
    for held in machine.leases.dropFirst() where held.endMs < oldMs {
      let billed: LeaseDocument
      do throws(NodeClientError) { billed = try await owner.call(API.lease, held.id) } catch {
        if error.isPassing { throw error }
        billed = held
      }
      machine.forget(billed)
      try folder.save(job)
    }
  }
}
