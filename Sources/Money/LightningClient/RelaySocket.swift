import NIOCore
import NIOHTTP1
import NIOPosix
import NIOWebSocket
import WalletConnect

/// A WebSocket to a Nostr relay.
struct RelaySocket: Sendable {
  private typealias Channel = NIOAsyncChannel<WebSocketFrame, WebSocketFrame>

  private static let handshakeTimeout = TimeAmount.seconds(10)
  private static let maximumFragments = 1024

  private let outbound: NIOAsyncChannelOutboundWriter<WebSocketFrame>

  func send(_ text: String) async throws { try await send(.text, ByteBuffer(string: text)) }

  private func send(_ opcode: WebSocketOpcode, _ data: ByteBuffer) async throws {
    try await outbound.write(WebSocketFrame(fin: true, opcode: opcode, maskKey: .random(), data: data))
  }

  /// Connects, and passes on each message until the relay closes the connection or the task is cancelled.
  static func run(
    _ relay: RelayAddress, opened: @Sendable (RelaySocket) async throws -> Void,
    received: @Sendable ([UInt8]) async throws -> Void
  ) async throws {
    try await connect(to: relay).executeThenClose { inbound, outbound in
      let socket = RelaySocket(outbound: outbound)
      try await opened(socket)
      for try await frame in inbound {
        switch frame.opcode {
        case .text: try await received(Array(frame.unmaskedData.readableBytesView))
        case .ping: try await socket.send(.pong, frame.unmaskedData)
        case .connectionClose: return
        default: break
        }
      }
    }
  }

  private static func connect(to relay: RelayAddress) async throws -> Channel {
    let socket = try await CurlSession.socket(to: relay.origin)
    let bootstrap = ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
    let (channel, upgrade) = try await bootstrap.withConnectedSocket(socket) { channel in
      channel.eventLoop.makeCompletedFuture {
        let upgrade = try channel.pipeline.syncOperations.configureUpgradableHTTPClientPipeline(
          configuration: .init(upgradeConfiguration: upgradeConfiguration(for: relay)))
        return (channel, upgrade)
      }
    }
    let timeout = channel.eventLoop.scheduleTask(in: handshakeTimeout) { channel.close(promise: nil) }
    defer { timeout.cancel() }
    do {
      return try await upgrade.get()
    } catch {
      channel.close(promise: nil)
      throw error as? ConnectionFailure ?? ConnectionFailure(description: "the WebSocket handshake failed")
    }
  }

  private static func upgradeConfiguration(for relay: RelayAddress) -> NIOTypedHTTPClientUpgradeConfiguration<Channel> {
    let upgrader = NIOTypedWebSocketClientUpgrader<Channel>(maxFrameSize: WalletSession.maximumBytes) { channel, _ in
      channel.eventLoop.makeCompletedFuture {
        let aggregator = NIOWebSocketFrameAggregator(
          minNonFinalFragmentSize: 1, maxAccumulatedFrameCount: maximumFragments,
          maxAccumulatedFrameSize: WalletSession.maximumBytes)
        try channel.pipeline.syncOperations.addHandler(aggregator)
        return try Channel(wrappingChannelSynchronously: channel)
      }
    }
    let headers: HTTPHeaders = ["Host": relay.authority, "User-Agent": "p2pnode"]
    let head = HTTPRequestHead(version: .http1_1, method: .GET, uri: relay.target, headers: headers)
    return NIOTypedHTTPClientUpgradeConfiguration(upgradeRequestHead: head, upgraders: [upgrader]) { channel in
      channel.eventLoop.makeFailedFuture(ConnectionFailure(description: "it did not accept a WebSocket"))
    }
  }
}
