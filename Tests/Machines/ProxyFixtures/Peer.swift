import Foundation
import NIOCore
import NIOPosix
import ServiceProxy
import Serving
import Synchronization
import Testing

/// One end of a connection, on which a test reads and writes text.
final class Peer: Sendable {
  private let channel: any Channel
  private let arrivals: AsyncStream<String>

  /// - Parameter intercept: may answer what has arrived itself, and then returns true.
  init(_ channel: any Channel, intercept: @escaping @Sendable (Peer, String) -> Bool = { _, _ in false }) throws {
    let (arrivals, continuation) = AsyncStream.makeStream(of: String.self)
    self.channel = channel
    self.arrivals = arrivals
    try channel.pipeline.syncOperations.addHandler(Reader(continuation) { intercept(self, $0) })
  }

  static func connect(to proxy: ServiceProxy, sending text: String) async throws -> Peer {
    try await connect(toPort: proxy.port, sending: text)
  }

  static func connect(toPort port: Int, sending text: String) async throws -> Peer {
    let peer = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
      .connect(host: "127.0.0.1", port: port) { channel in
        channel.eventLoop.makeCompletedFuture { try Peer(channel) }
      }
    peer.send(text)
    return peer
  }

  func send(_ text: String) { channel.writeAndFlush(ByteBuffer(string: text), promise: nil) }

  func close(after text: String = "") {
    channel.writeAndFlush(ByteBuffer(string: text)).whenComplete { [channel] _ in channel.close(promise: nil) }
  }

  /// What has arrived since the last call, once it contains `mark`; without one, once the connection has closed.
  @discardableResult
  func read(until mark: String? = nil) async -> String {
    var text = ""
    for await part in arrivals {
      text += part
      if let mark, text.contains(mark) { return text }
    }
    #expect(mark == nil, "the connection closed after: \(text)")
    return text
  }

  private final class Reader: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let continuation: AsyncStream<String>.Continuation
    private let intercept: (String) -> Bool

    init(_ continuation: AsyncStream<String>.Continuation, intercept: @escaping (String) -> Bool) {
      self.continuation = continuation
      self.intercept = intercept
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let text = String(buffer: Self.unwrapInboundIn(data))
      if !intercept(text) { continuation.yield(text) }
    }

    func channelInactive(context: ChannelHandlerContext) { continuation.finish() }
  }
}

/// A proxy with servers that answer its probes, and leave every other request to the test.
final class Stage: Sendable {
  private let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString).path
  private let loading = Mutex<String?>(nil)
  private let servers = Mutex<[any Channel]>([])
  private let requests = AsyncStream.makeStream(of: (replica: String, peer: Peer).self)
  let proxy: ServiceProxy

  private init(limits: ProxyLimits, key: String?) async throws {
    var isKey: ServiceProxy.KeyCheck?
    if let key { isKey = { $0 == key } }
    proxy = try await ServiceProxy(host: "127.0.0.1", port: 0, limits: limits, isKey: isKey)
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
  }

  static func with(
    _ replicas: [String], limits: ProxyLimits = ProxyLimits(), key: String? = nil,
    probePause: TimeAmount = .milliseconds(20), _ body: (Stage) async throws -> Void
  ) async throws {
    var limits = limits
    limits.probePause = probePause
    limits.greetingTime = .minutes(10)
    let stage = try await Stage(limits: limits, key: key)
    for name in replicas { try await stage.startServer(name) }
    try await stage.route(to: replicas)
    try await stage.wait { $0.replicas.allSatisfy(\.passesProbe) }
    try await body(stage)
    try await stage.proxy.close()
    for server in stage.servers.withLock({ $0 }) { try await server.close() }
    try FileManager.default.removeItem(atPath: stage.folder)
  }

  private func startServer(_ name: String) async throws {
    let bootstrap = ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).childChannelInitializer { channel in
      channel.eventLoop.makeCompletedFuture { _ = try Peer(channel) { self.answersProbe($1, from: $0, at: name) } }
    }
    let server = try await bootstrap.bind(unixDomainSocketPath: "\(folder)/\(name)").get()
    servers.withLock { $0.append(server) }
  }

  /// Lets the replicas' machine show that it is alive.
  ///
  /// - Returns: an element for each time that it is asked.
  func startMachine() async throws -> AsyncStream<Void> {
    let (greetings, continuation) = AsyncStream.makeStream(of: Void.self)
    let bootstrap = ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup).childChannelInitializer { channel in
      channel.eventLoop.execute { channel.writeAndFlush(ByteBuffer(string: "SSH-2.0-test\r\n"), promise: nil) }
      continuation.yield()
      return channel.eventLoop.makeSucceededVoidFuture()
    }
    let server = try await bootstrap.bind(unixDomainSocketPath: "\(folder)/machine").get()
    servers.withLock { $0.append(server) }
    return greetings
  }

  private func answersProbe(_ text: String, from peer: Peer, at name: String) -> Bool {
    guard !text.hasPrefix("GET /never ") else { return true }
    guard text.hasPrefix("GET /ready ") else {
      if text.contains(" HTTP/1.1\r\n") { requests.continuation.yield((name, peer)) }
      return false
    }
    let status = loading.withLock { $0 } == name ? "503 Loading" : "200 OK"
    peer.send("HTTP/1.1 \(status)\r\ncontent-length: 0\r\n\r\n")
    return true
  }

  func setLoading(_ name: String?) { loading.withLock { $0 = name } }

  /// Only the probes of the frozen replica time out, so that a busy machine fails no other.
  func route(
    to names: [String], draining: String? = nil, frozen: String? = nil, probeHeaders: [ReadinessProbe.Header] = [],
    options: ProxyOptions = ProxyOptions(), waking: WakingTerms? = nil
  ) async throws {
    let routes = names.map { name in
      var probe = ReadinessProbe()
      probe.path = name == frozen ? "/never" : "/ready"
      probe.timeoutMs = name == frozen ? 50 : 600_000
      probe.headers = probeHeaders
      return ServiceProxy.Route(
        name: name, socket: "\(folder)/\(name)", machineSocket: "\(folder)/machine", probe: probe,
        isDraining: name == draining)
    }
    try await proxy.route(to: routes, options: options, waking: waking)
  }

  func wait(until holds: (Traffic) -> Bool) async throws {
    while try await !holds(proxy.traffic()) { try Task.checkCancellation() }
  }

  func request(_ line: String, headers: String = "", body: String = "") async throws -> Peer {
    let head = "\(line) HTTP/1.1\r\nhost: test\r\n\(headers)content-length: \(body.utf8.count)\r\n\r\n"
    return try await Peer.connect(to: proxy, sending: head + body)
  }

  /// The next request that a server gets.
  func next() async throws -> (replica: String, peer: Peer) { try #require(await requests.stream.first { _ in true }) }
}
