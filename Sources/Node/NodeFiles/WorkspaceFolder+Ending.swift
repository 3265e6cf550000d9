import Keeping
import Market
import NodeAPI

/// What ending a lease means for the files on its machine.
extension WorkspaceFolder {
  /// A machine that answers more slowly must not hold up its own end.
  private static let answerTimeout: Duration = .seconds(10)
  /// Assumed until a transfer has been timed: 50 Mbit/s.
  private static let usualBytesPerSecond: Int64 = 6_250_000

  /// Whether the files should be saved before the end, on billed time, because the next renter could evict them.
  package func needsSaveBeforeEnd(of lease: LeaseDocument) async -> Bool {
    guard let machine = machine(of: lease) else { return false }
    return await Self.answer { try await machine.risksEviction() } ?? false
  }

  /// Adds when the files are saved, and which are not.
  package func addFiles(on lease: LeaseDocument, to plan: inout EndingPlan) async {
    let savedLater = "Workspace \(name) is saved after the end, at no cost."
    guard let machine = machine(of: lease) else { return plan.notes.append(savedLater) }
    async let savesFirst = needsSaveBeforeEnd(of: lease)
    async let strayFiles = Self.answer { try await machine.strayFilesText() ?? "" }
    async let lastSave = Self.answer { [mirror] in
      let survey = try await machine.survey(updatingRecords: true)
      let fetch = try await mirror.planSave(from: machine.savedFolder(survey, isLast: true))
      return (survey, fetch)
    }
    var workspace = document
    var unsavedBytes: Int64?
    if let (survey, fetch) = await lastSave {
      workspace.leftOut = survey.leftOut(saving: workspace.alsoSaves ?? [])
      unsavedBytes = fetch.bytes
      if let remainder = fetch.remainderText {
        plan.warnings.append(isLimited ? limitText(of: remainder) : "This computer has no room for \(remainder).")
      }
    }
    plan.warnings += [await strayFiles, workspace.leftOutText].compactMap(\.self).filter { !$0.isEmpty }
    guard await savesFirst else { return plan.notes.append(savedLater) }

    plan.savesFirst = true
    plan.savingMs = unsavedBytes.map { $0 / ((try? mirror.record().bytesPerSecond) ?? Self.usualBytesPerSecond) * 1000 }
    let effort = plan.savingMs.map { milliseconds in
      let micros = plan.reason == .timeUsed ? lease.priceMicros * lease.gpus * milliseconds.seconds / 3600 : 0
      let time = DurationText.brief(max(1000, milliseconds))
      return "about \(time), which costs \(CostText.format(micros: micros)) \(lease.currency) more"
    }
    plan.notes.append(
      "Workspace \(name) is saved first, because the provider's next renter could evict its files. "
        + "Keep this computer on for \(effort ?? "that time, which is billed").")
  }

  /// Nil unless it can be asked now.
  private func machine(of lease: LeaseDocument) -> WorkspaceMachine? {
    guard lease.state == .ready, lease.download == nil, let status = try? status(), status.isRestored else {
      return nil
    }
    return WorkspaceMachine(folder: self, lease: lease, marker: RestoreMarker(rental: status.rental))
  }

  /// Nil if the question fails or takes too long. Such a machine is the save's to report.
  private static func answer<Value: Sendable>(to question: @escaping @Sendable () async throws -> Value) async -> Value?
  {
    let asking = Task { try await question() }
    let timeout = Task {
      try await Task.sleep(for: answerTimeout)
      asking.cancel()
    }
    defer { timeout.cancel() }
    return try? await asking.value
  }
}
