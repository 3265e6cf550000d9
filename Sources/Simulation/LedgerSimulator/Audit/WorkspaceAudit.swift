import Accounts
import Keeping
import Leases
import Market
import NodeAPI

/// Writes files in an owner's workspace, by its start command and by logins, and checks promise 7 for them.
final class WorkspaceAudit {
  /// Saving counts as fallen behind after twenty minutes.
  private static let warningMs: TimeSpan = 21 * .minute

  private unowned let host: RunnerHost
  private var fileCount = 0
  /// The files that are not saved, and about which the owner has not been warned.
  private var unsaved: [(file: Int, time: Timestamp)] = []
  private var saved: Set<Int> = []
  /// The lease in which the owner last worked.
  private var workplace: Deal?
  /// The same at a restore, until the node has got it back.
  private var stranded: Deal?
  private var readRefillWarnings: Set<String> = []

  init(host: RunnerHost) { self.host = host }

  private var world: World { host.world }
  private var folder: RunnerFiles.WorkspaceFolder { host.files.workspace }

  /// The workspace returns to the time of the backup. What is newer is now only on the machine.
  func noteRestore() {
    unsaved = []
    saved = folder.files
    stranded = workplace
  }

  /// The node has to save that machine again, or to name it. The owner then attaches it.
  private func recoverStrandedWork() {
    guard let deal = stranded, let ledger = host.owner.node?.ledger, let lease = host.owner.openLease(deal),
      !lease.isRestored, lease.record.isAccepted, let container = deal.provider.machine?.container(of: deal.trade)
    else { return }
    stranded = nil
    let status = folder.latestStatus
    let keptLease = status.flatMap {
      $0.looksAfterLease ? host.owner.node?.purchases.leaseWithMachine(of: $0.lease) : nil
    }
    if keptLease?.id != deal.trade {
      let isNamed = RestoreReview(of: ledger, now: world.time).rentals.contains { $0.lease.sale.trade == deal.trade }
      world.require(isNamed, .lossReported, "nothing tells \(host.owner) of its work in \(deal)")
      guard keptLease?.isOver != false else { return }
      attach(deal)
    }
    unsaved += container.files.subtracting(saved).sorted().map { ($0, world.time) }
  }

  private func attach(_ deal: Deal) {
    world.log("\(host.owner) attaches its workspace to \(deal)")
    world.count(.workspaceAttached)
    host.files.workspace.rental = deal.trade
    host.files.workspace.isAdopted = true
    host.files.workspace.isAutomatic = false
    host.files.workspace.requests = []
    if folder.latestStatus?.state == .stopped { host.files.workspace.status = nil }
  }

  func readWarnings() {
    guard let status = folder.latestStatus else { return }
    if status.trouble(now: world.computerTime) != nil { unsaved = [] }
    // It stays in the status, but says nothing about what is written later.
    if status.warnsOfRefill, readRefillWarnings.insert(status.refillWarning).inserted { unsaved = [] }
    if status.warning != nil, let rental = world.deal(status.rental) {
      unsaved.removeAll { $0.time <= rental.soldAt + .minute }
    }
  }

  func watch() {
    recoverStrandedWork()
    guard let status = folder.latestStatus else { return }
    let files = folder.files
    world.require(files.isSuperset(of: saved), .workKept, "the workspace of \(host.owner) has lost saved files")
    saved = files
    unsaved.removeAll { files.contains($0.file) }
    readWarnings()
    if status.state == .stopped, status.problem == nil {
      world.require(unsaved.isEmpty, .workComesHome, "the workspace of \(host.owner) has stopped without \(unsaved)")
    }
    // A node that is off tells nobody.
    if let oldest = unsaved.first, host.owner.isUndisturbed(since: world.time - 2 * .minute) {
      let isRecent = world.time - oldest.time <= Self.warningMs
      world.require(isRecent, .lossReported, "\(host.owner) wrote at \(world.text(oldest.time)), and sees \(status)")
    }
    work(under: status)
  }

  private func work(under status: WorkspaceStatus) {
    guard status.state != .stopped, let deal = world.deal(status.lease),
      let container = deal.provider.machine?.container(of: deal.trade), container.isRunning, !container.isPaused
    else { return }
    let hasMarker = container.restoredRental == status.rental
    let runsCommand = container.command.map { hasMarker || RestoreMarker.ungated($0) == $0 } ?? false
    let lease = host.owner.node?.purchases.lease(status.lease)
    let logsIn = lease.map { $0.state == .ready && !status.isAwaitingFiles && !status.overlooksLoss(on: $0) } ?? false
    let isAdmitted = deal.provider.node?.ledger.leases.access(to: deal.trade, now: world.time) != .check
    guard runsCommand || (logsIn && isAdmitted) else { return }
    workplace = deal
    // The start command of a plain rental waits for nothing, since its machine cannot tell a first start from a loss.
    if !status.isAutomatic || (logsIn && isAdmitted) {
      world.require(container.files.isSuperset(of: saved), .restoredFirst, "\(host.owner) works in \(deal)")
    }
    guard world.happens(oneIn: 6) else { return }
    fileCount += 1
    container.files.insert(fileCount)
    unsaved.append((fileCount, world.time))
  }
}
