import NodeAPI

/// A route with its arguments, ready to be sent.
public struct APIRequest: Hashable, Sendable, CustomStringConvertible {
  /// A value in a path or a query.
  public typealias Parameter = any CustomStringConvertible & Sendable
  /// Query parameters. Those that are nil are left out.
  public typealias Query = [String: Parameter?]

  /// The route's method.
  public let method: API.Method
  /// The route's path, as it is declared.
  public let path: String
  /// The value of the path's parameter.
  public let id: String?
  /// The query parameters.
  public let query: [String: String]
  /// The JSON to send.
  public var body: [UInt8]?
  /// With a key, the node carries out the request only once, so the client may repeat it.
  public var idempotencyKey: String?
  /// Whether a long search should answer early, with its progress.
  public var prefersProgress: Bool = false

  /// A request without a document. Pass `id` exactly when the route's path has a parameter.
  public init<Body, Answer>(_ route: APIRoute<Body, Answer>, _ id: Parameter? = nil, query: Query = [:]) {
    precondition(route.path.contains(":") == (id != nil), "wrong number of arguments for \(route.path)")
    method = route.method
    path = route.path
    self.id = id?.description
    self.query = query.compactMapValues { $0?.description }
    if method == .post { body = Array("{}".utf8) }
  }

  /// A request that sends a document.
  public init<Body: Encodable, Answer>(_ route: APIRoute<Body, Answer>, _ id: Parameter? = nil, body: Body) {
    self.init(route, id)
    do {
      self.body = Array(try NodeJSON.encode(body))
    } catch {
      preconditionFailure("a request does not encode: \(error)")
    }
  }

  /// The method and the target, such as `GET /v1/orders?scope=all`.
  public var description: String { "\(method.rawValue) \(target)" }

  var target: String {
    let segments = path.split(separator: "/").map { $0.hasPrefix(":") ? Self.percentEncoded(id ?? "") : String($0) }
    let fullPath = "/v1/" + segments.joined(separator: "/")
    let parameters = query.map { "\($0.key)=\(Self.percentEncoded($0.value))" }.sorted()
    return parameters.isEmpty ? fullPath : fullPath + "?" + parameters.joined(separator: "&")
  }

  /// `text` with every byte but letters, digits, `,`, `-`, `.` and `_` as a percent escape (RFC 3986, section 2.1).
  private static func percentEncoded(_ text: String) -> String {
    text.utf8.reduce(into: "") { out, byte in
      switch byte {
      case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2C, 0x2D, 0x2E, 0x5F: out.append(Character(Unicode.Scalar(byte)))
      default: out += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
      }
    }
  }
}
