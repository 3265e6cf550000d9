import Glibc
import NIOCore
import NIOHTTP1
import NodeAPI

/// A client of the node that runs in one data directory, over HTTP on its Unix socket.
///
/// Requests may be made from any task, several at once.
public struct NodeClient: NodeAPIClient {
  public let dataDirectory: String
  /// How long the node may send nothing while its answer is waited for, in seconds.
  public static let timeoutSeconds: Int64 = 30
  /// The largest answer in bytes: some hundred thousand orders.
  public static let maximumAnswerBytes = 256 << 20

  /// How long to wait before placing an order again whose answer was lost: long enough for a node to be restarted.
  public static let standardRetryPauses: [Duration] = [
    .milliseconds(100), .milliseconds(400), .seconds(1), .seconds(3), .seconds(5),
  ]

  /// The type of a problem that no route has handled.
  private static let httpProblemType: String = "urn:p2pnode:http"

  let retryPauses: [Duration]
  /// The secret of the API token under which it asks; nil asks as the owner.
  public var token: String?
  /// The name of that token, if the client is to keep working when its secret is replaced.
  public var tokenName: String?

  /// A client of the node at `dataDirectory`. Nothing is sent yet, and the node need not run.
  ///
  /// - Parameter retryPauses: how long to wait before each further time that an order is placed whose answer was lost.
  public init(dataDirectory: String, retryPauses: [Duration] = NodeClient.standardRetryPauses) {
    self.dataDirectory = dataDirectory
    self.retryPauses = retryPauses
  }

  /// The bytes of the answer to a request. If the connection is lost, a request with an idempotency key is repeated
  /// for some seconds, in which a node can restart.
  public func send(_ request: APIRequest) async throws(NodeClientError) -> [UInt8] {
    var pauses = request.idempotencyKey == nil ? [] : retryPauses[...]
    var firstLoss: NodeClientError?
    while true {
      do throws(NodeClientError) {
        return try await exchange(request, accepts: "application/json") { answer in
          try await answer.bytes(upTo: Self.maximumAnswerBytes)
        }
      } catch {
        switch error {
        case .connectionLost: firstLoss = firstLoss ?? error
        // After a lost connection the node may be restarting.
        case .noNode where firstLoss != nil: break
        default: throw error
        }
        guard let pause = pauses.popFirst(), (try? await Task.sleep(for: pause)) != nil else {
          throw firstLoss ?? error
        }
      }
    }
  }

  /// Sends a request to the node's socket.
  ///
  /// - Parameter read: reads the answer if it is a success; any other is thrown as an error.
  func exchange<Output: Sendable>(
    _ request: APIRequest, accepts type: String, headers: HTTPHeaders = [:],
    _ read: (inout HTTPAnswer) async throws -> Output
  ) async throws(NodeClientError) -> Output {
    let path: String
    do { path = try NodeSocket.path(inDataDirectory: dataDirectory) } catch { throw .socket(error) }
    do {
      let exchange = HTTPExchange(
        server: try SocketAddress(unixDomainSocketPath: path), silence: .seconds(Self.timeoutSeconds))
      var headers = headers
      if let token { headers.add(name: "Authorization", value: "Bearer \(token)") }
      if let tokenName { headers.add(name: API.tokenNameHeader, value: tokenName) }
      headers.add(name: "Accept", value: "\(type), application/problem+json")
      if request.body != nil { headers.add(name: "Content-Type", value: "application/json") }
      if let key = request.idempotencyKey { headers.add(name: "Idempotency-Key", value: key) }
      if request.prefersProgress { headers.add(name: "Prefer", value: API.progressPreference) }
      let method = HTTPMethod(rawValue: request.method.rawValue)
      return try await exchange.send(method, request.target, headers: headers, body: request.body) { answer in
        guard (200..<300).contains(answer.status) else { throw try await problem(in: &answer, to: request.description) }
        return try await read(&answer)
      }
    } catch { throw await namingVersion(in: failure(error, request: request.description), of: request) }
  }

  /// A node that lacks a route has kept running while its program was replaced.
  private func namingVersion(in error: NodeClientError, of request: APIRequest) async -> NodeClientError {
    guard case .problem(var problem) = error, problem.type == Self.httpProblemType,
      [404, 405].contains(problem.status),
      request.path != API.status.path, let status = try? await call(API.status)
    else { return error }
    problem.detail = "the running node is version \(status.version), which cannot do this; restart it"
    return .problem(problem)
  }

  /// The error in an answer that reports a failure.
  private func problem(in answer: inout HTTPAnswer, to request: String) async throws -> NodeClientError {
    let bytes = try await answer.bytes(upTo: Self.maximumAnswerBytes)
    guard let problem = try? NodeJSON.decode(ProblemDocument.self, from: bytes) else {
      return .unexpectedAnswer(request: request, reason: "HTTP status \(answer.status) without a problem document")
    }
    return .problem(problem)
  }

  private func failure(_ error: any Error, request: String) -> NodeClientError {
    switch error {
    case let error as NodeClientError: error
    case let error as IOError:
      switch error.errnoCode {
      case ENOENT where access(dataDirectory, F_OK) != 0: .noDataDirectory(path: dataDirectory)
      case ENOENT, ECONNREFUSED: .noNode(dataDirectory: dataDirectory)
      case EACCES, EPERM: .notPermitted(path: (try? NodeSocket.path(inDataDirectory: dataDirectory)) ?? dataDirectory)
      default: .connectionLost(request: request, reason: error.description)
      }
    case is CancellationError: .cancelled(request: request)
    case HTTPExchangeError.silent, ChannelError.connectTimeout:
      .timeout(request: request, seconds: Self.timeoutSeconds)
    case HTTPExchangeError.tooLong(let limit): .unexpectedAnswer(request: request, reason: "more than \(limit) bytes")
    case HTTPExchangeError.closed, HTTPParserError.invalidEOFState:
      .connectionLost(request: request, reason: "it closed the connection")
    case let error as HTTPParserError: .unexpectedAnswer(request: request, reason: "invalid HTTP: \(error)")
    default: .connectionLost(request: request, reason: "\(error)")
    }
  }
}
