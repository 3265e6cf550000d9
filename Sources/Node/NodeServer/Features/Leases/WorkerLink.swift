import Coordination
import Glibc
import Logging
import NIOCore
import NIOPosix
import Synchronization
import SystemPackage
import WorkerProtocol

/// The node's control connection to its worker. It is opened again whenever it ends.
final class WorkerLink: Sendable {
  private static let pause = Duration.seconds(1)
  private static let answerSeconds: Int64 = 10
  /// A worker reports its meters every second, so one that is silent for this long hangs.
  private static let silence = TimeAmount.seconds(30)

  let path: String
  private let clock: NodeClock
  private let logger: Logger
  private let channel = Mutex<(any Channel)?>(nil)

  init(path: String, clock: NodeClock, logger: Logger) {
    self.clock = clock
    self.path = path
    self.logger = logger
  }

  /// Whether the worker can be reached.
  var isConnected: Bool { channel.withLock { $0 != nil } }

  /// Sends a command; without a connection it is lost, and the core repeats it when there is one.
  func send(_ command: WorkerCommand) {
    let command = TimedCommand(command, nowMs: clock.now)
    channel.withLock { $0 }?.writeAndFlush(Self.line(command), promise: nil)
  }

  /// Keeps the connection until the task is cancelled.
  ///
  /// - Parameters:
  ///   - nodeIDs: this node's id, followed by those of its former keys.
  ///   - report: takes the worker's reports; up to the first about the machine they are marked.
  ///   - lost: called when the connection ends, and after each attempt that fails.
  func run(
    nodeIDs: () async -> [String], report: @escaping @Sendable (WorkerMessage, _ isFirst: Bool) -> Void,
    lost: (MachineHealth.Problem) -> Void
  ) async {
    var wasConnected: Bool?
    while !Task.isCancelled {
      do {
        let connection = try await connect(as: await nodeIDs(), report)
        logger.notice("connected to the worker", metadata: ["socket": "\(path)"])
        wasConnected = true
        channel.withLock { $0 = connection }
        // Only now, since what a report leads to needs the connection. The first one may have arrived with the answer.
        try? await connection.setOption(.autoRead, value: true).get()
        connection.read()
        await withTaskCancellationHandler {
          try? await connection.closeFuture.get()
        } onCancel: {
          connection.close(promise: nil)
        }
        channel.withLock { $0 = nil }
        lost(.unreachable(cause: "the connection was closed"))
      } catch {
        lost(Self.problem(error))
        if wasConnected != false {
          logger.warning("cannot reach the worker; retrying", metadata: ["socket": "\(path)", "why": "\(error)"])
        }
        wasConnected = false
      }
      try? await Task.sleep(for: Self.pause)
    }
  }

  private static func problem(_ error: any Error) -> MachineHealth.Problem {
    switch error {
    case StreamError.refused(let reason): .refused(reason: reason)
    case let failure as IOError: .unreachable(cause: Errno(rawValue: failure.errnoCode).description)
    default: .unreachable(cause: "\(error)")
    }
  }

  private func connect(
    as nodeIDs: [String], _ report: @escaping @Sendable (WorkerMessage, Bool) -> Void
  ) async throws -> any Channel {
    let connection = try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .channelOption(.autoRead, value: false)
      .connect(unixDomainSocketPath: path).get()
    do {
      let answer = try await connection.line(
        WorkerAnswer.self, within: Self.answerSeconds, after: WorkerGreeting.control(nodeIDs: nodeIDs))
      if let reason = answer.error { throw StreamError.refused(reason) }
      try await connection.eventLoop.submit { [logger] in
        try connection.pipeline.syncOperations.addHandlers(
          IdleStateHandler(readTimeout: Self.silence),
          LineReader(logger: logger, take: report))
      }.get()
      return connection
    } catch {
      connection.close(promise: nil)
      throw error
    }
  }

  private static func line(_ command: TimedCommand) -> ByteBuffer {
    guard let line = try? WorkerJSON.line(command) else { preconditionFailure("a command does not encode") }
    return ByteBuffer(bytes: line)
  }
}

/// Reads the worker's reports, a line each.
private final class LineReader: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  /// The longest line in bytes: the meters of a busy week.
  private let maximumBytes = 16 << 20
  private let logger: Logger
  private let take: @Sendable (WorkerMessage, Bool) -> Void
  private var held = ByteBuffer()
  private var isFirst = true

  init(logger: Logger, take: @escaping @Sendable (WorkerMessage, Bool) -> Void) {
    self.logger = logger
    self.take = take
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var bytes = unwrapInboundIn(data)
    held.writeBuffer(&bytes)
    while let line = held.readLine() {
      do {
        let report = try WorkerJSON.decode(WorkerMessage.self, from: line)
        take(report, isFirst)
        if case .machine = report { isFirst = false }
      } catch {
        logger.error("the worker sent an unreadable report", metadata: ["why": "\(error)"])
        return context.close(promise: nil)
      }
    }
    held.discardReadBytes()
    if held.readableBytes > maximumBytes { context.close(promise: nil) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard event is IdleStateHandler.IdleStateEvent else { return context.fireUserInboundEventTriggered(event) }
    logger.warning("the worker stopped reporting; reconnecting")
    context.close(promise: nil)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
