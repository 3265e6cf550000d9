import Files
import Foundation
import SystemPackage

/// A user's `ssh_config`, to which a line can be added. The file is replaced as a whole or not at all, and keeps its
/// mode, its line ends and its place when it is a link.
struct SSHConfigurationFile {
  let path: String

  /// Puts a line that includes a file at the beginning, where it counts for every host.
  ///
  /// - Parameter names: the ways to name the included file; nothing is changed if one of them is included already.
  /// - Returns: why nothing was added; nil when the file has the line.
  func add(_ line: String, unless names: [String]) -> String? {
    do { _ = try Stat(path, followTargetSymlink: false) } catch {
      guard error == .noSuchFileOrDirectory else { return error.description }
      return replace(path, by: Array("\(line)\n".utf8), like: nil)
    }
    // A link stays, and the file that it leads to is replaced.
    guard let target = LocalFiles.realPath(path), let status = Stat(of: target) else { return reason(errno) }
    if let obstacle = obstacle(status) { return obstacle }
    let bytes: [UInt8]
    do { bytes = try WholeFile.read(target, limit: SSHUserFiles.maximumBytes) } catch { return error.description }
    // UTF-16 and byte-order marks, which ssh does not read either.
    guard !bytes.contains(0), !bytes.starts(with: [0xEF, 0xBB, 0xBF]) else { return "it is not plain text" }
    if Self.includes(names, bytes) { return nil }
    let lineEnd = bytes.firstIndex(of: 0x0A).map { $0 > 0 && bytes[$0 - 1] == 0x0D } == true ? "\r\n" : "\n"
    return replace(target, by: Array("\(line)\(lineEnd)".utf8) + bytes, like: status)
  }

  private func reason(_ number: Int32) -> String { Errno(rawValue: number).description }

  /// Why a file is better left alone.
  private func obstacle(_ status: Stat) -> String? {
    if status.type != .regular { return "it is not a file" }
    if status.userID.rawValue != geteuid() { return "it belongs to another user" }
    if !status.permissions.contains(.ownerWrite) { return "it is read-only" }
    if status.linkCount > 1 { return "it has several hard links" }
    return nil
  }

  /// Whether a file with one of the names is included before the first `Host` or `Match`.
  private static func includes(_ names: [String], _ bytes: [UInt8]) -> Bool {
    for line in bytes.split(separator: 0x0A) {
      let words = String(decoding: line, as: UTF8.self).split { $0.isWhitespace || $0 == "=" || $0 == "\"" }
      switch words.first?.lowercased() {
      case "host", "match": return false
      case "include": if words.dropFirst().contains(where: { names.contains(String($0)) }) { return true }
      default: break
      }
    }
    return false
  }

  /// Writes a file under another name and puts it in the place of the old one.
  ///
  /// - Parameter before: the file that is replaced, as it was when it was read; nil for a new one.
  private func replace(_ target: String, by bytes: [UInt8], like before: Stat?) -> String? {
    let temporary = "\(target).p2pnode"
    unlink(temporary)
    let file = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0o600)
    guard file >= 0 else { return "\(temporary): \(reason(errno))" }
    defer { close(file) }
    var failure = WholeFile.write(bytes, to: file)
    if failure == nil, let before = before?.rawValue {
      // The group may be one that this user cannot give; it decides nothing while the mode is private.
      if fchown(file, before.st_uid, before.st_gid) != 0, before.st_mode & 0o077 != 0 { failure = errno }
      if failure == nil, fchmod(file, before.st_mode & 0o7777) != 0 { failure = errno }
    }
    if failure == nil, fsync(file) != 0 { failure = errno }
    if failure == nil, let before, !isUnchanged(target, since: before) {
      unlink(temporary)
      return "another program has just changed it; try again"
    }
    if failure == nil, rename(temporary, target) != 0 { failure = errno }
    guard let failure else { return nil }
    unlink(temporary)
    return reason(failure)
  }

  private func isUnchanged(_ target: String, since before: Stat) -> Bool {
    guard let status = Stat(of: target) else { return false }
    return (status.inode, status.size, status.modifiedNanoseconds) == (
      before.inode, before.size, before.modifiedNanoseconds
    )
  }
}
