import Foundation
import NIOCore
import NIOHTTP1

/// Decides which requests reach a replica or a tool, and what they carry.
///
/// With a key, any client or web page that has it gets in. Without one the service listens on loopback, where the user's
/// browser would let every web page reach it.
struct AccessPolicy {
  enum Verdict {
    case forward(HTTPRequestHead)
    /// A browser asks, without the key, whether a page may send it. These headers say yes.
    case allowPreflight(HTTPHeaders)
    /// The user has followed a link from another site, and gets ``reloadingPage``.
    case reload
    case refuse(Refusal)
  }

  static let allowOriginHeader = "access-control-allow-origin"
  /// Asks for the same address again, now as the server's own page. ComfyUI refuses all that a browser marks as
  /// coming from another site, and the node's page is one.
  static let reloadingPage: String =
    "<!doctype html><script>location.replace(location.pathname + location.search)</script>"
  /// The names under which Open WebUI and others reach this computer from a container. No site can have them.
  private static let containerHosts: Set<String> = ["host.docker.internal", "host.containers.internal"]
  private static let keyHeaders = ["authorization", "x-api-key"]

  /// Nil if clients need no key.
  let isKey: ServiceProxy.KeyCheck?
  /// The path of the server's first page. Links to any other keep their mark, by which the server can refuse them.
  var entryPath: String = "/"

  func judge(_ request: HTTPRequestHead) -> Verdict {
    let verdict = admit(request)
    guard case .forward = verdict, request.headers["sec-fetch-site"] == ["cross-site"], request.isNavigation,
      request.headers["sec-fetch-dest"] == ["document"], request.uri.prefix(while: { $0 != "?" }) == entryPath
    else { return verdict }
    return .reload
  }

  private func admit(_ request: HTTPRequestHead) -> Verdict {
    guard let isKey else { return Self.isFromWebPage(request.headers) ? .refuse(.foreignSite) : .forward(request) }
    if request.method == .OPTIONS, let method = request.headers.first(name: "access-control-request-method") {
      let headers = request.headers["access-control-request-headers"].joined(separator: ", ")
      return .allowPreflight([
        "access-control-allow-methods": method, "access-control-allow-headers": headers,
        "access-control-max-age": "7200",
      ])
    }

    // A header with anything else is meant for the server.
    var forwarded = request
    for name in Self.keyHeaders {
      let others = request.headers[name].filter { !isKey(Self.key(in: $0)) }
      forwarded.headers.remove(name: name)
      forwarded.headers.add(contentsOf: others.map { (name, $0) })
    }
    guard forwarded.headers.count < request.headers.count else { return .refuse(.invalidKey) }
    let isLoggedIn = request.headers["authorization"].contains { Self.password(in: $0).map(isKey) == true }
    return isLoggedIn && Self.isMadeByOtherSite(request) ? .refuse(.foreignLogin) : .forward(forwarded)
  }

  /// Whether a web page that has sent this request may read the answer.
  func sharesAnswer(to request: HTTPRequestHead) -> Bool { isKey != nil && request.headers.contains(name: "origin") }

  // MARK: With a key

  private static func key(in header: String) -> String {
    password(in: header) ?? String(header.split(separator: " ").last ?? "")
  }

  /// The password of a browser's login, whatever the user's name (RFC 7617).
  private static func password(in header: String) -> String? {
    let words = header.split(separator: " ")
    guard words.count == 2, words[0].lowercased() == "basic", let login = Data(base64Encoded: String(words[1])),
      let colon = login.firstIndex(of: UInt8(ascii: ":"))
    else { return nil }
    return String(decoding: login[(colon + 1)...], as: UTF8.self)
  }

  /// A browser sends its login with every request to the service, also with those that other sites' pages make.
  private static func isMadeByOtherSite(_ request: HTTPRequestHead) -> Bool {
    let headers = request.headers
    // Following a link is the user's own doing.
    if request.isNavigation, !headers.contains(name: "origin") { return false }
    if let site = headers.first(name: "sec-fetch-site") { return site != "same-origin" && site != "none" }
    // Browsers send that header only over TLS or to loopback.
    guard let page = headers.first(name: "origin") ?? headers.first(name: "referer") else { return false }
    let authority = page.split(separator: "/").dropFirst().first?.lowercased()
    return authority != headers.first(name: "host")?.lowercased()
  }

  // MARK: Without a key

  private static func isFromWebPage(_ headers: HTTPHeaders) -> Bool {
    // A page whose own name resolves to this computer counts as the same site, and sends no origin.
    let host = headers.first(name: "host").map(hostName) ?? ""
    if host.contains("."), !isLocal(host), !isAddress(host), !containerHosts.contains(host) { return true }
    guard let origin = headers.first(name: "origin")?.lowercased() else {
      // Images and scripts are fetched without an origin. Following a link is the user's own doing.
      return headers.first(name: "sec-fetch-site") == "cross-site"
        && headers.first(name: "sec-fetch-dest") != "document"
    }
    // Desktop programs and browser extensions have schemes of their own.
    guard let scheme = ["http://", "https://"].first(where: origin.hasPrefix) else { return origin == "null" }
    return !isLocal(hostName(String(origin.dropFirst(scheme.count))))
  }

  private static func hostName(_ authority: String) -> String {
    let name = authority.hasPrefix("[") ? authority.dropFirst().prefix { $0 != "]" } : authority.prefix { $0 != ":" }
    return name.lowercased()
  }

  static func isLocal(_ host: String) -> Bool {
    host == "localhost" || host.hasSuffix(".localhost") || host == "::1" || (host.hasPrefix("127.") && isAddress(host))
  }

  private static func isAddress(_ host: String) -> Bool { (try? SocketAddress(ipAddress: host, port: 0)) != nil }
}

extension HTTPRequestHead {
  /// Whether a browser asks for a page to show.
  var isNavigation: Bool { method == .GET && headers["accept"].contains { $0.contains("text/html") } }
}
