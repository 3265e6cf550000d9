import Foundation
import Jobs
import Keeping
import Market
import NodeAPI
import NodeCrypto
import Running
import WorkerProtocol
import Workspaces

/// The machine that a workspace is on, as its keeper and the node reach it.
package struct WorkspaceMachine: Sendable {
  /// Recent files outside of the saved folders, apart from those of the system, of package managers and of caches. Except in
  /// a cluster, the image's working directory is saved too.
  private static let strayFilesScript: String = """
    PATH=$PATH:/usr/bin:/bin
    [ -d \(KeptDisk.ownFilesPath) ] || cd /workspace
    find / -xdev \\( -path /workspace -o -path "$HOME" -o -path "$PWD" -o -path /usr -o -path /var -o -path /etc \
    -o -path /run -o -path /opt/conda -o -name site-packages -o -name __pycache__ -o -name '.p2pnode-*' \\) -prune \
    -o -type f -size +0 -newer /run/p2pnode/lease/host-key -print 2> /dev/null | head -n 1000
    """
  private static let mostNamedFolders: Int = 5
  /// A provider has about this much room for the disks of ended leases, unless its images need it.
  private static let safelyKeptKiB: Int64 = 20_000_000
  /// A save that begins this close to the end may be the last that the provider allows.
  private static let lastSaveLeadMs: TimeSpan = 150_000

  let folder: WorkspaceFolder
  let lease: LeaseDocument
  let marker: RestoreMarker

  package init(folder: WorkspaceFolder, lease: LeaseDocument, marker: RestoreMarker) {
    self.folder = folder
    self.lease = lease
    self.marker = marker
  }

  package var remote: RemoteFolder {
    var remote = RemoteFolder(
      shell: RemoteFolder.shell(configuredIn: folder.file("ssh_config")),
      host: LeaseDocument.hostPrefix + lease.id.short(16), rsync: TaskPlaces.rsync, path: "/workspace",
      marker: marker.path)
    remote.spareMarker = marker.sparePath
    remote.earlierMarkers = "/workspace/\(RestoreMarker.pattern)"
    remote.excluded = ["/.ssh/authorized_keys", "/.p2pnode-*", "/lost+found"]
    remote.withholdsSecrets = (try? folder.alsoSaved())?.contains(.logins) != true
    // Nothing writes after the end.
    remote.snapshotsDatabases = !lease.isOver
    // In a cluster, the image's own files are among the renter's.
    remote.maximumBytes = lease.machine?.diskMib.map { Int64(clamping: Int128($0) << 21) }
    return remote
  }

  func survey(updatingRecords: Bool) async throws -> WorkspaceSurvey {
    WorkspaceSurvey(output: try await remote.output(of: WorkspaceSurvey.script(updatingRecords: updatingRecords)))
  }

  /// - Returns: false if a kept disk may have work that has to be saved first.
  package func restore(log: String) async throws -> Bool {
    switch try await survey(updatingRecords: false).restoring(for: marker, isSaved: folder.mirror.hasLastSave) {
    case .plain: break
    case .rescueFirst: return false
    case .overSaved(let markers):
      for earlier in markers { try await folder.mirror.removeDeletedFiles(from: remote, sinceMachine: earlier) }
    }
    try await send(.once, log: log)
    return true
  }

  /// Sends the saved files, and has the machine fetch the downloads. A start command that waits for the files does that
  /// before it begins.
  package func send(_ manner: Mirror.Restoring, log: String) async throws {
    let downloads = try folder.downloads()
    if !downloads.sources.isEmpty { _ = try await remote.output(of: downloads.preparation) }
    try await folder.mirror.restore(to: remote, manner, log: log)
    guard !downloads.sources.isEmpty else { return }
    let script = DownloadRecords.restoreScript
    _ = try await remote.output(
      of: """
        ! grep -qs \(script) \(StartCommand.folder)/command || exit 0
        (trap '' HUP; /bin/sh \(script)) >> \(StartCommand.log) 2>&1 &
        """)
  }

  package func save(requiresMarker: Bool, log: String) async throws -> SaveOmissions {
    let survey = try await survey(updatingRecords: requiresMarker && !lease.isOver)
    // First, so that no file is left out whose source is not on disk.
    try folder.changeDownloads { $0.update(from: survey) { access("\(folder.mirror.files)/\($0)", F_OK) == 0 } }
    let isNearEnd = lease.stopMs.map { $0 - ComputerTime.now.assumedNodeMs <= Self.lastSaveLeadMs } ?? false
    let remote = try savedFolder(survey, isLast: lease.isOver || isNearEnd || folder.isAsked(to: .stop))
    let plan = try await folder.mirror.save(from: remote, requiresMarker: requiresMarker, log: log)
    if lease.isOver, plan.remainder.isEmpty { try await folder.mirror.noteLastSave(ofMachine: marker.name) }
    return SaveOmissions(leftOut: survey.leftOut(saving: try folder.alsoSaved()), remainder: plan.remainderText)
  }

  /// What a save takes, and how much of it at most.
  func savedFolder(_ survey: WorkspaceSurvey, isLast: Bool) throws -> RemoteFolder {
    var remote = remote
    remote.unsaved = survey.exclusions(saving: try folder.alsoSaved())
    if survey.hasOwnFilesView { remote.savedPath = KeptDisk.ownFilesPath }
    guard folder.isLimited else { return remote }
    let usedBytes = try folder.mirror.record().bytes ?? 0
    var limitBytes = FetchRoom.allowanceBytes(
      isLast: isLast, isRelayed: lease.path?.kind == .relayed, freeBytes: Transfer.freeBytes(at: folder.path),
      usedBytes: usedBytes)
    if let token = try folder.attachment()?.token, let teamBytes = TeamFolder.publishedLimitBytes(in: folder.directory)
    {
      limitBytes = min(
        limitBytes, TeamFolder(token, in: folder.directory).room(limitBytes: teamBytes).freeBytes + usedBytes)
    }
    remote.maximumBytes = limitBytes
    return remote
  }

  /// Whether the provider may remove the files for its next renter before they can be fetched. A cluster spares nothing.
  func risksEviction() async throws -> Bool {
    let usage = try await remote.output(
      of: "PATH=$PATH:/usr/bin:/bin; set -- $(df -Pk /workspace | tail -n 1); echo $3")
    let usedKiB = usage.split(separator: "\n").last.flatMap { Int64($0) } ?? 0
    return lease.terms?.pauseRestarts == true || usedKiB > Self.safelyKeptKiB
  }

  /// A sentence about recent files that no workspace saves; nil if there are none.
  func strayFilesText() async throws -> String? {
    let paths = try await remote.output(of: Self.strayFilesScript).split(separator: "\n")
    let byFolder = Dictionary(grouping: paths) {
      "/" + $0.split(separator: "/").dropLast().prefix(2).joined(separator: "/")
    }
    guard !byFolder.isEmpty else { return nil }
    let largest = byFolder.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
    var names = largest.prefix(Self.mostNamedFolders).map { "\($0.key) (\(counted($0.value.count, "file")))" }
    if largest.count > names.count { names.append("and \(largest.count - names.count) more") }
    return
      "These folders are outside of /workspace, so their new files are not saved: \(names.joined(separator: ", "))."
  }
}
