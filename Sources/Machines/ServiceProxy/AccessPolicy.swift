import NIOCore
import NIOHTTP1

/// Decides which requests reach a replica, and what they carry.
///
/// With a key, any client or web page that has it gets in. Without one the service listens on loopback, where the user's
/// browser would let every web page reach it.
struct AccessPolicy {
  enum Verdict {
    case forward(HTTPRequestHead)
    /// A browser asks, without the key, whether a page may send it. These headers say yes.
    case allowPreflight(HTTPHeaders)
    case refuse(Refusal)
  }

  static let allowOriginHeader = "access-control-allow-origin"
  private static let keyHeaders = ["authorization", "x-api-key"]

  /// Nil if clients need no key.
  let isKey: ServiceProxy.KeyCheck?

  func judge(_ request: HTTPRequestHead) -> Verdict {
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
      let others = request.headers[name].filter { !isKey(String($0.split(separator: " ").last ?? "")) }
      forwarded.headers.remove(name: name)
      forwarded.headers.add(contentsOf: others.map { (name, $0) })
    }
    return forwarded.headers.count < request.headers.count ? .forward(forwarded) : .refuse(.invalidKey)
  }

  /// Whether a web page that has sent this request may read the answer.
  func sharesAnswer(to request: HTTPRequestHead) -> Bool { isKey != nil && request.headers.contains(name: "origin") }

  // MARK: Without a key

  private static func isFromWebPage(_ headers: HTTPHeaders) -> Bool {
    // A page whose own name resolves to this computer counts as the same site, and sends no origin.
    let host = headers.first(name: "host").map(hostName) ?? ""
    if host.contains("."), !isLocal(host), !isAddress(host) { return true }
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

  private static func isLocal(_ host: String) -> Bool {
    host == "localhost" || host.hasSuffix(".localhost") || host == "::1" || (host.hasPrefix("127.") && isAddress(host))
  }

  private static func isAddress(_ host: String) -> Bool { (try? SocketAddress(ipAddress: host, port: 0)) != nil }
}
