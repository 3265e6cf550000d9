import Jobs
import Keeping
import NodeAPI
import NodeFiles
import Programs
import WorkerProtocol
import Workspaces

/// The machine that a workspace is on, as its keeper and `workspace stop` reach it.
struct WorkspaceMachine {
  /// Recent files outside of the saved folders, apart from those of the system, of package managers and of caches.
  private static let strayFilesScript: String = """
    PATH=$PATH:/usr/bin:/bin
    find / -xdev \\( -path /workspace -o -path "$HOME" -o -path /usr -o -path /var -o -path /etc -o -path /run \
    -o -path /opt/conda -o -name site-packages -o -name __pycache__ -o -name '.p2pnode-*' \\) -prune \
    -o -type f -size +0 -newer /run/p2pnode/lease/host-key -print 2> /dev/null | head -n 1000
    """
  private static let mostNamedFolders: Int = 5

  let folder: WorkspaceFolder
  let lease: LeaseDocument
  let marker: RestoreMarker

  var remote: RemoteFolder {
    var remote = RemoteFolder(
      shell: SSHHosts.command(readingOnly: folder.file("ssh_config")),
      host: LeaseDocument.hostPrefix + lease.id.prefix(16), rsync: TaskPlaces.rsync, path: "/workspace",
      marker: marker.path)
    remote.spareMarker = marker.sparePath
    remote.earlierMarkers = "/workspace/\(RestoreMarker.pattern)"
    remote.excluded = ["/.ssh/authorized_keys", "/.p2pnode-*", "/lost+found"]
    // Nothing writes after the end.
    remote.snapshotsDatabases = !lease.isOver
    // In a container that an earlier version has started, the image's own files show through, and do not count against the disk.
    remote.maximumBytes = lease.machine?.diskMib.map { Int64(clamping: Int128($0) << 21) }
    return remote
  }

  func survey() async throws -> WorkspaceSurvey {
    WorkspaceSurvey(output: try await remote.output(of: WorkspaceSurvey.script))
  }

  /// - Returns: false if a kept disk may have work that has to be saved first.
  func restore(log: String) async throws -> Bool {
    switch try await survey().restoring(for: marker, isSaved: folder.mirror.hasLastSave) {
    case .plain: break
    case .rescueFirst: return false
    case .overSaved(let markers):
      for earlier in markers { try await folder.mirror.removeDeletedFiles(from: remote, sinceMachine: earlier) }
    }
    try await folder.mirror.restore(to: remote, .once, log: log)
    return true
  }

  /// - Returns: what it has left out.
  func save(requiresMarker: Bool, log: String) async throws -> [LeftOutDocument] {
    let survey = try await survey()
    let saved = try folder.alsoSaved()
    var remote = remote
    remote.unsaved = survey.exclusions(saving: saved)
    if survey.hasOwnFilesView { remote.savedPath = KeptDisk.ownFilesPath }
    try await folder.mirror.save(from: remote, requiresMarker: requiresMarker, log: log)
    if lease.isOver { try await folder.mirror.noteLastSave(ofMachine: marker.name) }
    return survey.leftOut(saving: saved)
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
      "These folders have new files, which will be lost unless you move them to /workspace: \(names.joined(separator: ", "))."
  }
}

extension WorkspaceFolder {
  /// What the machine has that the last save will not take. A machine that does not answer is the save's to report.
  package func losses(on lease: LeaseDocument) async -> [String] {
    guard lease.state == .ready, lease.download == nil, let status = try? status(), status.isRestored else { return [] }
    let machine = WorkspaceMachine(folder: self, lease: lease, marker: RestoreMarker(rental: status.rental))
    async let strayFiles = try? machine.strayFilesText()
    var workspace = document
    if let survey = try? await machine.survey() {
      workspace.leftOut = survey.leftOut(saving: workspace.alsoSaves ?? [])
    }
    return [await strayFiles, workspace.leftOutText].compactMap(\.self)
  }
}
