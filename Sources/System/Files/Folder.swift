import Foundation
import SystemPackage

/// Lists, creates and syncs folders.
package enum Folder {
  /// The names in a folder, sorted; empty when it does not exist.
  package static func names(in path: String) throws(FileError) -> [String] {
    guard access(path, F_OK) == 0 || errno != ENOENT else { return [] }
    do {
      return try FileManager.default.contentsOfDirectory(atPath: path).sorted()
    } catch {
      throw .unreadable(path: path, errno: number(of: error))
    }
  }

  /// Creates a private folder and its missing parents, unless it exists.
  package static func create(_ path: String) throws(FileError) {
    do {
      try FileManager.default.createDirectory(
        atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
    } catch {
      throw .unwritable(path: path, errno: number(of: error))
    }
  }

  /// Makes a file's new name, or its removal, outlive a loss of power.
  package static func sync(containing path: String) {
    let path = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
    guard let folder = try? FileDescriptor(opening: path) else { return }
    fsync(folder.rawValue)
    folder.release()
  }

  /// The `errno` behind an error of Foundation, whose own text names neither the path nor the cause.
  private static func number(of error: any Error) -> Int32 {
    ((error as? CocoaError)?.underlying as? POSIXError)?.code.rawValue ?? EIO
  }
}
