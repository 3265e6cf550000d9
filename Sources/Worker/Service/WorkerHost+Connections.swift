import Foundation
import WorkerProtocol

/// The node that has the control connection.
struct ConnectedNode: Sendable {
  var connection: NodeConnection
  /// Nil for an older node, which does not name itself.
  var id: String?
  var process: pid_t?
}

/// Serving the worker's socket. Each connection has a thread of its own.
extension WorkerHost {
  func serve(_ connection: NodeConnection) {
    var buffer: [UInt8] = []
    guard let line = connection.line(isLast: true, from: &buffer) else { return }
    let greeting: WorkerGreeting
    do { greeting = try WorkerJSON.decode(from: line) } catch {
      return connection.put(WorkerAnswer(error: "the first line is not a greeting"))
    }
    switch greeting {
    case .unsupported(let version):
      connection.put(WorkerAnswer(error: "version \(version); this worker speaks \(WorkerGreeting.currentVersion)"))
    case .stream(let stream):
      serve(stream, on: connection)
      connection.finish()
    case .control(let nodeIDs): serveNode(nodeIDs, on: connection)
    case .owner(let request): serve(request, on: connection)
    }
  }

  // MARK: The node

  private func serveNode(_ nodeIDs: [String], on connection: NodeConnection) {
    let node = ConnectedNode(connection: connection, id: nodeIDs.first, process: connection.peerProcess)
    let isAdmitted = queue.sync {
      do throws(StorageError) { try admit(node, nodeIDs: nodeIDs) } catch {
        connection.put(WorkerAnswer(error: error.description))
        return false
      }
      connection.put(WorkerAnswer())
      state.withLock { exchange(&$0.node, with: node) }?.connection.end()
      handle(.nodeConnected(readsStatus: node.id != nil))
      return true
    }
    guard isAdmitted else { return }
    var buffer: [UInt8] = []
    while let line = connection.line(isLast: false, from: &buffer) {
      let timed: TimedCommand
      do { timed = try WorkerJSON.decode(from: line) } catch {
        log("the node has sent an unreadable command: \(error)")
        break
      }
      queue.async {
        if let nowMs = timed.nowMs { self.state.withLock { $0.clock = WorkerClock(nowMs: nowMs) } }
        self.handle(.command(timed.command))
      }
    }
    connection.end()
    state.withLock { if $0.node?.connection === connection { $0.node = nil } }
  }

  /// Two nodes would sell the same GPUs. A node that is offline may have sold later hours, so the worker remembers the
  /// first node that names itself.
  private func admit(_ node: ConnectedNode, nodeIDs: [String]) throws(StorageError) {
    let files = OwnerFiles(storage: settings.storage)
    let bound = try files.boundNode()
    let isBoundNode = bound.map(nodeIDs.contains) ?? false
    if let bound, node.id != nil, !isBoundNode {
      throw StorageError(
        "this worker serves node \(bound.prefix(10)); if that node is retired, run sudo p2pnode worker --forget-node")
    }
    if let current = state.withLock({ $0.node }), current.process != node.process {
      let replacesUnnamedNode = isBoundNode && current.id == nil
      guard replacesUnnamedNode else { throw StorageError("another node is connected to this worker") }
    }
    guard let id = node.id, id != bound else { return }
    // A full disk must not keep the node from hearing about it.
    do { try files.bind(to: id) } catch { log("the node's id cannot be saved: \(error)") }
  }

  private func serve(_ stream: WorkerStream, on connection: NodeConnection) {
    // A container that is being started or closed is waited for, but not for as long as the node waits.
    let deadline = ContinuousClock.now + .seconds(15)
    var refusal = "the lease does not run"
    while ContinuousClock.now < deadline, let entry = state.withLock({ $0.core.entry(of: stream.lease) }),
      let runner = state.withLock({ $0.runners[entry.held.id] })
    {
      guard !entry.isOver || [.ssh, .progress].contains(stream.service) else {
        return connection.put(WorkerAnswer(error: "the lease does not run"))
      }
      var live = runner.live
      if entry.phase == .closed, stream.service == .ssh {
        do { live = try runner.openForFetching(entry.held) } catch {
          return connection.put(WorkerAnswer(error: "/workspace cannot be opened: \(error)"))
        }
      }
      let services = LeaseServices(runner: runner, held: entry.held, connection: connection)
      if services.serve(stream.service, live: live) { return }
      if entry.isStarting { refusal = Self.waitingText(runner.progress.download) }
      poll(nil, 0, 20)
    }
    connection.put(WorkerAnswer(error: refusal))
  }

  private static func waitingText(_ download: ImageDownload?) -> String {
    guard let download else { return "the container is being started" }
    return "the container is being started: \(download.receivedBytes / 1_000_000) MB of its image have arrived"
  }

  // MARK: The owner

  private func serve(_ request: OwnerRequest, on connection: NodeConnection) {
    connection.put(WorkerAnswer())
    queue.async {
      switch request {
      case .status:
        self.readOwnerFiles()
        let status = self.state.withLock { $0.core.status }
        connection.send(WorkerSummary(storage: self.settings.storage, status: status))
      case .check:
        self.state.withLock { $0.owners.append { connection.send($0) } }
        self.handle(.trialRequested)
      }
    }
  }
}
