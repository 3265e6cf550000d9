import Files
import Foundation

/// Keeps a second worker away from a storage folder for as long as this one lives. The file names the holder's socket.
final class StorageLock: Sendable {
  /// Who uses a storage folder.
  enum Holder: Equatable {
    case neverUsed
    case nobody
    /// A worker that has started on a full disk could not name its socket.
    case worker(socket: String?)
  }

  private let descriptor: Int32

  private static func path(in storage: String) -> String { storage + "/worker.lock" }

  /// Makes the folder if it is missing, and takes it.
  init(_ storage: String, socket: String = "") throws {
    try Folder.create(storage + "/leases")
    let path = Self.path(in: storage)
    let file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw StorageError(errno: errno, path) }
    guard flock(file, LOCK_EX | LOCK_NB) == 0 else {
      close(file)
      throw StorageError("another worker is using \(storage); stop it, or give each worker its own --storage")
    }
    descriptor = file
    // A full disk must not keep the worker from starting.
    _ = ftruncate(file, 0)
    _ = write(file, socket, socket.utf8.count)
  }

  deinit { close(descriptor) }

  static func holder(of storage: String) throws -> Holder {
    let path = path(in: storage)
    guard let bytes = try WholeFile.readIfPresent(path) else { return .neverUsed }
    let file = open(path, O_RDONLY | O_CLOEXEC)
    guard file >= 0 else { throw StorageError(errno: errno, path) }
    defer { close(file) }
    guard flock(file, LOCK_SH | LOCK_NB) != 0 else { return .nobody }
    return .worker(socket: bytes.isEmpty ? nil : String(decoding: bytes, as: UTF8.self))
  }
}
