import Logging
import NIOCore
import NIOPosix
import NodeCrypto
import Wire

/// Encrypted connections to other nodes over TCP, see `FrameFormat` for the bytes.
///
/// It listens, dials, keeps the limits of its configuration and hands over messages, which are opaque bytes to it. Two
/// nodes may be connected more than once, for instance when both dial at the same time; the layer above closes what it
/// does not need, by the same rule on both sides, for instance keeping the one whose initiator has the smaller node id.
///
/// Whatever a peer sends or fails to send ends at most its own connection.
public final class Transport: Sendable {
  /// What a turn of the event loop reads from one connection. All connections of a loop have their turn before the next
  /// read: one that sends small frames as fast as it can keeps the others waiting no longer than this takes to decrypt.
  private static let readAllocator = FixedSizeRecvByteBufferAllocator(capacity: 16 << 10)
  /// How many connections wait in the kernel until they are accepted; it may take fewer.
  private static let backlog: Int32 = 1024

  let services: TransportServices
  private let eventLoopGroup: any EventLoopGroup
  private let logger: Logger

  /// A transport without connections.
  ///
  /// - Parameters:
  ///   - network: the network id, which peers must share.
  ///   - eventLoopGroup: runs the connections. The caller shuts it down, after `shutdown`.
  ///   - logger: for connections that begin, end or fail; lines that peers can provoke are limited in number.
  ///   - delegate: hears everything. It is held for as long as the transport or one of its connections is.
  public init(
    identity: Identity, network: NetworkID, configuration: TransportConfiguration = TransportConfiguration(),
    eventLoopGroup: any EventLoopGroup, logger: Logger, delegate: any TransportDelegate
  ) {
    configuration.validate()
    services = TransportServices(
      identity: identity, network: network, configuration: configuration, log: PeerEventLog(logger),
      delegate: delegate)
    self.eventLoopGroup = eventLoopGroup
    self.logger = logger
  }

  /// The established connections, in the order in which they were admitted. O(n log n).
  public var connections: [Connection] { services.registry.connections }

  /// The established connection with this id; nil when it has ended. O(1).
  public func connection(_ id: ConnectionID) -> Connection? { services.registry.connection(id) }

  /// Has new connections from other nodes closed before their handshakes, or accepted again. The port stays bound.
  public func setRefusesConnections(_ refuses: Bool) { services.registry.setRefusesInbound(refuses) }

  /// Accepts connections on `host`, an address of this machine or a name for one, and `port`; 0 takes a free one.
  ///
  /// - Returns: the address and port in use.
  /// - Throws: `invalidPort`, `addressInUse`, `addressNotAvailable`, `permissionDenied`, `cannotListen`, `shutDown`.
  @discardableResult
  public func listen(host: String, port: Int) async throws(TransportError) -> Endpoint {
    let endpoint = Endpoint(host: host, port: port)
    try Self.check(port, allowed: 0...65_535)
    guard !services.registry.isShutDown else { throw .shutDown }
    let (services, logger) = (services, logger)
    let bootstrap = ServerBootstrap(group: eventLoopGroup)
      .serverChannelOption(.backlog, value: Self.backlog)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.maxMessagesPerRead, value: AcceptTurns.connectionsPerTurn)
      .serverChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandlers([ListenerRest(logger: logger), AcceptTurns()])
        }
      }
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.maxMessagesPerRead, value: 1)
      .childChannelOption(.recvAllocator, value: Self.readAllocator)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try Self.accept(channel, services: services) }
      }
    let listener: any Channel
    do {
      listener = try await bootstrap.bind(host: host, port: port).get()
    } catch {
      throw .listening(on: endpoint, failedWith: error)
    }
    do throws(DisconnectReason) {
      try services.registry.add(listener: listener)
    } catch {
      listener.close(promise: nil)
      throw .shutDown
    }
    return listener.localAddress.flatMap(Endpoint.init) ?? endpoint
  }

  /// Connects to a node and waits for its handshake. The delegate hears of the connection before this returns.
  ///
  /// - Parameters:
  ///   - host: an address or a name, which is looked up.
  ///   - expectedPeer: the only node to accept there; nil accepts any.
  /// - Throws: `invalidPort`, `dialTimeout`, `cannotConnect`, `handshakeFailed`, `tooManyConnections`, `shutDown`.
  @discardableResult
  public func dial(
    host: String, port: Int, expecting expectedPeer: NodeID? = nil
  ) async throws(TransportError) -> Connection {
    try await connect(host: host, port: port, expecting: expectedPeer, goal: HandshakeGoal.peer).result
  }

  /// Connects to a node and waits for its handshake.
  ///
  /// - Parameters:
  ///   - source: the local address of a punched connection.
  ///   - eventLoop: runs the connection; nil for any.
  ///   - goal: what the connection is for, given the promise of the handshake's result.
  func connect<Result: Sendable>(
    host: String, port: Int, expecting expectedPeer: NodeID?, direction: ConnectionDirection = .outbound,
    from source: SocketAddress? = nil, on eventLoop: (any EventLoop)? = nil,
    goal: @escaping @Sendable (EventLoopPromise<Result>) -> HandshakeGoal
  ) async throws(TransportError) -> (result: Result, channel: any Channel) {
    let endpoint = Endpoint(host: host, port: port)
    try Self.check(port, allowed: 1...65_535)
    let id: ConnectionID
    do throws(DisconnectReason) {
      id = try services.registry.admitOutbound()
    } catch {
      if case .tooManyConnections(let limit) = error { throw .tooManyConnections(limit: limit) }
      throw .shutDown
    }
    let registry = services.registry
    // Reading starts with the handshake handler, which is added only to the address that answered first.
    let bootstrap = ClientBootstrap(group: eventLoop ?? eventLoopGroup)
      .connectTimeout(source == nil ? services.configuration.dialTimeout : services.configuration.punchTimeout)
      // A punched connection shares its port with the leg to a relay.
      .channelOption(.socketOption(.so_reuseaddr), value: 1)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelOption(.maxMessagesPerRead, value: 1)
      .channelOption(.recvAllocator, value: Self.readAllocator)
      .channelOption(.autoRead, value: false)
    let connecting =
      if let source, let target = try? SocketAddress(ipAddress: host, port: port) {
        // Without the resolver's thread, whose delay would upset the timing.
        bootstrap.bind(to: source).connect(to: target)
      } else {
        bootstrap.connect(host: host, port: port)
      }
    connecting.whenFailure { _ in registry.release(id) }
    // The other node's handshake deadline is already running. Staying on the event loop meets it even when this task
    // has to wait for a thread.
    let established = connecting.flatMap { [services] channel in
      let completion = channel.eventLoop.makePromise(of: Result.self)
      do {
        try registry.attach(channel, to: id)
        let handler = HandshakeHandler(
          id: id, direction: direction, expectedPeer: expectedPeer, services: services, goal: goal(completion))
        try channel.pipeline.syncOperations.addHandler(handler)
        channel.setOption(.autoRead, value: true).whenFailure { _ in channel.close(promise: nil) }
      } catch {
        completion.fail(DisconnectReason(error))
        channel.close(promise: nil)
      }
      return completion.futureResult.map { (result: $0, channel: channel) }
    }
    do {
      return try await established.get()
    } catch {
      throw .dialing(endpoint, failedWith: error)
    }
  }

  /// Closes everything: listeners and handshakes at once, connections after what is queued was sent, each within
  /// `TransportConfiguration.closeTimeout`. Returns when all are closed. Nothing can be opened afterwards.
  public func shutdown() async {
    let remainder = services.registry.beginShutdown()
    for listener in remainder.listeners { listener.close(promise: nil) }
    for channel in remainder.handshakes {
      channel.pipeline.fireUserInboundEventTriggered(HandshakeHandler.Shutdown())
    }
    for connection in remainder.connections { connection.close(.shutdown) }
    for stream in remainder.streams { stream.close(promise: nil) }
    // A close future does not fail.
    for channel in remainder.listeners + remainder.channels { try? await channel.closeFuture.get() }
  }

  private static func accept(_ channel: any Channel, services: TransportServices) throws {
    guard !services.registry.refusesInbound else { return channel.close(promise: nil) }
    do {
      let id = try services.registry.admitInbound(channel)
      try channel.pipeline.syncOperations.addHandler(HandshakeHandler(id: id, direction: .inbound, services: services))
    } catch {
      let reason = DisconnectReason(error)
      let remote = channel.remoteAddress.flatMap(Endpoint.init)
      services.report(HandshakeFailure(remote: remote, direction: .inbound, reason: reason), at: channel.eventLoop.now)
      throw reason
    }
  }

  private static func check(_ port: Int, allowed: ClosedRange<Int>) throws(TransportError) {
    guard allowed.contains(port) else { throw .invalidPort(port, allowed: allowed) }
  }
}
