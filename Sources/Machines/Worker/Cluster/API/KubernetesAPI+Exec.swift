import Foundation
import NIOCore
import NIOHTTP1
import NIOWebSocket

/// Running commands in a lease's container, with the WebSocket protocol of Kubernetes 1.30 and later.
extension KubernetesAPI {
  /// The first byte of each message says which stream it belongs to.
  private enum Stream: UInt8 {
    case input, output, errors, status
    /// The next byte names a stream that has ended.
    case end = 255
  }

  /// How a command has ended.
  private struct ExitStatus: Decodable {
    var status: String
    var reason: String?
    var message: String?
  }

  /// A command has run, and has ended with a status other than 0.
  struct CommandFailure: Error, CustomStringConvertible {
    let description: String
  }

  private typealias WebSocket = NIOAsyncChannel<WebSocketFrame, WebSocketFrame>

  private static let subprotocol = "v5.channel.k8s.io"
  private static let maximumErrorBytes = 1024

  /// Runs a command to its end.
  ///
  /// - Returns: what it has written.
  @discardableResult
  func run(
    _ command: [String], in pod: String, input: [UInt8] = [], maximumBytes: Int = 1 << 20,
    within limit: Duration = .seconds(30)
  ) async throws -> [UInt8] {
    try await withTimeout(limit, "the container does not answer") {
      var output: [UInt8] = []
      let chunks = AsyncStream { continuation in
        if !input.isEmpty { continuation.yield(ByteBuffer(bytes: input)) }
        continuation.finish()
      }
      try await exec(command, in: pod, input: chunks) { bytes in
        output += bytes.readableBytesView
        guard output.count <= maximumBytes else { throw CommandFailure(description: "it has written too much") }
      }
      return output
    }
  }

  /// Runs a command, with its input and output as they come.
  func exec<Input: AsyncSequence<ByteBuffer, Failure> & Sendable, Failure>(
    _ command: [String], in pod: String, input: Input, output: (ByteBuffer) async throws -> Void
  ) async throws {
    try await openWebSocket(for: command, in: pod).executeThenClose { inbound, outbound in
      try await withThrowingTaskGroup(of: Void.self) { group in
        group.addTask {
          // However the input ends, the command has to hear of it.
          do {
            for try await bytes in input { try await outbound.write(Self.frame(.input, bytes)) }
          } catch {}
          try? await outbound.write(Self.frame(.end, ByteBuffer(integer: Stream.input.rawValue)))
        }
        defer { group.cancelAll() }
        try await Self.receive(inbound, answeringOn: outbound, output: output)
      }
    }
  }

  private static func receive(
    _ frames: NIOAsyncChannelInboundStream<WebSocketFrame>,
    answeringOn outbound: NIOAsyncChannelOutboundWriter<WebSocketFrame>, output: (ByteBuffer) async throws -> Void
  ) async throws {
    var errors: [UInt8] = []
    for try await frame in frames {
      var bytes = frame.unmaskedData
      if frame.opcode == .ping {
        try await outbound.write(WebSocketFrame(fin: true, opcode: .pong, maskKey: .random(), data: bytes))
      }
      if frame.opcode == .connectionClose { break }
      guard frame.opcode == .binary, let stream = bytes.readInteger(as: UInt8.self), bytes.readableBytes > 0 else {
        continue
      }
      switch Stream(rawValue: stream) {
      case .output: try await output(bytes)
      case .errors: errors = (errors + bytes.readableBytesView).suffix(maximumErrorBytes)
      case .status: return try check(Data(bytes.readableBytesView), errors: errors)
      case .input, .end, nil: break
      }
    }
    try Task.checkCancellation()
    throw KubernetesError(description: "the connection to the container has ended")
  }

  private static func check(_ status: Data, errors: [UInt8]) throws {
    let exit = try JSONDecoder().decode(ExitStatus.self, from: status)
    guard exit.status != "Success" else { return }
    let message = String((exit.message ?? "it has failed").prefix(300))
    guard exit.reason == "NonZeroExitCode" else { throw KubernetesError(description: message) }
    let lastLine = String(decoding: errors, as: UTF8.self).split(whereSeparator: \.isNewline).last
    throw CommandFailure(description: lastLine.map(String.init) ?? message)
  }

  private static func frame(_ stream: Stream, _ bytes: ByteBuffer) -> WebSocketFrame {
    var data = ByteBuffer(integer: stream.rawValue)
    data.writeImmutableBuffer(bytes)
    return WebSocketFrame(fin: true, opcode: .binary, maskKey: .random(), data: data)
  }

  private func openWebSocket(for command: [String], in pod: String) async throws -> WebSocket {
    let streams = ["stdin", "stdout", "stderr"].map { (name: $0, value: "true") }
    let query = [("container", PodPlan.container)] + streams + command.map { ("command", $0) }
    let head = HTTPRequestHead(
      version: .http1_1, method: .GET, uri: Self.uri(path(of: .pods, pod) + "/exec", query),
      headers: ["Host": "localhost", "Sec-WebSocket-Protocol": Self.subprotocol])

    let upgrade = try await connect { channel in
      let upgrader = NIOTypedWebSocketClientUpgrader<WebSocket?>(maxFrameSize: 1 << 24) { channel, _ in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(
            NIOWebSocketFrameAggregator(
              minNonFinalFragmentSize: 0, maxAccumulatedFrameCount: .max, maxAccumulatedFrameSize: 1 << 24))
          return try WebSocket(wrappingChannelSynchronously: channel)
        }
      }
      let negotiation = NIOTypedHTTPClientUpgradeConfiguration(upgradeRequestHead: head, upgraders: [upgrader]) {
        $0.close().map { nil }
      }
      var configuration = NIOUpgradableHTTPClientPipelineConfiguration(upgradeConfiguration: negotiation)
      // The first message can arrive together with the answer.
      configuration.leftOverBytesStrategy = .forwardBytes
      let result = try channel.pipeline.syncOperations.configureUpgradableHTTPClientPipeline(
        configuration: configuration)
      return (channel: channel, result: result)
    }

    let socket = try await withTaskCancellationHandler {
      try await upgrade.result.get()
    } onCancel: {
      upgrade.channel.close(promise: nil)
    }
    guard let socket else { throw KubernetesError(description: "the cluster refuses to run a command in the pod") }
    return socket
  }
}
