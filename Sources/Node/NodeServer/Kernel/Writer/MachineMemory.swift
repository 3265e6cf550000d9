import Files
import Glibc
import NodeCrypto
import Synchronization
import SystemPackage

/// What this machine remembers of a key until it is switched off: where its feed ends, and in which file.
///
/// It is in memory, so neither a backup nor a snapshot of a disk puts it back: a store that matches it is the latest.
/// The file is also a lock. One node runs with a key on a machine at a time, whatever copies of its directory there are.
/// Without such a place (a container may have none) the node starts all the same, and asks its peers instead.
final class MachineMemory: Sendable {
  /// What is remembered.
  struct Note: Equatable {
    /// The machine's start, as the kernel names it.
    var boot: String
    /// The store's file.
    var file: FileBirth
    /// The last own sequence in it.
    var sequence: UInt64
    /// The store's path, for people and for ``sweep()``.
    var path: String

    var text: String { "\(boot) \(file.inode) \(file.nanoseconds) \(sequence) \(path)\n" }
  }

  /// Where the notes of this user's nodes are: in memory, whatever the name says.
  static let folder = "/dev/shm/p2pnode-\(geteuid())"

  private let descriptor: Int32
  private let note = Mutex<Note?>(nil)

  /// Opens the note about a key and locks it.
  ///
  /// - Throws: ``NodeStartError/keyInUse(path:)`` when another node on this machine runs with the key.
  init(of node: NodeID) throws(NodeStartError) {
    mkdir(Self.folder, 0o700)
    guard let status = Stat(ofEntry: Self.folder), status.userID.rawValue == geteuid(),
      status.mode.rawValue == S_IFDIR | 0o700
    else {
      descriptor = -1
      return
    }
    Self.sweep(except: node)
    descriptor = open("\(Self.folder)/\(node.hex)", O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0o600)
    if descriptor >= 0, flock(descriptor, LOCK_EX | LOCK_NB) != 0, errno == EWOULDBLOCK {
      let path = Self.read(descriptor)?.path ?? "another directory"
      Glibc.close(descriptor)
      throw .keyInUse(path: path)
    }
  }

  deinit { if descriptor >= 0 { Glibc.close(descriptor) } }

  /// What is remembered since the machine's start; nil when nothing is.
  var remembered: Note? { Self.read(descriptor).flatMap { $0.boot == Self.boot ? $0 : nil } }

  /// Notes that the feed is written to the store at `path`, where it ends at `sequence` now.
  func begin(path: String, sequence: UInt64) {
    guard descriptor >= 0, let boot = Self.boot, let file = FileBirth(path: path), let full = realpath(path, nil) else {
      return
    }
    defer { free(full) }
    let path = String(cString: full)
    note.withLock { note in
      note = Note(boot: boot, file: file, sequence: sequence, path: path)
      ftruncate(descriptor, 0)
      write(note)
    }
  }

  /// Notes that our entry at `sequence` is on disk. Nothing happens before ``begin(path:sequence:)``.
  func wrote(_ sequence: UInt64) {
    note.withLock { note in
      guard let last = note?.sequence, sequence > last else { return }
      note?.sequence = sequence
      write(note)
    }
  }

  private func write(_ note: Note?) {
    let bytes = Array((note?.text ?? "").utf8)
    _ = pwrite(descriptor, bytes, bytes.count, 0)
  }

  private static func read(_ descriptor: Int32) -> Note? {
    var bytes = [UInt8](repeating: 0, count: 8192)
    let count = pread(descriptor, &bytes, bytes.count, 0)
    return count > 0 ? Note(text: String(decoding: bytes.prefix(count), as: UTF8.self)) : nil
  }

  private static var boot: String? {
    WholeFile.kernelText("/proc/sys/kernel/random/boot_id")
  }

  /// Deletes the notes about stores that are gone.
  private static func sweep(except node: NodeID) {
    for name in (try? Folder.names(in: folder)) ?? [] {
      guard name.utf8.count == node.hex.utf8.count, name != node.hex else { continue }
      let other = open("\(folder)/\(name)", O_RDONLY | O_NOFOLLOW | O_CLOEXEC)
      guard other >= 0 else { continue }
      // The lock comes last. A node that starts while it is held would conclude that its key is in use.
      if let note = read(other), access(note.path, F_OK) != 0, flock(other, LOCK_EX | LOCK_NB) == 0 {
        unlink("\(folder)/\(name)")
      }
      Glibc.close(other)
    }
  }
}

extension MachineMemory.Note {
  init?(text: String) {
    let parts = text.prefix { $0 != "\n" }.split(separator: " ", maxSplits: 4)
    guard parts.count == 5, let inode = UInt64(parts[1]), let made = Int64(parts[2]), let sequence = UInt64(parts[3])
    else { return nil }
    self.init(
      boot: String(parts[0]), file: FileBirth(inode: inode, nanoseconds: made), sequence: sequence,
      path: String(parts[4]))
  }
}
