import Market
import NodeAPI
import NodeCrypto
import Running
import WorkerProtocol

/// How far a workspace's keeper has got with one rental.
package struct WorkspaceStatus: Codable, Equatable, Sendable {
  /// What the machine runs, and so what the next one starts with.
  package struct Program: Codable, Equatable, Sendable {
    package let image: String?
    package let command: String?
    package let environment: [String: String]?

    init(_ setup: LeaseSetupDocument) {
      image = setup.image
      command = setup.command.map(RestoreMarker.ungated)
      environment = setup.rememberedEnvironment
    }
  }

  /// One failure is usual after a laptop wakes up, and the retry follows within seconds.
  static let alarmingFailures = 2

  /// The id of the rental's first lease.
  package let rental: TradeID
  /// The id of the lease that has the machine now.
  package var lease: TradeID
  package var state = WorkspaceDocument.State.waiting
  package var isRestored = false
  /// `true` if the machine was in use before it got the workspace, so that it is saved before anything is restored.
  @OmittedIfFalse package var isAdopted: Bool = false
  /// `true` if the renter has asked for no workspace. Nothing waits for such a one, since it starts empty.
  @OmittedIfFalse package var isAutomatic: Bool = false
  package var problem: String?
  /// Why changes from an earlier rental or machine may be missing.
  package var warning: String?
  /// How many transfers have failed in a row; nil for none.
  package var failures: Int?
  /// When saving has fallen behind, unless a save has finished by then.
  package var overdueMs: ComputerTime?
  /// Nil until the keeper has seen the lease's setup.
  package var program: Program?
  /// What the last save has left out.
  package var leftOut: [LeftOutDocument]?
  /// What did not fit into it, for people.
  package var remainder: String?
  /// Until when the provider keeps the files; nil before the end.
  package var fetchEndMs: Timestamp?
  /// The latest loss of the machine's files that the keeper has seen.
  private var filesLostMs: Timestamp?
  /// `true` from a loss of the machine's files until they are known to be back.
  @OmittedIfFalse var isEmptied: Bool = false

  package init(rental: TradeID) {
    self.rental = rental
    lease = rental
  }

  /// The status of the latest rental. What is stored may still be about the one before.
  package init(rental: TradeID, isAdopted: Bool = false, isAutomatic: Bool = false, stored: WorkspaceStatus?) {
    self.init(rental: rental)
    self.isAdopted = isAdopted
    self.isAutomatic = isAutomatic
    guard let stored else { return }
    leftOut = stored.leftOut
    if stored.rental == rental {
      self = stored
    } else if stored.mayHaveHadWork, let problem = stored.problem {
      warning = "the last changes on lease \(IdentifierPrefix.short(stored.lease)) may be missing: \(problem)"
    }
  }

  /// Whether a problem puts changes at risk. A keeper stops with a problem only if it does, even when a damaged status
  /// has forgotten the restore.
  package var mayHaveHadWork: Bool { isRestored || isAdopted || isAutomatic || state == .stopped }

  /// The rental to work on. An earlier one that has not had its last save comes before this one.
  package func unfinished(after stored: WorkspaceStatus?) -> WorkspaceStatus? {
    [stored, self].compactMap(\.self).first { $0.state != .stopped }
  }

  /// Whether the files on its lease are being saved, or have been.
  package var looksAfterLease: Bool { state != .stopped || problem == nil }

  /// Whether the machine still waits for the saved files.
  package var isAwaitingFiles: Bool {
    (state == .waiting || state == .restoring) && (isRestored || !isAutomatic)
  }

  /// Whether the machine has lost its files, and the keeper has yet to see that. Logins wait meanwhile.
  package func overlooksLoss(on lease: LeaseDocument) -> Bool {
    state != .stopped && lease.filesLostMs ?? 0 > filesLostMs ?? 0
  }

  mutating func noteLoss(on lease: LeaseDocument) {
    guard overlooksLoss(on: lease) else { return }
    filesLostMs = lease.filesLostMs
    state = .waiting
    isEmptied = true
    if mayBeRestored(on: lease) { noteRefill() }
  }

  /// A damaged status has forgotten the restore, so any lease that has been ready counts.
  func mayBeRestored(on lease: LeaseDocument) -> Bool { isRestored || lease.readyMs != nil }

  /// The warning for a lease whose machine has to get the files again.
  package var refillWarning: String {
    "lease \(IdentifierPrefix.short(lease)) was restored from the last save, so changes after that save may be missing"
  }

  package var warnsOfRefill: Bool { warning?.contains(refillWarning) == true }

  mutating func noteRefill() { addWarning(refillWarning) }

  mutating func noteMerge() {
    addWarning(
      "unsaved work from a kept disk was merged in, so deleted files may be back, and replaced ones end in .before-restore"
    )
  }

  /// An earlier warning stays, since it is about other changes.
  private mutating func addWarning(_ text: String) {
    guard warning?.contains(text) != true else { return }
    warning = [warning, text].compactMap(\.self).joined(separator: "; ")
  }

  /// Why files are at risk; nil if they are not.
  package func trouble(now: ComputerTime) -> String? {
    if let problem, failures ?? 0 >= Self.alarmingFailures { return problem }
    guard state != .stopped, let overdueMs, now >= overdueMs else { return nil }
    return "saving has fallen behind"
  }
}
