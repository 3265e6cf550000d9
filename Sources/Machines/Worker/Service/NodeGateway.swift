import Foundation
import Market
import Synchronization
import WorkerProtocol

/// What serves the requests that arrive at a worker's socket.
protocol WorkerBackend: Sendable {
  /// The node's control connection has begun. On the queue only.
  func nodeConnected()
  /// On the queue only.
  func obey(_ command: WorkerCommand)
  /// Serves a stream, on the thread of its connection.
  func serve(_ stream: WorkerStream, on connection: NodeConnection)
  /// Applies the owner's files, and says what can be sold. On the queue only.
  func summary() -> WorkerSummary
  /// On the queue only.
  func runTrial(answering owner: @escaping @Sendable ([CheckFinding]) -> Void)
}

/// A worker's socket: it admits one node, follows that node's clock, and passes requests on to the backend. Each
/// connection has a thread of its own.
final class NodeGateway: Sendable {
  private struct State {
    /// The control connection.
    var node: NodeConnection?
    var clock = WorkerClock()
  }

  /// The queue on which the backend decides.
  let queue = DispatchQueue(label: "p2pnode.worker")
  private let files: OwnerFiles
  private let log: @Sendable (String) -> Void
  private let state = Mutex(State())

  init(storage: String, log: @escaping @Sendable (String) -> Void) {
    files = OwnerFiles(storage: storage)
    self.log = log
  }

  /// Milliseconds since 1970.
  var nowMs: Timestamp { state.withLock { $0.clock.nowMs } }

  var isConnected: Bool { state.withLock { $0.node != nil } }

  /// Tells the node, if it is connected.
  func send(_ message: WorkerMessage) { state.withLock { $0.node }?.send(message) }

  /// Serves a socket for as long as the process runs.
  func serve(_ socket: SocketFile, with backend: some WorkerBackend) {
    Thread.detachNewThread {
      while let connection = socket.accept() {
        Thread.detachNewThread { self.serve(NodeConnection(connection), with: backend) }
      }
    }
  }

  private func serve(_ connection: NodeConnection, with backend: some WorkerBackend) {
    var buffer: [UInt8] = []
    guard let line = connection.line(isLast: true, from: &buffer) else { return }
    let greeting: WorkerGreeting
    do { greeting = try WorkerJSON.decode(from: line) } catch {
      return connection.put(WorkerAnswer(error: "the first line is not a greeting"))
    }

    switch greeting {
    case .unsupported(let version):
      connection.put(WorkerAnswer(error: "version \(version); this worker speaks \(WorkerGreeting.currentVersion)"))
    case .stream(let stream): backend.serve(stream, on: connection)
    case .control(let nodeIDs): serveNode(nodeIDs, on: connection, with: backend)
    case .owner(let request):
      connection.put(WorkerAnswer())
      queue.async {
        switch request {
        case .status: connection.send(backend.summary())
        case .check: backend.runTrial { connection.send($0) }
        }
      }
    }
  }

  private func serveNode(_ nodeIDs: [String], on connection: NodeConnection, with backend: some WorkerBackend) {
    let isAdmitted = queue.sync {
      do { try admit(connection, nodeIDs: nodeIDs) } catch {
        connection.put(WorkerAnswer(error: "\(error)"))
        return false
      }
      connection.put(WorkerAnswer())
      state.withLock { exchange(&$0.node, with: connection) }?.end()
      backend.nodeConnected()
      return true
    }
    guard isAdmitted else { return }

    var buffer: [UInt8] = []
    while let line = connection.line(isLast: false, from: &buffer) {
      let timed: TimedCommand
      do { timed = try WorkerJSON.decode(from: line) } catch {
        log("the node sent an unreadable command: \(error)")
        break
      }
      queue.async {
        if let nowMs = timed.nowMs { self.state.withLock { $0.clock = WorkerClock(nowMs: nowMs) } }
        backend.obey(timed.command)
      }
    }
    connection.end()
    state.withLock { if $0.node === connection { $0.node = nil } }
  }

  /// Two nodes would sell the same GPUs. A node that is offline may have sold later hours, so the worker remembers the
  /// first node.
  private func admit(_ node: NodeConnection, nodeIDs: [String]) throws {
    guard let id = nodeIDs.first else { throw StorageError("the node has not named itself") }
    let bound = try files.boundNode()
    if let bound, !nodeIDs.contains(bound) {
      throw StorageError(
        "this worker serves node \(bound.prefix(10)); if that node is retired, run sudo p2pnode worker --forget-node")
    }
    if let current = state.withLock({ $0.node }), !current.hasSamePeer(as: node) {
      throw StorageError("another node is connected to this worker")
    }
    guard id != bound else { return }
    // A full disk must not keep the node from hearing about it.
    do { try files.bind(to: id) } catch { log("the node's id cannot be saved: \(error)") }
  }
}
