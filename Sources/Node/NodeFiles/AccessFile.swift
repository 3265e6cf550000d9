import Glibc
import NodeCrypto

/// The file in the data directory with the API's address on TCP and the token of this start, on two lines. Only the
/// node's user can read it.
package struct AccessFile: Hashable, Sendable {
  /// The file's name.
  static let name = "api.cookie"
  private static let maximumBytes = 4096

  /// `http://127.0.0.1:8080`.
  var address: String
  /// The token, in hexadecimal.
  var token: String

  /// The link that opens the dashboard.
  package var link: String { "\(address)/?token=\(token)" }

  /// Writes the file, replacing an earlier one.
  func write(to path: String) throws(NodeStartError) { try PrivateFile.write("\(address)\n\(token)\n", to: path) }

  /// Reads the file; nil when it is missing or not valid.
  package init?(path: String) {
    guard let bytes = try? InputFile.read(path, limit: Self.maximumBytes) else { return nil }
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    guard lines.count == 3, lines[0].hasPrefix("http://"), Hex.decode(String(lines[1])) != nil else { return nil }
    self.init(address: String(lines[0]), token: String(lines[1]))
  }

  /// The access to a listener at `address`.
  init(address: String, token: String) {
    self.address = address
    self.token = token
  }
}

/// Files that only their user can read.
package enum PrivateFile {
  /// Writes a file with mode 0600, replacing an earlier one only when all of it is written.
  package static func write(_ text: String, to path: String) throws(NodeStartError) { try write(text.utf8, to: path) }

  /// The same for bytes.
  package static func write(_ bytes: some Collection<UInt8>, to path: String) throws(NodeStartError) {
    let temporary = path + ".new"
    unlink(temporary)
    let file = open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw .privateFile(path: temporary, why: String(cString: strerror(errno))) }
    defer { close(file) }
    var failure = fchmod(file, 0o600) == 0 ? WholeWrite.write(bytes, to: file) : errno
    if failure == nil, fsync(file) != 0 { failure = errno }
    if failure == nil, rename(temporary, path) != 0 { failure = errno }
    guard let failure else {
      // The new name has to outlive a loss of power too.
      let folder = open(path.lastIndex(of: "/").map { String(path[...$0]) } ?? ".", O_RDONLY | O_CLOEXEC)
      fsync(folder)
      close(folder)
      return
    }
    unlink(temporary)
    throw .privateFile(path: path, why: String(cString: strerror(failure)))
  }
}
