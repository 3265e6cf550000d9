import CommandSupport
import Files
import Foundation
import NodeCrypto
import NodeFiles
import Programs
import Workspaces

/// What a node is restored from.
enum BackupSource {
  case archive(path: String)
  case key([UInt8])

  /// - Parameter path: an archive, a key, or a folder of daily backups.
  init(path: String) throws {
    var status = stat()
    guard stat(path, &status) == 0 else { throw FileError.unreadable(path: path, errno: errno) }
    if status.st_mode & S_IFMT == S_IFDIR {
      self = .archive(path: try Self.latestArchive(in: path))
    } else if status.st_size == IdentityFile.byteCount {
      self = .key(try WholeFile.read(path, limit: IdentityFile.byteCount))
    } else {
      self = .archive(path: path)
    }
  }

  func unpack(into directory: DataDirectory) throws {
    switch self {
    case .key(let bytes): try WholeFile.replace(directory.identityFile, with: bytes)
    case .archive(let path):
      let options = ["--force-local", "--no-same-owner", "--same-permissions", "--no-overwrite-dir"]
      do { try Program.run("tar", options + ["-xf", path, "-C", directory.path], within: .seconds(86_400)) } catch {
        throw CommandFailure("\(path) is not a key, and cannot be unpacked as a backup: \(error.firstMessage)")
      }
      guard access(directory.identityFile, F_OK) == 0, access(directory.networkFile, F_OK) == 0 else {
        throw CommandFailure("\(path) lacks a key or a network file, so it is not a whole archive of `p2pnode backup`")
      }
    }
  }

  private static func latestArchive(in folder: String) throws -> String {
    let archives = try BackupFolder(path: folder).archives()
    guard let latest = archives.last else {
      throw CommandFailure(
        "\(folder) has no daily backups; name an archive or a key. To make an archive of a node's directory, "
          + "use `p2pnode backup FILE --data DIR`")
    }
    guard archives.allSatisfy({ $0.node == latest.node }) else {
      throw CommandFailure("\(folder) has backups of several keys; name the archive that you want")
    }
    return latest.path
  }
}
