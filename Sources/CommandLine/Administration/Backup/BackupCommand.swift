import ArgumentParser
import CommandSupport
import Files
import Foundation
import NodeAPI
import NodeCrypto
import NodeFiles
import SystemPackage

/// `p2pnode backup`.
package struct BackupCommand: ReportingCommand {
  package static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Save a copy of your node, even while it runs.",
    discussion: """
      The archive is encrypted, and opens with your key's present passphrase. To bring the node back: \
      p2pnode restore FILE. To only read its files: p2pnode unpack FILE FOLDER

      For daily backups, set backup_folder in config.yaml.
      """)

  @Argument(help: "The archive to create. It must not exist yet.", completion: .file()) var file: String
  @OptionGroup var data: DataOption
  @Flag(
    inversion: .prefixedNo,
    help: "Include your workspaces with their history, or leave them out (default: their present files).")
  var workspaces: Bool?

  package init() {}

  package func perform() async throws {
    umask(0o077)
    let directory = data.directory
    _ = try directory.genesis()
    // Refuses another user's directory, since SQLite creates files beside a store that it reads.
    let node = try IdentityFile.nodeID(inDirectory: directory.path)
    let archive = try destination(outside: directory)
    let backup = BackupDocument(timeMs: SystemClock.now, path: archive)
    try await write(directory, to: archive, describedAs: backup)
    do { try directory.backupFile.save(backup) } catch {
      Terminal.write("warning: status will not show this backup: \(error)", to: .error)
    }
    try Terminal.say("Saved node \(node.short()) to \(TerminalText.clean(archive)). A restore needs its passphrase.")
  }

  private func destination(outside directory: DataDirectory) throws(CommandFailure) -> String {
    guard file != "-" else { throw CommandFailure("a backup cannot go to standard output; name a file") }
    let archive = URL(fileURLWithPath: file)
    guard !archive.hasDirectoryPath else { throw CommandFailure("\(file) names a directory; name a new file") }
    guard Stat(ofEntry: archive.path) == nil else {
      throw CommandFailure("\(archive.path) already exists; name a new file")
    }
    let folder = archive.deletingLastPathComponent().resolvingSymlinksInPath()
    let nodeFolder = URL(fileURLWithPath: directory.path).resolvingSymlinksInPath()
    guard !folder.pathComponents.starts(with: nodeFolder.pathComponents) else {
      throw CommandFailure("\(archive.path) is inside the node's directory; choose a place that would outlive it")
    }
    return archive.path
  }

  /// The archive gets its name only when it is complete and on disk.
  private func write(_ directory: DataDirectory, to archive: String, describedAs backup: BackupDocument) async throws {
    let unfinished = archive + BackupFolder.unfinishedSuffix
    let descriptor: FileDescriptor
    do { descriptor = try FileDescriptor(opening: unfinished, .writeOnly, [.create, .exclusiveCreate]) } catch {
      guard case .unwritable(_, let number) = error, number != EEXIST else {
        throw CommandFailure("another backup is running or was interrupted; if none is running, remove \(unfinished)")
      }
      throw FileError.unwritable(path: archive, errno: number)
    }
    defer { unlink(unfinished) }
    let file = FileHandle(fileDescriptor: descriptor.rawValue, closeOnDealloc: true)
    let writer = try await NodeCopy.with(directory) { copy in
      try copy.backupFile.save(backup)
      let key = try WholeFile.read(copy.identityFile, limit: IdentityFile.byteCount)
      let writer = try SealedArchive.Writer(to: file, named: archive, key: key)
      // A node refuses a key that others can read.
      try writer.pack(["--mode=go-rwx", "-C", copy.path, "."])
      return writer
    }
    if workspaces != false { try await packWorkspaces(of: directory, with: writer) }
    try writer.finish()
    try FileManager.default.moveItem(atPath: unfinished, toPath: archive)
    Folder.sync(containing: archive)
  }

  /// Workspaces can be large, so they are read where they are. Their files keep their modes.
  private func packWorkspaces(of directory: DataDirectory, with writer: SealedArchive.Writer) async throws {
    let wanted = WorkspaceFolder.lastingEntries + (workspaces == true ? [WorkspaceFolder.history] : [])
    for folder in try WorkspaceFolder.all(in: directory) {
      let prefix = "./\(WorkspaceFolder.parent)/\(folder.name)"
      try await folder.mirror.withoutSaves {
        let entries = wanted.filter { access(folder.file($0), F_OK) == 0 }.map { "\(prefix)/\($0)" }
        let folders = ["--no-recursion", "./\(WorkspaceFolder.parent)/", prefix + "/", "--recursion"]
        try writer.pack(["--sparse", "-C", directory.path] + folders + entries)
      }
    }
  }
}
