import NIOCore
import NIOHTTP1
import Serving

/// A whole request as a replica gets it.
struct ForwardedRequest {
  /// The requests of the usual inference servers that change nothing, although they are posted.
  private static let statelessPaths: Set<Substring> = [
    "/v1/chat/completions", "/v1/completions", "/v1/embeddings", "/v1/messages", "/v1/rerank", "/completion",
    "/generate", "/generate_stream", "/tokenize",
  ]
  private static let idempotentMethods: [HTTPMethod] = [.GET, .HEAD, .OPTIONS, .PUT, .DELETE]

  private static let localHost: String = "localhost"
  private static let localOrigin: String = "http://localhost"

  private(set) var head: HTTPRequestHead
  let body: ByteBuffer
  let asksForWebSocket: Bool
  /// Whether it does no harm if it is carried out twice.
  let isRepeatable: Bool
  /// Whether the client has sent the service's key, which was then removed.
  var hasServiceKey = false
  /// The client's `Origin`, if the server gets another.
  private var replacedOrigin: String?

  init(_ received: HTTPRequestHead, body: ByteBuffer) {
    asksForWebSocket = received.headers[canonicalForm: "upgrade"].contains { $0.lowercased() == "websocket" }
    let path = received.uri.prefix { $0 != "?" }
    isRepeatable = Self.idempotentMethods.contains(received.method) || Self.statelessPaths.contains(path)
    self.body = body
    head = received
    head.version = .http1_1
    head.headers.removeHopByHop()
    head.headers.remove(name: "expect")
    head.headers.remove(name: "content-length")
    if body.readableBytes > 0 || [.POST, .PUT, .PATCH].contains(head.method) {
      head.headers.add(name: "content-length", value: "\(body.readableBytes)")
    }
    if !head.headers.contains(name: "host") { head.headers.add(name: "host", value: Self.localHost) }
    if asksForWebSocket {
      head.headers.add(contentsOf: [("connection", "Upgrade"), ("upgrade", "websocket")])
    } else if !isRepeatable {
      head.headers.add(name: "connection", value: "close")
    }
  }

  /// Whether it may use a connection that others use before and after it. The server may have closed that one already.
  var sharesConnection: Bool { isRepeatable && !asksForWebSocket }

  /// Whether the service's key was the client's only one.
  var lacksServerKey: Bool { hasServiceKey && !head.headers.contains(name: "authorization") }

  /// The request for a server that may have a key of its own. Its probe then has that key.
  func authorized(like probe: ReadinessProbe) -> ForwardedRequest {
    guard lacksServerKey, let key = probe.headers.first(where: { $0.name.lowercased() == "authorization" }) else {
      return self
    }
    var request = self
    request.head.headers.add(name: "authorization", value: key.value)
    return request
  }

  /// Whether a server that trusts only its own machine would refuse it.
  var looksForeign: Bool {
    let names = head.headers["host"] + head.headers["origin"]
    return names.contains { $0.wholeMatch(of: /(https?:\/\/)?(localhost|127\.0\.0\.1|\[::1\])(:[0-9]+)?/) == nil }
  }

  /// Gives it the headers of a request from the server's own machine. The service has made its own checks by now.
  mutating func poseAsLocalhost() {
    if let host = head.headers.first(name: "host"), !head.headers.contains(name: "x-forwarded-host") {
      head.headers.add(name: "x-forwarded-host", value: host)
    }
    head.headers.replaceOrAdd(name: "host", value: Self.localHost)
    replacedOrigin = head.headers.first(name: "origin")
    if replacedOrigin != nil { head.headers.replaceOrAdd(name: "origin", value: Self.localOrigin) }
  }

  /// Turns the server's permission for the made-up origin into one for the client's.
  func correct(answerHeaders headers: inout HTTPHeaders) {
    guard let replacedOrigin, headers[AccessPolicy.allowOriginHeader] == [Self.localOrigin] else { return }
    headers.replaceOrAdd(name: AccessPolicy.allowOriginHeader, value: replacedOrigin)
    // Otherwise any site could use a browser's login.
    if hasServiceKey { headers.remove(name: "access-control-allow-credentials") }
  }

  func write(to channel: any Channel) {
    let pipeline = channel.pipeline.syncOperations
    pipeline.write(NIOAny(HTTPClientRequestPart.head(head)), promise: nil)
    if body.readableBytes > 0 { pipeline.write(NIOAny(HTTPClientRequestPart.body(.byteBuffer(body))), promise: nil) }
    pipeline.writeAndFlush(NIOAny(HTTPClientRequestPart.end(nil)), promise: nil)
  }
}

extension HTTPHeaders {
  /// Removes the headers that are about one connection (RFC 9110, section 7.6.1).
  mutating func removeHopByHop() {
    let named = self[canonicalForm: "connection"].map(String.init)
    let usual = [
      "connection", "keep-alive", "proxy-authorization", "proxy-connection", "te", "trailer", "transfer-encoding",
      "upgrade",
    ]
    for name in named + usual { remove(name: name) }
  }
}
