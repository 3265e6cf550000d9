import Files
import NodeCrypto

/// The file in the data directory with the API's address on TCP and the token of this start, on two lines. Only the
/// node's user can read it.
package struct AccessFile: Hashable, Sendable {
  /// The file's name.
  package static let name = "api.cookie"
  private static let maximumBytes = 4096

  /// `http://127.0.0.1:8080`.
  package var address: String
  /// The token, in hexadecimal.
  package var token: String

  /// The link that opens the dashboard.
  package var link: String { "\(address)/?token=\(token)" }

  /// Writes the file, replacing an earlier one.
  package func write(to path: String) throws(FileError) { try WholeFile.replace(path, with: "\(address)\n\(token)\n") }

  /// Reads the file; nil when it is missing or not valid.
  package init?(path: String) {
    guard let bytes = try? WholeFile.read(path, limit: Self.maximumBytes) else { return nil }
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
    guard lines.count == 3, lines[0].hasPrefix("http://"), Hex.decode(String(lines[1])) != nil else { return nil }
    self.init(address: String(lines[0]), token: String(lines[1]))
  }

  /// The access to a listener at `address`.
  package init(address: String, token: String) {
    self.address = address
    self.token = token
  }
}
