import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix

/// A local port that leads to a server in a lease, and that serves only this user and no other site's pages.
///
/// Unlike ``ServiceProxy``, it changes and keeps nothing, so uploads of any size and other protocols pass through it.
/// The team's client has the same in `front.py`. Both are tested with `Tests/Fixtures/front-requests.json`.
package struct LocalFront: Sendable {
  /// A client waits this often for the socket, which ssh makes only once it has logged in.
  private static let connectAttempts: Int = 400
  private static let connectPause: TimeAmount = .milliseconds(50)
  private static let buffers: AdaptiveRecvByteBufferAllocator = AdaptiveRecvByteBufferAllocator(
    minimum: RequestGate.sniffedBytes, initial: 16 << 10, maximum: 256 << 10)

  private let listeners: [any Channel]

  /// - Parameters:
  ///   - isPublished: whether it listens on all addresses, as a container's published port has to.
  ///   - socket: the path of the Unix socket that leads to the server.
  ///   - entryPath: the path of the server's first page.
  package init(port: Int, isPublished: Bool = false, to socket: String, entryPath: String = "/") async throws {
    let access = AccessPolicy(isKey: nil, entryPath: entryPath)
    let bootstrap = ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelOption(.recvAllocator, value: Self.buffers)
      .childChannelInitializer { Self.serve($0, from: socket, access) }
    let first = try await bootstrap.bind(
      to: SocketAddress(ipAddress: isPublished ? "0.0.0.0" : "127.0.0.1", port: port)
    )
    .get()
    do {
      // Browsers try this address first for `localhost`, so another user must not be able to take it.
      let address = try SocketAddress(ipAddress: "::1", port: first.localAddress?.port ?? port)
      listeners = [first, try await bootstrap.bind(to: address).get()]
    } catch let error as IOError where error.errnoCode != EADDRINUSE {
      // This computer has no IPv6.
      listeners = [first]
    } catch {
      try await first.close()
      throw error
    }
  }

  package var port: Int { listeners[0].localAddress?.port ?? 0 }

  /// What to tell the user if others can reach it too.
  package var warning: String? { LocalUsers.warning(about: listeners[0]) }

  /// Frees the port. Connections last as long as the socket's do.
  package func close() async {
    for listener in listeners { try? await listener.close() }
  }

  /// Connects at once, because some servers speak first.
  private static func serve(_ client: any Channel, from socket: String, _ access: AccessPolicy) -> EventLoopFuture<Void>
  {
    guard LocalUsers.admits(client) else {
      return client.eventLoop.makeCompletedFuture { try RequestGate(access, refusing: .otherUser).add(to: client) }
    }
    return connect(to: socket, on: client.eventLoop, attemptsLeft: connectAttempts).flatMapThrowing { server in
      try RequestGate(access).add(to: client)
      try client.pipeline.syncOperations.addHandler(Tunnel(to: server, startsReading: true))
      try server.pipeline.syncOperations.addHandler(Tunnel(to: client))
    }
  }

  private static func connect(to socket: String, on loop: any EventLoop, attemptsLeft: Int)
    -> EventLoopFuture<any Channel>
  {
    ClientBootstrap(group: loop)
      .channelOption(.autoRead, value: false)
      .channelOption(.allowRemoteHalfClosure, value: true)
      .channelOption(.recvAllocator, value: buffers)
      .connect(unixDomainSocketPath: socket)
      .flatMapError { error in
        guard attemptsLeft > 1 else { return loop.makeFailedFuture(error) }
        return loop.flatScheduleTask(in: connectPause) { connect(to: socket, on: loop, attemptsLeft: attemptsLeft - 1) }
          .futureResult
      }
  }
}
