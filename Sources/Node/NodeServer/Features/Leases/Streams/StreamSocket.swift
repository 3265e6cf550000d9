import Glibc
import Logging
import NIOCore
import NIOPosix
import ServiceLifecycle
import Transport
import WorkerProtocol

/// The socket in the data directory where programs of this machine get streams to leases, see ``NodeSocket``.
struct StreamSocket: Service {
  /// How long a program may take to say what it wants.
  static let questionSeconds: Int64 = 10

  /// Where to listen. Any file there is removed first, so the caller must hold the directory's lock.
  let path: String
  let opener: StreamOpener
  let logger: Logger
  /// Gets each ssh connection, the name of its lease, and whether it is known that no person is behind it.
  var noteConnection: @Sendable (any Channel, String, Bool) async -> Void = { _, _, _ in }

  /// Serves until the node stops. Streams that are open then end with the transport.
  func run() async throws {
    unlink(path)
    defer { unlink(path) }
    let listener: any Channel
    do {
      listener = try await listen()
    } catch {
      throw NodeStartError.socket(path: path, why: "\(error)")
    }
    try? await gracefulShutdown()
    try? await listener.close()
  }

  /// Serves until the channel that it returns is closed.
  func listen() async throws -> any Channel {
    let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .localStream()
      .serverChannelInitializer { [logger] channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(ListenerRest(logger: logger))
        }
      }
      .childChannelInitializer { channel in
        Task { await serve(channel) }
        return channel.eventLoop.makeSucceededVoidFuture()
      }
      .bind(unixDomainSocketPath: path).get()
    // Connecting needs the permission to write.
    chmod(path, 0o600)
    return listener
  }

  private func serve(_ program: any Channel) async {
    do {
      let stream: any Channel
      do {
        let question = try await program.line(WorkerStream.self, within: Self.questionSeconds)
        if question.service == .ssh { await noteConnection(program, question.lease.text, question.isBackground) }
        stream = try await opener.open(question.service, of: question.lease.text, on: program.eventLoop)
      } catch {
        logger.debug("could not open a stream for a local program", metadata: ["why": "\(error)"])
        try await program.writeLine(WorkerAnswer(error: "\(error)"))
        return try await program.finish()
      }
      do {
        try await program.writeLine(WorkerAnswer())
        try await StreamJoint.join(program, stream).get()
      } catch {
        stream.close(promise: nil)
        throw error
      }
    } catch {
      program.close(promise: nil)
    }
  }
}
