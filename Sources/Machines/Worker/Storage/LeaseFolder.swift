import Files
import Foundation
import SystemPackage
import WorkerCore
import WorkerProtocol

/// What a lease has on the machine's disk: one folder, from before its GPUs are used until all else of it is gone.
struct LeaseFolder: Sendable {
  /// What a folder that the worker finds in its storage stands for.
  enum Contents {
    case lease(HeldLease)
    /// Nothing that a renter could miss.
    case leftover
    case unreadable(String)
  }

  /// The folder's name, which is the id of the first lease that used it.
  let id: WorkerLeaseID
  let path: String
  let storage: String

  /// What the node asked for, and the GPUs.
  var record: StateFile<HeldLease> { StateFile(path + "/lease.json", version: 1, onDamage: .refuse()) }
  /// What the container was made of; missing while it is being made.
  var madeWith: StateFile<MadeContainer> { StateFile(path + "/made-with.json", version: 1, onDamage: .refuse()) }
  /// Exists once the lease is to be wiped, so that a crash during the wipe is not mistaken for a lost record.
  private var discardMark: String { path + "/discarded" }
  /// The file with the lease's own file system.
  var diskImage: String { path + "/disk.img" }
  /// Where that is mounted.
  var disk: String { path + "/disk" }
  /// What the renter has written to `/workspace` and the home directory.
  var workspaceChanges: String { disk + "/workspace" }
  /// Those files on top of the image's own: what the renter sees as `/workspace`.
  var workspace: String { path + "/workspace" }
  /// What the container has changed of the rest of its image.
  var changes: String { disk + "/changes" }
  /// The image with the changes on top: the container's root.
  var root: String { path + "/root" }
  /// What the container reads at its start.
  var files: String { path + "/files" }

  /// The folders of all leases in a worker's storage.
  static func all(in storage: String) throws -> [LeaseFolder] {
    try Folder.names(in: storage + "/leases").map { LeaseFolder(of: WorkerLeaseID($0), in: storage) }
  }

  init(of id: WorkerLeaseID, in storage: String) {
    self.id = id
    self.storage = storage
    path = "\(storage)/leases/\(id)"
  }

  /// What its disk takes of the machine's.
  var allocatedBytes: Int64 {
    Stat(of: diskImage)?.sizeAllocated ?? 0
  }

  var exists: Bool { access(path, F_OK) == 0 }

  /// The ids of the lease's user namespace; nil if it has none. They are stored as the folder's group, which has no
  /// rights to it, so no damaged file can separate a lease from the ids that own its disk.
  var ids: IDRange? {
    Stat(of: path).flatMap { status in IDRange.all.first { $0.root == status.groupID.rawValue } }
  }

  func setIDs(_ ids: IDRange?) throws {
    try Folder.create(path)
    guard chown(path, 0, ids?.root ?? 0) == 0 else { throw StorageError(errno: errno, path) }
  }

  var contents: Contents {
    if id.isTrial || access(discardMark, F_OK) == 0 { return .leftover }
    do {
      if let held = try record.load() { return .lease(held) }
    } catch {
      return .unreadable(error.description)
    }
    let hasNoDisk = access(diskImage, F_OK) != 0 && errno == ENOENT
    return hasNoDisk ? .leftover : .unreadable("\(record.path) is missing")
  }

  /// The GPUs that the container was given, read from its own files; nil if these do not tell.
  var containerGPUs: [String]? {
    let names = (try? Folder.names(in: files)) ?? []
    let ids = names.compactMap { $0.wholeMatch(of: /gpu-(.+)\.json/).map { String($0.1) } }
    return ids.isEmpty ? nil : ids
  }

  /// Writes the lease's record.
  func keep(_ held: HeldLease, log: @escaping @Sendable (String) -> Void) throws {
    try Folder.create(path)
    try record.setAsideIfDamaged(warn: log)
    try record.save(held)
  }

  /// From here on, the only thing to do for the lease is to wipe it, also after a crash.
  func markDiscarded() throws {
    // An empty file fits on a full disk, where wiping matters most.
    if exists { try WholeFile.replace(discardMark, with: []) }
  }

  /// Changes a file that is mounted by itself. The container would not see a replacement.
  func overwrite(_ name: String, with text: String) throws {
    let path = "\(files)/\(name)"
    let file = try FileDescriptor(opening: path, .writeOnly)
    defer { file.release() }
    if let problem = WholeFile.write(text.utf8, to: file.rawValue) { throw StorageError(errno: problem, path) }
    guard ftruncate(file.rawValue, off_t(text.utf8.count)) == 0 else { throw StorageError(errno: errno, path) }
  }

  /// Writes a file that the container reads, or with nil removes it.
  func put(_ text: String?, as name: String, mode: mode_t = 0o600) throws {
    let path = "\(files)/\(name)"
    guard let text else { return try WholeFile.remove(path) }
    try WholeFile.replace(path, with: text, mode: mode)
    try ids?.own(path)
  }
}
