import Foundation
import NIOCore
import NIOPosix
import WorkerProtocol

/// Serving the streams of leases. A stream has neither a process nor a thread, since each renter's node keeps one open for
/// the log.
extension ClusterWorker {
  /// How long a stream waits for a container that is being started. The node waits a little longer.
  private static let streamTimeout = Duration.seconds(15)

  func serve(_ stream: WorkerStream, on connection: NodeConnection) {
    let descriptor = fcntl(connection.descriptor, F_DUPFD_CLOEXEC, 0)
    guard descriptor >= 0 else { return connection.put(WorkerAnswer(error: "the worker has too many open files")) }
    Task {
      // The node opens a stream again that has ended, whatever the reason.
      try? await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .channelOption(.allowRemoteHalfClosure, value: true)
        .withConnectedSocket(descriptor) { channel in
          channel.eventLoop.makeCompletedFuture {
            try NIOAsyncChannel<ByteBuffer, ByteBuffer>(
              wrappingChannelSynchronously: channel, configuration: .init(isOutboundHalfClosureEnabled: true))
          }
        }
        .executeThenClose { inbound, outbound in
          try await serve(stream, over: NodeStream(inbound: inbound, outbound: outbound))
        }
    }
  }

  /// - Returns: false while the lease is not closed yet.
  func erase(_ lease: WorkerLeaseID) -> Bool {
    guard let (name, entry) = state.withLock({ $0.core.entry(of: lease) }), entry.phase == .closed else { return false }
    handle(.lease(name, .erasureRequested(entry.held.id)))
    return true
  }

  private func serve(_ stream: WorkerStream, over node: NodeStream) async throws {
    let deadline = ContinuousClock.now + Self.streamTimeout
    var refusal = "the lease does not run"
    while ContinuousClock.now < deadline, let (name, entry) = state.withLock({ $0.core.entry(of: stream.lease) }) {
      guard !entry.isOver || [.ssh, .progress, .erase].contains(stream.service) else { break }
      guard !isLost(name) || stream.service == .progress else {
        refusal = "its machine does not answer"
        break
      }
      if entry.phase == .closed, stream.service == .ssh { openForFetching(stream.lease) }
      let services = PodServices(worker: self, machine: name, held: entry.held, node: node)
      if try await services.serve(stream.service) { return }
      if entry.isStarting || entry.phase == .closed { refusal = "the container is being started" }
      try await Task.sleep(for: .milliseconds(100))
    }
    try await node.put(WorkerAnswer(error: refusal))
    await node.finish()
  }
}

/// A connection from the node after its greeting.
struct NodeStream: Sendable {
  let inbound: NIOAsyncChannelInboundStream<ByteBuffer>
  let outbound: NIOAsyncChannelOutboundWriter<ByteBuffer>

  func put(_ document: some Encodable) async throws {
    try await outbound.write(ByteBuffer(bytes: try WorkerJSON.line(document)))
  }

  /// Ends what this side says, and waits until the node has closed: it may lose what it has not read by then.
  func finish() async {
    outbound.finish()
    try? await withTimeout(.seconds(600), "") { for try await _ in inbound {} }
  }
}
