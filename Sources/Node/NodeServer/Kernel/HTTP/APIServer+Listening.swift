import Glibc
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore
import Transport

/// The API's listeners and their limits.
extension APIServer {
  /// The most open connections of each listener; further ones wait.
  static let maximumConnections = 1024
  /// The most bytes of one header and of all headers, and the most headers.
  private static let headerLimits = HTTP1Channel.Configuration.DecoderConfiguration(
    maxHeaderFieldSize: 8 << 10, maxHeaderListSize: 16 << 10, maxHeaderFieldCount: 100)

  /// The API on the Unix socket at `path`.
  ///
  /// - Parameter isListening: called when the socket accepts connections.
  func application(
    socketPath path: String, logger: Logger, isListening: @escaping @Sendable () -> Void
  ) -> Application<RouterResponder<APIRequestContext>> {
    application(access: nil, on: .unixDomainSocket(path: path), logger: logger) { _ in
      // Connecting needs the permission to write.
      chmod(path, 0o600)
      isListening()
    }
  }

  /// The API on TCP.
  ///
  /// - Parameters:
  ///   - address: where to listen; port 0 takes a free one.
  ///   - isListening: called with the address when it accepts connections.
  func application(
    at address: HostPort, access: HTTPAccess, logger: Logger, isListening: @escaping @Sendable (HostPort) -> Void
  ) -> some ApplicationProtocol {
    application(access: access, on: .hostname(address.host, port: address.port), logger: logger) { channel in
      let bound = HostPort(host: address.host, port: channel.localAddress?.port ?? address.port)
      access.listens(at: bound)
      isListening(bound)
    }
  }

  private func application(
    access: HTTPAccess?, on address: BindAddress, logger: Logger,
    isRunning: @escaping @Sendable (any Channel) -> Void
  ) -> Application<RouterResponder<APIRequestContext>> {
    let strangers = access.map { HTTPStrangers(access: $0) }
    return Application(
      router: router(strangers: strangers),
      server: .http1(
        configuration: HTTP1Channel.Configuration(
          additionalChannelHandlers: [ConnectionDeadlines(strangers: strangers)],
          httpDecoderConfiguration: Self.headerLimits)),
      configuration: ApplicationConfiguration(
        address: address, serverName: "p2pnode",
        availableConnectionsDelegate: MaximumAvailableConnections(Self.maximumConnections)),
      onServerRunning: { channel in
        // In front of the server's own handler, which would end the server with the first error.
        try? await channel.eventLoop.submit {
          try channel.pipeline.syncOperations.addHandler(ListenerRest(logger: logger), position: .first)
        }.get()
        isRunning(channel)
      }, logger: logger)
  }
}
