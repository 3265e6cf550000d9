import Foundation

/// The owner's word that the machine is out of service. It is a file, so it holds over restarts and needs no running
/// worker.
public struct DrainNote: Sendable {
  private let path: String

  /// The note in a worker's storage.
  public init(in storage: String) { path = storage + "/drained" }

  /// Why the machine is drained; nil while it is in service.
  var reason: String? { FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) } }

  /// Drains the machine for a reason that renters will read, or with nil puts it back into service.
  public func set(_ reason: String?) throws {
    let isDone =
      reason.map { FileManager.default.createFile(atPath: path, contents: Data($0.utf8)) }
      ?? (unlink(path) == 0 || errno == ENOENT)
    guard isDone else { throw StorageError("\(path) cannot be changed; allowed: as root, with the worker's --storage") }
  }
}
