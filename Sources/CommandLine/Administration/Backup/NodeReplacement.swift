import CommandSupport
import Commands
import Files
import Foundation
import Market
import NodeCrypto
import NodeFiles
import Programs
import Store
import SystemPackage

/// Replaces what a data directory holds, and deletes nothing. It works inside that directory, which may be a mount point.
final class NodeReplacement {
  /// Begins the name of a folder with what a restore has replaced.
  static let asidePrefix: String = "before-restore-"
  private static let stagingName: String = "restore.new"
  /// These stay unless the backup has its own.
  private static let reusedNames: Set<String> = ["config.yaml", "ssh", WorkspaceFolder.parent]

  /// Where the restored files are put together.
  let staging: DataDirectory
  private let directory: DataDirectory
  private let lock: DirectoryLock

  init(of directory: DataDirectory) throws {
    self.directory = directory
    staging = DataDirectory(path: directory.resolve(Self.stagingName))
    try Folder.create(directory.path)
    guard Stat(of: directory.path)?.userID.rawValue == geteuid() else {
      throw CommandFailure("\(directory.path) belongs to another user; run this command as that user")
    }
    let names = try Folder.names(in: directory.path)
    let holdsNode = !Set(names).isDisjoint(with: [IdentityFile.fileName, "network.json", Self.stagingName])
    if !holdsNode, let other = names.first(where: { !Self.stays($0) }) {
      throw NodeCreationError.notEmpty(path: directory.path, holds: other)
    }
    lock = try DirectoryLock(directory: directory.path)
    chmod(directory.path, 0o700)
    try Program.remove(staging.path)
    try Folder.create(staging.path)
  }

  deinit {
    // The next restore removes what is left.
    try? Program.remove(staging.path)
    // `join` wants an empty directory.
    if (try? Folder.names(in: directory.path)) == ["lock"] { unlink(directory.resolve("lock")) }
  }

  /// The key leaves first and arrives last, so that no node starts from a mixture.
  ///
  /// - Returns: the folder with what was replaced; nil if nothing was.
  func commit() throws -> String? {
    let arriving = Self.keyFirst(try Folder.names(in: staging.path)).reversed().filter { !Self.stays($0) }
    let reused = Self.reusedNames.subtracting(arriving)
    let leaving = Self.keyFirst(try Folder.names(in: directory.path)).filter { !Self.stays($0) && !reused.contains($0) }
    let aside = DataDirectory(
      path: directory.resolve("\(Self.asidePrefix)\(Timestamp(Date()))"))
    if !leaving.isEmpty { try Folder.create(aside.path) }
    try Program.run("sync", ["--file-system", staging.path], within: .seconds(3600))
    try Self.move(leaving, from: directory, to: aside)
    try Self.move(arriving, from: staging, to: directory)
    Folder.sync(containing: directory.identityFile)
    return leaving.isEmpty ? nil : aside.path
  }

  private static func stays(_ name: String) -> Bool {
    ["lock", "lost+found", stagingName].contains(name) || name.hasPrefix(asidePrefix) || name.contains("passphrase")
  }

  private static func keyFirst(_ names: [String]) -> [String] {
    names.filter { $0 == IdentityFile.fileName } + names.filter { $0 != IdentityFile.fileName }
  }

  private static func move(_ names: [String], from source: DataDirectory, to target: DataDirectory) throws(FileError) {
    for name in names {
      guard rename(source.resolve(name), target.resolve(name)) == 0 else {
        throw .unwritable(path: target.resolve(name), errno: errno)
      }
    }
  }
}
