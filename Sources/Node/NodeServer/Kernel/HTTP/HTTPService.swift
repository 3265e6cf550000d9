import Glibc
import Logging
import NIOCore
import NodeFiles
import ServiceLifecycle
import SystemPackage

/// Serves the API and the dashboard over TCP: from the start if the settings name an address, and otherwise on loopback
/// from the first `POST /v1/dashboard` on.
struct HTTPService: Service {
  /// The ports that are tried on request. The last one stands for any free port.
  private static let ports = Array(8080...8099) + [0]

  let api: APIServer
  let settings: NodeSettings
  let directory: DataDirectory
  let logger: Logger
  /// Called with the listener's URL, without the token, when it accepts connections.
  let isListening: @Sendable (String) -> Void

  func run() async throws {
    guard let address = settings.http else { return await serveOnRequest() }
    do {
      try await serve(atFirstFreeOf: [address])
    } catch {
      await api.dashboard.didStop()
      guard let failure = error as? ListenError else { throw error }
      throw NodeStartError.http(address: address.description, why: failure.reason)
    }
    await api.dashboard.didStop()
  }

  /// A failure is reported to the request and does not stop the node, which may have leases to serve.
  private func serveOnRequest() async {
    for await _ in api.dashboard.starts.cancelOnGracefulShutdown() {
      do {
        try await serve(atFirstFreeOf: Self.ports.map { HostPort(host: "127.0.0.1", port: $0) })
        break
      } catch {
        logger.warning("the dashboard is not served", metadata: ["why": "\(error)"])
        await api.dashboard.didFail(error)
      }
    }
    await api.dashboard.didStop()
  }

  private func serve(atFirstFreeOf addresses: [HostPort]) async throws {
    let access = try HTTPAccess(names: settings.httpNames, directory: directory)
    defer { unlink(directory.accessFile) }
    for address in addresses {
      do {
        return try await serve(at: address, access: access)
      } catch let error as IOError {
        if error.errnoCode == EADDRINUSE, address != addresses.last { continue }
        throw ListenError(address: address, reason: Errno(rawValue: error.errnoCode).description)
      } catch let error as SocketAddressError {
        throw ListenError(address: address, reason: "\(error)")
      }
    }
  }

  /// Returns when the node stops.
  private func serve(at address: HostPort, access: HTTPAccess) async throws {
    let (bound, continuation) = AsyncStream<HostPort>.makeStream()
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask {
        defer { continuation.finish() }
        try await api.application(at: address, access: access, logger: logger) { continuation.yield($0) }.run()
      }
      for await address in bound {
        let file = AccessFile(address: "http://\(address.reachable)", token: access.token)
        try file.write(to: directory.accessFile)
        await api.dashboard.didStart(file)
        isListening(file.address)
      }
      try await group.waitForAll()
    }
  }
}

private struct ListenError: Error, CustomStringConvertible {
  let address: HostPort
  let reason: String

  var description: String { "The node cannot listen on \(address): \(reason)" }
}
