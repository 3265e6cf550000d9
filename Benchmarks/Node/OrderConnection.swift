import Glibc
import NIOCore
import NodeAPI

/// Places orders over one open connection to a node's API, and does nothing between a request and ``readAnswer()``.
///
/// The usual client would connect, decode and disconnect while the nodes need the same processors.
final class OrderConnection {
  private let descriptor: Int32

  init(to node: Subject) throws {
    let address = try SocketAddress(unixDomainSocketPath: NodeSocket.path(inDataDirectory: node.directory))
    let type = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
    descriptor = try NodeBenchmarkError.check("socket", socket(AF_UNIX, type, 0))
    try NodeBenchmarkError.check("connect", address.withSockAddr { connect(descriptor, $0, socklen_t($1)) })
  }

  deinit { close(descriptor) }

  static func request(placing order: OrderRequest, key: String) throws -> [UInt8] {
    let body = try NodeJSON.encode(order)
    let head = [
      "POST /v1/orders HTTP/1.1", "Host: localhost", "Content-Type: application/json", "Idempotency-Key: \(key)",
      "Content-Length: \(body.count)", "",
    ]
    return head.flatMap { "\($0)\r\n".utf8 } + body
  }

  func send(_ request: [UInt8]) throws {
    try NodeBenchmarkError.check("write", write(descriptor, request, request.count))
  }

  /// Throws unless the order was placed.
  func readAnswer() throws {
    var answer = ""
    while !Self.isComplete(answer) {
      var bytes = [UInt8](repeating: 0, count: 8192)
      let count = try NodeBenchmarkError.check("read", read(descriptor, &bytes, bytes.count))
      guard count > 0 else { throw NodeBenchmarkError.wrong(what: "the node has closed its API") }
      answer += String(decoding: bytes.prefix(count), as: UTF8.self)
    }
    guard answer.hasPrefix("HTTP/1.1 201") else { throw NodeBenchmarkError.wrong(what: "a refused order: \(answer)") }
  }

  private static func isComplete(_ answer: String) -> Bool {
    guard let blankLine = answer.firstRange(of: "\r\n\r\n") else { return false }
    let headers = answer[..<blankLine.lowerBound].lowercased().split(separator: "\r\n")
    return headers.contains("content-length: \(answer[blankLine.upperBound...].utf8.count)")
  }
}
