import ArgumentParser
import CommandSupport
import Files
import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeFiles
import Programs

/// `p2pnode backup`.
package struct BackupCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Save a copy of your node, even while it runs.",
    discussion: """
      The archive contains your encrypted key and your ssh key, so keep it private. \
      To restore it: p2pnode restore FILE

      For daily backups, set backup_folder in config.yaml.
      """)

  @Argument(help: "The tar archive to create. It must not exist yet.", completion: .file()) var file: String
  @OptionGroup var data: DataOption
  @Flag(help: "Include your workspaces, with their history.") var workspaces = false

  package init() {}

  package func perform() async throws {
    umask(0o077)
    let directory = data.directory
    _ = try directory.genesis()
    // Refuses another user's directory, since SQLite creates files beside a store that it reads.
    let node = try IdentityFile.nodeID(inDirectory: directory.path)
    let archive = try destination(outside: directory)
    let backup = BackupDocument(timeMs: SystemClock.now.milliseconds, path: archive)
    try await write(directory, to: archive, describedAs: backup)
    do { try directory.backupFile.save(backup) } catch {
      Terminal.write("warning: status will not show this backup: \(error)", to: .error)
    }
    try Terminal.say("Saved node \(node.short()) to \(TerminalText.clean(archive)). A restore needs its passphrase.")
    let leftOut = workspaces ? [] : try WorkspaceFolder.all(in: directory).map(\.name)
    guard !leftOut.isEmpty else { return }
    let names = leftOut.joined(separator: ", ")
    Terminal.write(
      "warning: the archive lacks your workspaces (\(names)). To include them, add --workspaces", to: .error)
  }

  private func destination(outside directory: DataDirectory) throws(CommandFailure) -> String {
    guard file != "-" else { throw CommandFailure("a backup cannot go to standard output; name a file") }
    let archive = URL(fileURLWithPath: file)
    guard !archive.hasDirectoryPath else { throw CommandFailure("\(file) names a directory; name a new file") }
    var status = stat()
    guard lstat(archive.path, &status) != 0 else {
      throw CommandFailure("\(archive.path) already exists; name a new file")
    }
    let folder = archive.deletingLastPathComponent().resolvingSymlinksInPath()
    let nodeFolder = URL(fileURLWithPath: directory.path).resolvingSymlinksInPath()
    guard !folder.pathComponents.starts(with: nodeFolder.pathComponents) else {
      throw CommandFailure("\(archive.path) is inside the node's directory; choose a place that would outlive it")
    }
    return archive.path
  }

  /// Works beside the archive, which gets its name only when it is complete and on disk.
  private func write(_ directory: DataDirectory, to archive: String, describedAs backup: BackupDocument) async throws {
    let scratch = archive + BackupFolder.unfinishedSuffix
    guard mkdir(scratch, 0o700) == 0 else {
      guard errno == EEXIST else { throw FileError.unwritable(path: archive, errno: errno) }
      throw CommandFailure("another backup is running or was interrupted; if none is running, remove \(scratch)")
    }
    defer { try? FileManager.default.removeItem(atPath: scratch) }
    let copy = DataDirectory(path: scratch + "/node")
    try await NodeCopy(source: directory, destination: copy).write()
    try copy.backupFile.save(backup)

    let packed = scratch + "/node.tar"
    // A removable disk may not keep the modes, and a node refuses a key that others can read.
    try tar(["-cf", packed, "--mode=go-rwx", "-C", copy.path, "."])
    if workspaces { try await appendWorkspaces(of: directory, to: packed) }
    try FileHandle(forWritingTo: URL(fileURLWithPath: packed)).synchronize()
    try FileManager.default.moveItem(atPath: packed, toPath: archive)
    Folder.sync(containing: archive)
  }

  /// Workspaces can be large, so they are read where they are. Their files keep their modes.
  private func appendWorkspaces(of directory: DataDirectory, to archive: String) async throws {
    let appending = ["-rf", archive, "-C", directory.path]
    for folder in try WorkspaceFolder.all(in: directory) {
      let prefix = "./\(WorkspaceFolder.parent)/\(folder.name)"
      try await folder.mirror.withoutSaves {
        let entries = WorkspaceFolder.lastingEntries.filter { access(folder.file($0), F_OK) == 0 }
        try tar(appending + ["--no-recursion", "./\(WorkspaceFolder.parent)/", prefix + "/"])
        if !entries.isEmpty { try tar(appending + ["--sparse"] + entries.map { "\(prefix)/\($0)" }) }
      }
    }
  }

  /// Only this format keeps exact times, by which a workspace tells local edits.
  private func tar(_ arguments: [String]) throws {
    try Program.run("tar", ["--format=posix"] + arguments, within: .seconds(86_400))
  }
}
