import CommandSupport
import Files
import Foundation
import NodeCrypto
import NodeFiles
import NodeServer
import Programs
import SystemPackage
import Workspaces

/// What a node is restored from.
enum BackupSource {
  case archive(path: String)
  case key([UInt8])

  /// - Parameter path: an archive, a key, or a folder of daily backups.
  init(path: String) throws {
    let status: Stat
    do { status = try Stat(path) } catch { throw FileError.unreadable(path: path, errno: error.rawValue) }
    if status.type == .directory {
      self = .archive(path: try Self.latestArchive(in: path))
    } else if status.size == IdentityFile.byteCount {
      self = .key(try WholeFile.read(path, limit: IdentityFile.byteCount))
    } else {
      self = .archive(path: path)
    }
  }

  /// - Returns: the passphrase, if it had to be read.
  @discardableResult
  func unpack(into directory: DataDirectory, passphrase: PassphraseSource) throws -> SecretBytes? {
    switch self {
    case .key(let bytes):
      try WholeFile.replace(directory.identityFile, with: bytes)
      return nil
    case .archive(let path):
      let secret: SecretBytes?
      do { secret = try Self.extract(path, into: directory, passphrase: passphrase) } catch let error as Program.Failure
      {
        throw CommandFailure("\(path) is not a key, and cannot be unpacked as a backup: \(error.firstMessage)")
      }
      guard access(directory.identityFile, F_OK) == 0, access(directory.networkFile, F_OK) == 0 else {
        throw CommandFailure("\(path) lacks a key or a network file, so it is not a whole archive of `p2pnode backup`")
      }
      try directory.invalidateTokens()
      return secret
    }
  }

  private static func extract(_ path: String, into directory: DataDirectory, passphrase: PassphraseSource) throws
    -> SecretBytes?
  {
    let options = [
      "--force-local", "--no-same-owner", "--same-permissions", "--no-overwrite-dir", "-C", directory.path,
    ]
    guard let archive = try SealedArchive.Reader(path) else {
      try Program.run("tar", options + ["-xf", path], within: .seconds(86_400))
      return nil
    }
    // A mistyped passphrase must leave the folder empty for the next attempt.
    let secret: SecretBytes
    do {
      try WholeFile.replace(directory.identityFile, with: archive.key)
      defer { unlink(directory.identityFile) }
      secret = try passphrase.readVerified(opening: directory)
    }
    let identity = try IdentityFile.decode(archive.key, passphrase: secret)
    try Program.run("tar", options + ["--ignore-zeros", "-xf", "-"], piping: .input) {
      try archive.open(with: identity, into: $0)
    }
    return secret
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
