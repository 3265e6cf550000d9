import Files
import Foundation
import SystemPackage

/// Keeps a second worker away from a storage folder for as long as this one lives. The file names the holder's socket.
final class StorageLock: Sendable {
  /// Who uses a storage folder.
  enum Holder: Equatable {
    case neverUsed
    case nobody
    /// A worker that has started on a full disk could not name its socket.
    case worker(socket: String?)
  }

  private let descriptor: FileDescriptor

  private static func path(in storage: String) -> String { storage + "/worker.lock" }

  /// Makes the folder if it is missing, and takes it.
  init(_ storage: String, socket: String = "") throws {
    try Folder.create(storage + "/leases")
    let file = try FileDescriptor(opening: Self.path(in: storage), .readWrite, .create)
    guard flock(file.rawValue, LOCK_EX | LOCK_NB) == 0 else {
      file.release()
      throw StorageError("another worker is using \(storage); stop it, or give each worker its own --storage")
    }
    descriptor = file
    // A full disk must not keep the worker from starting.
    try? file.resize(to: 0)
    _ = try? file.writeAll(socket.utf8)
  }

  deinit { descriptor.release() }

  static func holder(of storage: String) throws -> Holder {
    let path = path(in: storage)
    guard let bytes = try WholeFile.readIfPresent(path) else { return .neverUsed }
    let file = try FileDescriptor(opening: path)
    defer { file.release() }
    guard flock(file.rawValue, LOCK_SH | LOCK_NB) != 0 else { return .nobody }
    return .worker(socket: bytes.isEmpty ? nil : String(decoding: bytes, as: UTF8.self))
  }
}
