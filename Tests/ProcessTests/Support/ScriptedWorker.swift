import NIOCore
import NIOPosix
import NodeAPI
import NodeProcesses
import Synchronization
import WorkerProtocol

/// A worker's socket that reports whatever status a test sets for two GPUs, and runs no leases.
final class ScriptedWorker: Sendable {
  private struct State {
    var status = MachineStatus(.testing)
    var listener: (any Channel)?
    var node: (any Channel)?
    var nodeIDs: [String] = []
  }

  private final class Greeter: ChannelInboundHandler, Sendable {
    typealias InboundIn = ByteBuffer

    private let worker: ScriptedWorker

    init(_ worker: ScriptedWorker) { self.worker = worker }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      // The greeting is one short write. Commands are ignored.
      let greeting = try? NodeJSON.decode(WorkerGreeting.self, from: unwrapInboundIn(data).readableBytesView)
      guard case .control(let nodeIDs) = greeting else { return }
      do {
        try worker.accept(context.channel, nodeIDs: nodeIDs)
      } catch {
        context.close(promise: nil)
      }
    }
  }

  static let gpus = WorkerProcess.standIns(2)

  private let state = Mutex(State())

  init(path: String) async throws {
    let listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelInitializer { $0.pipeline.addHandler(Greeter(self)) }
      .bind(unixDomainSocketPath: path).get()
    state.withLock { $0.listener = listener }
  }

  /// The ids with which the node has greeted last.
  var nodeIDs: [String] { state.withLock { $0.nodeIDs } }

  func report(_ status: MachineStatus) throws {
    try state.withLock { state in
      state.status = status
      state.status.specification =
        status.specification ?? MachineSpecification(perGpu: ResourcesDocument(), maximumDiskBytes: 0)
      try Self.sendReport(state)
    }
  }

  func stop() {
    state.withLock { state in
      state.listener?.close(promise: nil)
      state.node?.close(promise: nil)
    }
  }

  private func accept(_ channel: any Channel, nodeIDs: [String]) throws {
    try state.withLock { state in
      state.node = channel
      state.nodeIDs = nodeIDs
      try Self.send(WorkerAnswer(), on: channel)
      try Self.sendReport(state)
    }
  }

  private static func sendReport(_ state: State) throws {
    try send(WorkerMessage.machine(MachineReport(gpus: gpus, running: [:], status: state.status)), on: state.node)
  }

  private static func send(_ document: some Encodable, on channel: (any Channel)?) throws {
    channel?.writeAndFlush(ByteBuffer(string: try NodeJSON.text(document) + "\n"), promise: nil)
  }
}
