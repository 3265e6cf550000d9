import ArgumentParser
import Files
import Foundation
import NodeAPI
import NodeCrypto
import NodeFiles
import Programs

/// `p2pnode backup`.
struct BackupCommand: ReportingCommand {
  static let configuration = CommandConfiguration(
    commandName: "backup", abstract: "Save a copy of your node, even while it runs.",
    discussion: """
      The archive contains your encrypted key and your ssh key, so keep it private. It leaves out your workspaces. \
      To restore it, stop the node and unpack the archive into an empty directory:
        mkdir DIR && tar -xf FILE -C DIR
      """)

  @Argument(help: "The tar archive to create. It must not exist yet.", completion: .file()) var file: String
  @OptionGroup var data: DataOption

  func perform() async throws {
    umask(0o077)
    let directory = data.directory
    _ = try directory.genesis()
    // Refuses another user's directory, since SQLite creates files beside a store that it reads.
    let node = try IdentityFile.nodeID(inDirectory: directory.path)
    let archive = try destination(outside: directory)
    try await write(directory, to: archive)
    try Terminal.say("Saved node \(node.short()) to \(TerminalText.clean(archive)). A restore needs its passphrase.")
  }

  private func destination(outside directory: DataDirectory) throws(JobError) -> String {
    guard file != "-" else { throw JobError("a backup cannot go to standard output; name a file") }
    let archive = URL(fileURLWithPath: file)
    guard !archive.hasDirectoryPath else { throw JobError("\(file) names a directory; name a new file") }
    var status = stat()
    guard lstat(archive.path, &status) != 0 else { throw JobError("\(archive.path) already exists; name a new file") }
    let folder = archive.deletingLastPathComponent().resolvingSymlinksInPath()
    let nodeFolder = URL(fileURLWithPath: directory.path).resolvingSymlinksInPath()
    guard !folder.pathComponents.starts(with: nodeFolder.pathComponents) else {
      throw JobError("\(archive.path) is inside the node's directory; choose a place that would outlive it")
    }
    return archive.path
  }

  /// Works beside the archive, which gets its name only when it is complete and on disk.
  private func write(_ directory: DataDirectory, to archive: String) async throws {
    let workspace = archive + ".unfinished"
    guard mkdir(workspace, 0o700) == 0 else {
      guard errno == EEXIST else { throw FileError.unwritable(path: archive, errno: errno) }
      throw JobError("another backup is running or was interrupted; if none is running, remove \(workspace)")
    }
    defer { try? FileManager.default.removeItem(atPath: workspace) }
    let copy = DataDirectory(path: workspace + "/node")
    try await NodeCopy(source: directory, destination: copy).write()

    let packed = workspace + "/node.tar"
    // A removable disk may not keep the modes, and a node refuses a key that others can read.
    try Program.run("tar", ["-cf", packed, "--mode=go-rwx", "-C", copy.path, "."], within: .seconds(86_400))
    try FileHandle(forWritingTo: URL(fileURLWithPath: packed)).synchronize()
    try FileManager.default.moveItem(atPath: packed, toPath: archive)
    Folder.sync(containing: archive)
  }
}
