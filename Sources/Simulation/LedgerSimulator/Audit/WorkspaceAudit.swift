import Keeping
import Market

/// Writes files in an owner's workspace, by its start command and by logins, and checks promise 7 for them.
final class WorkspaceAudit {
  /// Saving counts as fallen behind after twenty minutes.
  private static let warningMs: Int64 = 21 * .minute

  private unowned let host: RunnerHost
  private var fileCount = 0
  /// The files that are not saved, and about which the owner has not been warned.
  private var unsaved: [(file: Int, time: Timestamp)] = []
  private var saved: Set<Int> = []
  private var readRefillWarnings: Set<String> = []

  init(host: RunnerHost) { self.host = host }

  private var world: World { host.world }
  private var folder: RunnerFiles.WorkspaceFolder { host.files.workspace }

  /// The workspace returns to the time of the backup, as its next plan says.
  func noteRestore() {
    unsaved = []
    saved = folder.files
  }

  func readWarnings() {
    guard let status = folder.latestStatus else { return }
    if status.trouble(now: world.time.milliseconds) != nil { unsaved = [] }
    // It stays in the status, but says nothing about what is written later.
    if status.warnsOfRefill, readRefillWarnings.insert(status.refillWarning).inserted { unsaved = [] }
    if status.warning != nil, let rental = world.deal(named: status.rental) {
      unsaved.removeAll { $0.time <= rental.soldAt + .minute }
    }
  }

  func watch() {
    guard let status = folder.latestStatus else { return }
    let files = folder.files
    world.require(files.isSuperset(of: saved), .workKept, "the workspace of \(host.owner) has lost saved files")
    saved = files
    unsaved.removeAll { files.contains($0.file) }
    readWarnings()
    // A node that is off tells nobody.
    if let oldest = unsaved.first, host.owner.isUndisturbed(since: world.time - 2 * .minute) {
      let isRecent = world.time - oldest.time <= Self.warningMs
      world.require(isRecent, .lossReported, "\(host.owner) wrote at \(world.text(oldest.time)), and sees \(status)")
    }
    work(under: status)
  }

  private func work(under status: WorkspaceStatus) {
    guard status.state != .stopped, let deal = world.deal(named: status.lease),
      let container = deal.provider.machine?.container(of: deal.trade), container.isRunning, !container.isPaused
    else { return }
    let hasMarker = container.restoredRental == status.rental
    let runsCommand = container.command.map { hasMarker || RestoreMarker.ungated($0) == $0 } ?? false
    let logsIn = !status.isAwaitingFiles && host.owner.openLease(deal)?.state(now: world.time) == .ready
    guard runsCommand || logsIn else { return }
    world.require(container.files.isSuperset(of: saved), .restoredFirst, "\(host.owner) works in \(deal)")
    guard world.happens(oneIn: 6) else { return }
    fileCount += 1
    container.files.insert(fileCount)
    unsaved.append((fileCount, world.time))
  }
}
