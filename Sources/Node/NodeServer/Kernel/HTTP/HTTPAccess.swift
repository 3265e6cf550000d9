import Files
import Foundation
import HTTPTypes
import NodeCrypto
import NodeFiles
import Synchronization
import SystemPackage

/// Who may use the API over TCP: clients with the token, or with the cookie that a browser gets for the token, under
/// one of the listener's host names. The token is new at each start of the node; the cookie outlives a restart.
final class HTTPAccess: Sendable {
  static let sessionFile: String = "session.key"
  static let metricsFile: String = "metrics.token"

  /// Random bytes in the token and in the cookie.
  private static let secretBytes = 32

  /// The secret that a program sends in `Authorization: Bearer`, and that the dashboard's link contains.
  let token = Hex.encode(Sodium.randomBytes(count: secretBytes))
  /// The value of a browser's cookie. It is a separate secret because browsers send cookies to every port of a host.
  private let session: String
  /// The secret that is good for `/metrics` alone.
  private let metricsToken: String
  private let names: [HostPort]
  private let bound = Mutex<Bound?>(nil)

  /// What depends on the listener's port.
  private struct Bound {
    let port: Int
    let hosts: Set<String>
    let origins: Set<String>
  }

  /// - Parameter names: host names besides the usual ones of this machine; port 0 stands for the listener's.
  init(names: [HostPort], directory: DataDirectory) throws {
    self.names = names
    session = try Self.secret(in: directory.resolve(Self.sessionFile), days: 30)
    metricsToken = try Self.secret(in: directory.resolve(Self.metricsFile), days: nil)
  }

  /// The secret in a file. A new one takes its place when it is missing, or older than `days`.
  private static func secret(in path: String, days: Int?) throws -> String {
    if let status = Stat(of: path), (time(nil) - status.st_mtim.tv_sec) / 86_400 < days ?? .max {
      let kept = String(decoding: try WholeFile.read(path, limit: 4096), as: UTF8.self).filter { !$0.isWhitespace }
      if Hex.decode(kept)?.count == secretBytes { return kept }
    }
    let secret = Hex.encode(Sodium.randomBytes(count: secretBytes))
    try WholeFile.replace(path, with: secret)
    return secret
  }

  /// Notes the listener's address. Until then every request is refused.
  func listens(at address: HostPort) {
    let port = address.port
    let known = [address, HostPort(host: "127.0.0.1", port: port), HostPort(host: "localhost", port: port)]
    let all = (known + [HostPort(host: "::1", port: port)]).map(\.description)
    let given = names.map { HostPort(host: $0.host, port: $0.port == 0 ? port : $0.port).description }
    // Browsers leave out port 80 of HTTP, and port 443 of HTTPS, which a proxy in front of the node may offer.
    let short = (all + given).filter { $0.hasSuffix(":80") }.map { String($0.dropLast(3)) }
    let encrypted = given.flatMap { $0.hasSuffix(":443") ? [$0, String($0.dropLast(4))] : [$0] }
    let hosts = Set((all + given + short + encrypted).map { $0.lowercased() })
    let origins =
      (all + given + short).map { "http://\($0.lowercased())" } + encrypted.map { "https://\($0.lowercased())" }
    bound.withLock { $0 = Bound(port: port, hosts: hosts, origins: Set(origins)) }
  }

  /// Whether the value of `Host` is a name of this listener.
  func isKnown(host: String) -> Bool { bound.withLock { $0?.hosts.contains(host.lowercased()) } ?? false }

  /// Whether the value of `Origin` is a page of this listener.
  func isOwn(origin: String) -> Bool { bound.withLock { $0?.origins.contains(origin.lowercased()) } ?? false }

  /// Whether a request's headers contain the token, or the cookie that a browser gets for it.
  func isShown(in headers: HTTPFields, isForMetrics: Bool = false) -> Bool {
    if let credentials = headers[.authorization] {
      let words = credentials.split(separator: " ", maxSplits: 1)
      return words.count == 2 && words[0].lowercased() == "bearer"
        && (isToken(words[1]) || isForMetrics && Sodium.isEqual(Array(words[1].utf8), Array(metricsToken.utf8)))
    }
    let name = cookieName + "="
    return headers[values: .cookie].flatMap { $0.split(separator: ";") }.contains { pair in
      let pair = pair.drop { $0 == " " }
      return pair.hasPrefix(name) && isSession(pair.dropFirst(name.count))
    }
  }

  /// Whether `text` is the token, compared in constant time.
  func isToken(_ text: some StringProtocol) -> Bool { Sodium.isEqual(Array(text.utf8), Array(token.utf8)) }

  /// Whether `text` is the value of the cookie.
  private func isSession(_ text: some StringProtocol) -> Bool { Sodium.isEqual(Array(text.utf8), Array(session.utf8)) }

  /// The name of the cookie. It contains the port, so that two nodes on one machine have different ones.
  var cookieName: String { "p2pnode_session_\(bound.withLock { $0?.port } ?? 0)" }

  /// The value of `Set-Cookie` for a client that has sent the token.
  var cookie: String { "\(cookieName)=\(session); HttpOnly; SameSite=Strict; Path=/" }
}
