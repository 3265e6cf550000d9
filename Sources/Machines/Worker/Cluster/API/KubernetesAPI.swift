import Foundation
import NIOCore
import NIOHTTP1
import NIOPosix

/// Why a request to the cluster has failed.
struct KubernetesError: Error, CustomStringConvertible {
  /// The HTTP status; nil if the cluster did not answer.
  var status: HTTPResponseStatus?
  var description: String
}

/// The cluster's API, spoken over the socket of a ``KubectlProxy``.
struct KubernetesAPI: Sendable {
  /// The kinds of objects that the worker makes in its namespace.
  enum Kind: String, Sendable {
    case pods, secrets
    case volumeClaims = "persistentvolumeclaims"
    case networkPolicies = "networkpolicies"
  }

  /// The text of an error, as the API server writes it.
  private struct Status: Decodable {
    var message: String
  }

  static let requestTimeout = Duration.seconds(60)

  let proxy: KubectlProxy
  let namespace: String

  func path(of kind: Kind, _ name: String? = nil) -> String {
    let group = kind == .networkPolicies ? "/apis/networking.k8s.io/v1" : "/api/v1"
    return "\(group)/namespaces/\(namespace)/\(kind.rawValue)" + (name.map { "/" + $0 } ?? "")
  }

  static func uri(_ path: String, _ query: [(name: String, value: String)]) -> String {
    let unreserved = CharacterSet(charactersIn: "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~")
    let pairs = query.map { "\($0.name)=\($0.value.addingPercentEncoding(withAllowedCharacters: unreserved) ?? "")" }
    return pairs.isEmpty ? path : path + "?" + pairs.joined(separator: "&")
  }

  // MARK: Objects

  func get<Value: Decodable>(_ uri: String) async throws -> Value {
    try JSONDecoder().decode(Value.self, from: Data(try await send(.GET, uri)))
  }

  /// Creates an object.
  ///
  /// - Returns: the object as the cluster has stored it; nil if there already is one with its name.
  @discardableResult
  func create(_ kind: Kind, _ manifest: Manifest, isDryRun: Bool = false) async throws -> [UInt8]? {
    let uri = Self.uri(path(of: kind), isDryRun ? [("dryRun", "All")] : [])
    do {
      return try await send(.POST, uri, body: manifest.bytes)
    } catch let error as KubernetesError where error.status == .conflict {
      return nil
    }
  }

  /// Creates an object, or changes it to match.
  func apply(_ kind: Kind, named name: String, _ manifest: Manifest) async throws {
    let uri = Self.uri(path(of: kind, name), [("fieldManager", "p2pnode"), ("force", "true")])
    try await send(.PATCH, uri, body: manifest.bytes, type: "application/apply-patch+yaml")
  }

  /// Changes some fields of an object.
  func patch(_ kind: Kind, named name: String, _ fields: Manifest) async throws {
    try await send(.PATCH, path(of: kind, name), body: fields.bytes, type: "application/merge-patch+json")
  }

  /// Deletes an object, if it exists.
  ///
  /// - Parameter isForced: whether a pod is removed without waiting for its machine to confirm that it has ended.
  func delete(_ kind: Kind, named name: String, isForced: Bool = false) async throws {
    do {
      try await send(.DELETE, Self.uri(path(of: kind, name), isForced ? [("gracePeriodSeconds", "0")] : []))
    } catch let error as KubernetesError where error.status == .notFound {
      return
    }
  }

  // MARK: HTTP

  @discardableResult
  private func send(
    _ method: HTTPMethod, _ uri: String, body: [UInt8] = [], type: String = "application/json"
  ) async throws -> [UInt8] {
    try await withTimeout(Self.requestTimeout, "the cluster does not answer") {
      var answer: [UInt8] = []
      try await stream(method, uri, body: body, type: type) { answer += $0.readableBytesView }
      return answer
    }
  }

  /// Makes a request, and passes on the answer's body as it arrives.
  func stream(
    _ method: HTTPMethod = .GET, _ uri: String, body: [UInt8] = [], type: String = "application/json",
    to receive: (ByteBuffer) async throws -> Void
  ) async throws {
    let connection = try await connect { channel in
      try channel.pipeline.syncOperations.addHTTPClientHandlers()
      return try NIOAsyncChannel<HTTPClientResponsePart, HTTPClientRequestPart>(wrappingChannelSynchronously: channel)
    }
    let headers: HTTPHeaders = ["Host": "localhost", "Content-Type": type, "Content-Length": "\(body.count)"]
    let head = HTTPRequestHead(version: .http1_1, method: method, uri: uri, headers: headers)

    try await connection.executeThenClose { inbound, outbound in
      try await outbound.write(contentsOf: [.head(head), .body(.byteBuffer(ByteBuffer(bytes: body))), .end(nil)])
      var refusal: HTTPResponseStatus?
      var explanation: [UInt8] = []
      for try await part in inbound {
        switch part {
        case .head(let answer): refusal = answer.status.code >= 300 ? answer.status : nil
        case .body(let bytes) where refusal != nil: explanation += bytes.readableBytesView
        case .body(let bytes): try await receive(bytes)
        case .end:
          if let refusal { throw Self.error(refusal, explanation) }
          return
        }
      }
      try Task.checkCancellation()
      throw KubernetesError(description: "the connection to the cluster has ended")
    }
  }

  /// Connects to the proxy.
  func connect<Result: Sendable>(
    _ initialize: @escaping @Sendable (any Channel) throws -> Result
  ) async throws -> Result {
    do {
      return try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .connect(unixDomainSocketPath: proxy.socket) { channel in
          channel.eventLoop.makeCompletedFuture { try initialize(channel) }
        }
    } catch {
      throw KubernetesError(description: "kubectl does not run: \(proxy.failure ?? "\(error)")")
    }
  }

  private static func error(_ status: HTTPResponseStatus, _ body: [UInt8]) -> KubernetesError {
    if let stated = try? JSONDecoder().decode(Status.self, from: Data(body)) {
      return KubernetesError(status: status, description: String(stated.message.prefix(500)))
    }
    // The proxy answers like this when it cannot reach the API server.
    let text = String(decoding: body.prefix(300), as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    return KubernetesError(description: "the cluster does not answer (\(text.isEmpty ? status.reasonPhrase : text))")
  }
}

/// An object of Kubernetes, or a part of one, in JSON.
struct Manifest: Sendable {
  let bytes: [UInt8]

  /// - Precondition: `fields` has only texts, numbers, Booleans, arrays and dictionaries.
  init(_ fields: [String: Any]) {
    // An applied manifest is read as YAML, whose reader refuses an escaped slash.
    let options: JSONSerialization.WritingOptions = [.sortedKeys, .withoutEscapingSlashes]
    guard let data = try? JSONSerialization.data(withJSONObject: fields, options: options) else {
      preconditionFailure("a manifest is not JSON")
    }
    bytes = Array(data)
  }
}

/// Runs an operation, and cancels it when it takes too long.
///
/// - Parameter complaint: the text of the error in that case.
func withTimeout<Value: Sendable>(
  _ limit: Duration, _ complaint: String, _ operation: @escaping @Sendable () async throws -> Value
) async throws -> Value {
  try await withThrowingTaskGroup(of: Value.self) { group in
    group.addTask(operation: operation)
    group.addTask {
      try await Task.sleep(for: limit)
      throw Timeout(description: complaint)
    }
    defer { group.cancelAll() }
    guard let value = try await group.next() else { throw CancellationError() }
    return value
  }
}

/// An operation has taken too long.
struct Timeout: Error, CustomStringConvertible {
  let description: String
}
