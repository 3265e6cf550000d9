import CommandSupport
import Files
import Foundation
import NodeAPI
import NodeFiles
import Programs
import Store
import SystemPackage

/// Copies a node's directory as it was at one instant, without help from the node.
///
/// It reads the state files, opens a snapshot of the store, and reads them again. If they are unchanged, they belong to
/// the snapshot. Logs and the owner's own files are copied afterwards, so that they cannot prevent a backup.
struct NodeCopy {
  private enum Item: Equatable {
    case folder
    case link(target: String)
    case state([UInt8])
    case otherFile
  }

  private static let maximumAttempts = 100

  private let source: DataDirectory
  private let destination: DataDirectory

  /// Gives `body` a copy. That is not encrypted, so it stays within the node's directory and off the backup's disk.
  static func with<Value>(_ source: DataDirectory, _ body: (DataDirectory) throws -> Value) async throws -> Value {
    // A second backup waits for its turn.
    let lock = try FileDescriptor(opening: source.path, .readOnly, .directory)
    defer { lock.release() }
    flock(lock.rawValue, LOCK_EX)
    let copy = DataDirectory(path: source.resolve("backup.new"))
    try Program.remove(copy.path)
    defer { try? Program.remove(copy.path) }
    try await NodeCopy(source: source, destination: copy).write()
    return try body(copy)
  }

  private func write() async throws {
    try Folder.create(destination.path)
    for _ in 0..<Self.maximumAttempts {
      let found = try items()
      if try copyStore(if: { try items() == found }) {
        // In this order, a folder comes before its contents.
        for (name, item) in found.sorted(by: { $0.key < $1.key }) { try copy(item, named: name) }
        return
      }
      try await Task.sleep(for: .milliseconds(50))
    }
    throw CommandFailure(
      "the node's files changed during every attempt to copy them; try again, or stop the node first")
  }

  private func copyStore(if isConsistent: () throws -> Bool) throws -> Bool {
    // A node that has never run has no store.
    guard access(source.storeFile, F_OK) == 0 || errno != ENOENT else { return try isConsistent() }
    do {
      return try EntryStore.copy(from: source.storeFile, to: destination.storeFile, if: isConsistent)
    } catch {
      throw CommandFailure("cannot copy \(source.storeFile): \(error)")
    }
  }

  private func copy(_ item: Item, named name: String) throws {
    let original = URL(fileURLWithPath: source.resolve(name)).resolvingSymlinksInPath().path
    let path = destination.resolve(name)
    switch item {
    case .folder:
      try Folder.create(path)
    case .link(let target):
      guard symlink(target, path) == 0 else { throw FileError.unwritable(path: path, errno: errno) }
    case .state(let bytes):
      try WholeFile.replace(path, with: bytes)
      // The rest of the node is still worth saving.
      if name.hasSuffix(".json"), (try? JSONSerialization.jsonObject(with: Data(bytes))) == nil {
        Terminal.write("warning: \(TerminalText.clean(original)) is damaged, so keep your earlier backups", to: .error)
      }
    case .otherFile:
      do { try FileManager.default.copyItem(atPath: original, toPath: path) } catch {
        let wasRemoved = access(original, F_OK) != 0 && errno == ENOENT
        guard wasRemoved else { throw CommandFailure("cannot copy \(original): \(error.localizedDescription)") }
      }
    }
  }

  /// What is to be copied, by its path within the node's directory.
  private func items(under prefix: String = "") throws -> [String: Item] {
    var found: [String: Item] = [:]
    for name in try Folder.names(in: source.resolve(prefix)) where !Self.isLeftOut(name) {
      // Like the results of the owner's own jobs, those of a team are no part of the node.
      guard prefix + name != TeamFolder.parent else { continue }
      guard let item = try Self.item(at: source.resolve(prefix + name), named: name) else { continue }
      found[prefix + name] = item
      if item == .folder { found.merge(try items(under: prefix + name + "/")) { $1 } }
    }
    return found
  }

  /// Nil for a socket, and for what has just been removed. A link to a file counts as that file.
  private static func item(at path: String, named name: String) throws -> Item? {
    var type: FileType?
    do { type = try Stat(path).type } catch {
      guard error == .noSuchFileOrDirectory else { throw FileError.unreadable(path: path, errno: error.rawValue) }
    }
    if type == .regular { return isState(name) ? try WholeFile.readIfPresent(path).map(Item.state) : .otherFile }
    if let target = try? FileManager.default.destinationOfSymbolicLink(atPath: path) { return .link(target: target) }
    return type == .directory ? .folder : nil
  }

  private static func isState(_ name: String) -> Bool {
    name.hasPrefix("identity.") || name == "secrets" || [".json", ".jsonl", ".sealed"].contains { name.hasSuffix($0) }
  }

  private static func isLeftOut(_ name: String) -> Bool {
    let belongsToThisRun = ["lock", AccessFile.name, "dashboard.html", "node.log"].contains(name)
    let isUnfinished = name.hasSuffix(".new")
    guard !name.hasPrefix(NodeReplacement.asidePrefix) else { return true }
    let isStore = name.hasPrefix("store.sqlite")
    // Workspaces can be far larger than the node, so they are archived without a copy.
    guard name != WorkspaceFolder.parent, name != TunnelFolder.parent else { return true }
    // Together with the key, the passphrase would let a thief act as the node.
    return belongsToThisRun || isUnfinished || isStore || name.contains("passphrase") || name == "lost+found"
  }
}
