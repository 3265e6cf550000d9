import Accounts
import Files
import Foundation
import Market
import NIOPosix
import NodeAPI
import NodeCore
import NodeFiles
import Programs

/// Makes a backup on each day on which the node runs, and shows the latest one.
actor BackupFeature: NodeFeature, NoticeSource {
  static let settingsSections: [any SettingsSection.Type] = [BackupSettings.self]
  private static let retryMilliseconds: TimeSpan = 600_000

  private let context: NodeContext
  private let ledger: LedgerRuntime
  private var settings: BackupSettings
  private var lastAttempt: Timestamp?
  private var failure: String?

  init(_ context: NodeContext, ledger: LedgerRuntime) {
    self.context = context
    self.ledger = ledger
    settings = context.settings.section()
  }

  func apply(_ reloaded: NodeSettings) {
    settings = reloaded.section()
    lastAttempt = nil
    if settings.folder == nil { failure = nil }
  }

  func run() async throws { await Periodic.run(every: .seconds(5)) { await self.backUpIfDue() } }

  func addStatus(to status: inout StatusDocument) async {
    let holdsMoney = await ledger.read { $0.hasAnythingToLose }
    let lack = holdsMoney || status.ownSequence > 0 ? BackupDocument() : nil
    // A record that cannot be read shows as no backup, which errs on the safe side.
    status.backup = (try? context.directory.backupFile.load()) ?? lack
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) -> Findings? {
    Findings(
      problems: failure.map {
        [Notice(.backup, "The daily backup has failed, and is tried again every ten minutes: \($0)")]
      } ?? [])
  }

  private func backUpIfDue() async {
    let now = context.clock.now
    guard let folder = settings.folder, abs(now - (lastAttempt ?? .zero)) >= Self.retryMilliseconds else { return }
    // A node that is still recovering must not push out the backups that it may need.
    guard await context.node.read({ core, _ in core.state == .running }) else { return }
    lastAttempt = now
    do {
      try await backUp(to: folder, on: CalendarDate(of: now))
      failure = nil
    } catch {
      failure = ((error as? Program.Failure)?.reason ?? "\(error)").replacing("error: ", with: "")
    }
  }

  /// The folder is never created, because a missing one usually means that its disk is not mounted.
  private func backUp(to folder: BackupFolder, on date: CalendarDate) async throws {
    let node = context.node.own
    let archive = folder.archivePath(of: node, on: date)
    let exists = try await NIOThreadPool.singleton.runIfActive {
      try folder.prune(for: node, sparing: archive)
      return access(archive, F_OK) == 0
    }
    guard !exists else { return }
    _ = try await BackgroundProgram.run(
      [Program.ownPath, "backup", archive, "--no-workspaces", "--data", context.directory.path],
      within: .seconds(6 * 3600))
    try await NIOThreadPool.singleton.runIfActive { try folder.prune(for: node, sparing: archive) }
  }
}
