import CHTTP
import Channels
import Foundation
import NodeCrypto

/// JSON-RPC requests to one server, over a connection that stays open. Each one blocks its thread. Requests are paced, and
/// repeated after a passing fault.
package final class RPCSession {
  private static let timeoutSeconds = 10
  private static let maximumAnswerBytes = 8 << 20
  private static let longestReason = 200
  private static let maximumAttempts = 4
  private static let retryPause = Duration.milliseconds(250)
  /// No attempt begins later than this, so that a server which hangs is asked once.
  private static let retryTime = Duration.seconds(5)
  /// The lowest limit that users of Base's public server report, in requests per second.
  private static let publicLimit = 5

  private let session: OpaquePointer?
  private let opened = ContinuousClock.now
  private var pace: RequestPace

  package init(_ endpoint: RPCEndpoint) {
    pace = RequestPace(limit: endpoint.isLoopback ? nil : Self.publicLimit)
    session = http_open(endpoint.url, Self.timeoutSeconds, Self.maximumAnswerBytes, endpoint.isLoopback)
  }

  deinit {
    if let session { http_close(session) }
  }

  /// The result of a method that must have one.
  func request<Result: Decodable>(_ method: String, _ parameters: RPCValue...) throws(ChainError) -> Result {
    try retrying { () throws(ChainError) in
      guard let result: Result = try ask(method, parameters) else { throw .lagging }
      return result
    }
  }

  /// The result of a method; nil if the server does not know the transaction.
  func find<Result: Decodable>(_ method: String, _ parameters: RPCValue...) throws(ChainError) -> Result? {
    try retrying { () throws(ChainError) in try ask(method, parameters) }
  }

  private var now: Duration { ContinuousClock.now - opened }

  private func retrying<Result>(_ attempt: () throws(ChainError) -> Result) throws(ChainError) -> Result {
    let deadline = now + Self.retryTime
    var attempts = 0
    while true {
      Self.wait(pace.delay(now: now) + Self.retryPause * attempts)
      attempts += 1
      do {
        let result = try attempt()
        pace.noteAnswer(now: now)
        return result
      } catch {
        if error == .rateLimited { pace.noteRefusal(now: now) } else { pace.noteAnswer(now: now) }
        guard error.isTransient, attempts < Self.maximumAttempts, now < deadline else { throw error }
      }
    }
  }

  private static func wait(_ pause: Duration) {
    if pause > .zero { Thread.sleep(forTimeInterval: pause / .seconds(1)) }
  }

  private func ask<Result: Decodable>(_ method: String, _ parameters: [RPCValue]) throws(ChainError) -> Result? {
    let request = RPCValue.object([
      "jsonrpc": .text("2.0"), "id": .text("1"), "method": .text(method), "params": .list(parameters),
    ])
    guard let json = try? JSONEncoder().encode(request) else { preconditionFailure("a request is valid JSON") }
    let (status, body) = try post(json)
    // Some servers send their reason with a status such as 400 or 413.
    if let failure = try? JSONDecoder().decode(Failure.self, from: body).error {
      throw ChainError(
        httpStatus: status, code: failure.code, message: String(failure.message.prefix(Self.longestReason)))
    }
    guard status == 200 else { throw ChainError(httpStatus: status) }
    guard let success = try? JSONDecoder().decode(Success<Result>.self, from: body) else {
      throw .unreachable("the answer to \(method) is malformed")
    }
    return success.result
  }

  /// Sends a request as it is.
  package func post(_ json: Data) throws(ChainError) -> (status: Int, body: Data) {
    guard let session else { throw .unsuitable("libcurl is not installed; get it with: apt install libcurl4") }
    var status = 0
    var answer: UnsafePointer<CChar>?
    var count = 0
    if let reason = http_request(session, String(decoding: json, as: UTF8.self), &status, &answer, &count) {
      throw .unreachable(String(cString: reason))
    }
    return (status, answer.map { Data(bytes: $0, count: count) } ?? Data())
  }

  private struct Success<Result: Decodable>: Decodable {
    let result: Result?
  }

  private struct Failure: Decodable {
    struct Detail: Decodable {
      let code: Int?
      let message: String
    }

    let error: Detail
  }
}

/// A parameter of a request.
enum RPCValue: Encodable {
  case text(String)
  case flag(Bool)
  case list([RPCValue])
  case object([String: RPCValue])

  static let latest = RPCValue.text("latest")

  static func quantity(_ number: some BinaryInteger) -> RPCValue { .text("0x" + String(number, radix: 16)) }

  static func bytes(_ bytes: [UInt8]) -> RPCValue { .text(Hex.encode(prefixing: bytes)) }

  func encode(to encoder: any Encoder) throws {
    switch self {
    case .text(let text): try text.encode(to: encoder)
    case .flag(let flag): try flag.encode(to: encoder)
    case .list(let elements): try elements.encode(to: encoder)
    case .object(let members): try members.encode(to: encoder)
    }
  }
}

/// A number in an answer.
struct RPCQuantity: Decodable {
  let value: UInt128

  init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    let text = try container.decode(String.self)
    guard text.hasPrefix("0x"), let value = UInt128(text.dropFirst(2), radix: 16) else {
      throw DecodingError.dataCorruptedError(in: container, debugDescription: "not a quantity")
    }
    self.value = value
  }

  /// The number, or `limit` if it is larger. No real chain gets there, but a faulty server must not crash the node.
  func clamped(to limit: Int64 = 1 << 53) -> Int64 { min(Int64(clamping: value), limit) }
}

/// Bytes in an answer.
struct RPCBytes: Decodable {
  let bytes: [UInt8]

  init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    guard let bytes = Hex.decode(prefixed: try container.decode(String.self)) else {
      throw DecodingError.dataCorruptedError(in: container, debugDescription: "not hexadecimal")
    }
    self.bytes = bytes
  }
}
