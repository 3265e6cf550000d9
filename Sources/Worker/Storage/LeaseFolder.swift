import Foundation
import NodeAPI

/// What a lease has on the machine's disk: one folder, from before its GPUs are used until everything else of it is gone.
struct LeaseFolder: Sendable {
  /// The folder's path.
  let path: String

  /// What the node asked for, and the GPUs.
  private var record: String { path + "/lease.json" }
  /// What the container was made of; missing while it is being made.
  private var madeWith: String { path + "/made-with.json" }
  /// The file with the lease's own file system.
  var diskImage: String { path + "/disk.img" }
  /// Where that is mounted.
  var disk: String { path + "/disk" }
  /// What the renter sees as `/workspace`.
  var workspace: String { disk + "/workspace" }
  /// What the container has changed of its image.
  var changes: String { disk + "/changes" }
  /// The image with the changes on top: the container's root.
  var root: String { path + "/root" }
  /// What the container reads at its start.
  var files: String { path + "/files" }

  /// The folders of all leases in a worker's storage.
  static func all(in storage: String) -> [LeaseFolder] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: storage + "/leases")) ?? []
    return names.sorted().map { LeaseFolder(of: $0, in: storage) }
  }

  init(of lease: String, in storage: String) { path = "\(storage)/leases/\(lease)" }

  /// The lease's id.
  var lease: String { path.split(separator: "/").last.map(String.init) ?? "" }

  /// What was kept; nil when the worker died before it had written it.
  var held: HeldLease? { read(record) }
  /// What the container was made of.
  var made: MadeContainer? { read(madeWith) }

  /// Writes down what is kept of the lease.
  func keep(_ held: HeldLease) throws(StorageError) {
    try make(path)
    try write(held, to: record)
  }

  /// Forgets what was kept: from here on there is nothing to do for the lease but to wipe it, also after a crash.
  func giveUp() {
    unlink(record)
    flush()
  }

  /// Notes of what the container is made, or that it is about to be made.
  func note(_ container: MadeContainer?) throws(StorageError) {
    if let container { try write(container, to: madeWith) } else { unlink(madeWith) }
  }

  /// Writes a file that the container reads at its start.
  func put(_ text: String?, as name: String, mode: mode_t = 0o600) throws(StorageError) {
    let path = "\(files)/\(name)"
    unlink(path)
    guard let text else { return }
    try Self.write(Array(text.utf8), to: path, mode: mode)
  }

  /// Makes a folder that only root can look into, unless it is there.
  func make(_ path: String) throws(StorageError) {
    do {
      try FileManager.default.createDirectory(
        atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    } catch { throw StorageError("\(path): \(error.localizedDescription)") }
  }

  private func read<Document: Decodable>(_ path: String) -> Document? {
    FileManager.default.contents(atPath: path).flatMap { try? NodeJSON.decode(Document.self, from: $0) }
  }

  /// Replaces a file by one that is complete on the disk.
  private func write(_ document: some Encodable, to path: String) throws(StorageError) {
    let bytes: Data
    do { bytes = try NodeJSON.encode(document) } catch { throw StorageError("\(path): \(error)") }
    try Self.write(Array(bytes), to: path + ".new", mode: 0o600)
    guard rename(path + ".new", path) == 0 else { throw StorageError(errno: errno, path) }
    flush()
  }

  /// Brings the folder's list of files to the disk.
  private func flush() {
    let folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard folder >= 0 else { return }
    fsync(folder)
    close(folder)
  }

  private static func write(_ bytes: [UInt8], to path: String, mode: mode_t) throws(StorageError) {
    let file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, mode)
    guard file >= 0 else { throw StorageError(errno: errno, path) }
    defer { close(file) }
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.write(file, $0.baseAddress, $0.count) }
      guard count > 0 else { throw StorageError(errno: errno, path) }
      rest = rest.dropFirst(count)
    }
    // Not narrowed by the process's mask.
    fchmod(file, mode)
    guard fsync(file) == 0 else { throw StorageError(errno: errno, path) }
  }
}

/// Why something of a lease could not be written, mounted or removed.
struct StorageError: Error, CustomStringConvertible {
  var description: String

  init(_ description: String) { self.description = description }
  init(errno: Int32, _ what: String) { description = "\(what): \(String(cString: strerror(errno)))" }
}
