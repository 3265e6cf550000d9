import Files
import Foundation
import SystemPackage

/// Scripts and commands that were written on Windows, and that a Linux shell would fail on after the purchase.
enum WindowsScripts {
  private static let maximumBytes: Int = 1 << 20
  private static let lineEnd: [UInt8] = [0x0D, 0x0A]
  private static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

  /// A script's text with Linux's line ends; nil unless it is a script whose first line has those of Windows.
  static func converted(_ path: String) throws(FileError) -> [UInt8]? {
    guard let status = Stat(ofEntry: path), status.type == .regular, status.size <= maximumBytes else { return nil }
    let isShellScript = path.hasSuffix(".sh") || path.hasSuffix(".bash")
    guard isShellScript || status.permissions.contains(.ownerExecute), access(path, R_OK) == 0 else { return nil }
    let text = try WholeFile.read(path, limit: maximumBytes).trimmingPrefix(byteOrderMark)
    let hasWindowsLines = text.prefix { $0 != 0x0A }.last == 0x0D && !text.contains(0)
    guard hasWindowsLines, isShellScript || text.starts(with: "#!".utf8) else { return nil }
    return Array(text.split(separator: lineEnd, omittingEmptySubsequences: false).joined(separator: [0x0A]))
  }

  /// Converts a job's own copy of a file. That may be a hard link, so it is replaced and not changed.
  static func convertCopy(at path: String) throws {
    guard let text = try converted(path) else { return }
    let attributes = try FileManager.default.attributesOfItem(atPath: path)
    try WholeFile.replace(path, with: text)
    try FileManager.default.setAttributes(
      attributes.filter { [.posixPermissions, .modificationDate].contains($0.key) }, ofItemAtPath: path)
  }

  /// A path with backslashes in a command, and the file that it would name with slashes; nil if there is none.
  static func backslashedPath(in command: String, files: [String]) -> (typed: String, meant: String)? {
    for word in command.matches(of: /[\w.-]+(?:\\[\w.-]+)+/).map({ String($0.0) }) {
      let meant = String(word.replacing("\\", with: "/").trimmingPrefix("./"))
      if files.contains(where: { $0 == meant || $0.hasPrefix(meant + "/") }) { return (word, meant) }
    }
    return nil
  }
}
