import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix
import Serving
import SystemPackage

/// A service's HTTP address. It probes the replicas, and passes each request to the least busy one.
///
/// Everything behind it runs on one event loop, so that nothing needs a lock.
package struct ServiceProxy: Sendable {
  /// A replica as the proxy needs to know it.
  package struct Route: Sendable {
    package let name: String
    /// The path of the Unix socket that leads to its server.
    package let socket: String
    /// The path of the one that leads to its machine's ssh server.
    package let machineSocket: String
    package let probe: ReadinessProbe
    package let isDraining: Bool

    package init(name: String, socket: String, machineSocket: String, probe: ReadinessProbe, isDraining: Bool) {
      self.name = name
      self.socket = socket
      self.machineSocket = machineSocket
      self.probe = probe
      self.isDraining = isDraining
    }
  }

  package typealias KeyCheck = @Sendable (String) -> Bool

  /// What a client may send between its request for a WebSocket and the answer.
  private static let maximumUnparsedBytes = 1 << 20

  private let listener: any Channel
  private let pool: NIOLoopBound<ReplicaPool>

  /// - Parameter isKey: nil if clients need no key.
  package init(host: String, port: Int, limits: ProxyLimits = ProxyLimits(), isKey: KeyCheck?) async throws {
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let pool = try await loop.submit { NIOLoopBound(ReplicaPool(loop: loop, limits: limits), eventLoop: loop) }.get()
    let bootstrap = ServerBootstrap(group: loop)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .serverChannelOption(.backlog, value: Int32(limits.connections))
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.socketOption(.so_keepalive), value: 1)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture { try Self.configure(channel, pool: pool.value, isKey: isKey) }
      }
    self.pool = pool
    listener = try await bootstrap.bind(to: SocketAddress(ipAddress: host, port: port)).get()
  }

  private static func configure(_ channel: any Channel, pool: ReplicaPool, isKey: KeyCheck?) throws {
    var framing = HTTPResponseEncoder.Configuration()
    // The encoder does not know which answers are to HEAD requests.
    framing.automaticallySetFramingHeaders = false
    let encoder = HTTPResponseEncoder(configuration: framing)
    let decoder = ByteToMessageHandler(
      HTTPRequestDecoder(leftOverBytesStrategy: .forwardBytes), maximumBufferSize: maximumUnparsedBytes)
    let client = ClientConnection(
      channel, pool: pool, access: AccessPolicy(isKey: isKey), codec: HTTPCodec(encoder: encoder, decoder: decoder))
    try channel.pipeline.syncOperations.addHandlers([encoder, decoder, client])
  }

  /// Why it could not listen, in words.
  package static func reason(_ error: any Error) -> String {
    (error as? IOError).map { Errno(rawValue: $0.errnoCode).description } ?? "that is not an IP address"
  }

  package var port: Int { listener.localAddress?.port ?? 0 }

  /// What to tell the owner of a service without a key, if other users can reach it too.
  package var warning: String? { LocalUsers.warning(about: listener) }

  /// Replaces the list of replicas. The requests of one that is no longer listed are repeated or broken off.
  package func route(to routes: [Route], options: ProxyOptions = ProxyOptions(), waking: WakingTerms? = nil)
    async throws
  {
    try await listener.eventLoop.submit {
      pool.value.options = options
      pool.value.waking = waking
      pool.value.update(routes)
    }.get()
  }

  /// A line for each request since the last call, if the options ask for that.
  package func takeRequestLog() async throws -> [String] {
    try await listener.eventLoop.submit { pool.value.takeLog() }.get()
  }

  package func traffic() async throws -> Traffic { try await listener.eventLoop.submit { pool.value.traffic }.get() }

  package func close() async throws {
    try await route(to: [])
    try await listener.close()
  }
}

/// What keeps clients from exhausting the proxy.
package struct ProxyLimits: Sendable {
  package var connections = 2048
  /// A request is kept whole, so that it can be repeated at another replica.
  package var requestBytes = 32 << 20
  package var totalRequestBytes = 256 << 20
  /// How many requests may wait while no replica is ready, and for how long.
  package var waitingRequests = 512
  package var waitingTime = TimeAmount.seconds(30)
  /// For how long they may wait if the service sleeps.
  package var wakingTime: TimeAmount = .minutes(10)
  /// How long a client may take to send its next request, or leave its answer unread.
  package var clientTime = TimeAmount.seconds(120)
  /// How long a server on a live machine may work on requests without answering anything.
  package var busyTime = TimeAmount.minutes(10)
  /// How long a machine may take to show that it is alive.
  package var greetingTime = TimeAmount.seconds(3)
  package var probePause = TimeAmount.seconds(1)

  package init() {}
}
