import Foundation
import WorkerProtocol

/// Serving the requests that arrive at the worker's socket.
extension WorkerHost: WorkerBackend {
  func nodeConnected() { handle(.nodeConnected) }

  func obey(_ command: WorkerCommand) {
    if case .router(let addresses) = command { firewalls.noteRouter(at: addresses, for: runners) }
    handle(.command(command))
  }

  func serve(_ stream: WorkerStream, on connection: NodeConnection) {
    serveWhenPossible(stream, on: connection)
    connection.finish()
  }

  private func serveWhenPossible(_ stream: WorkerStream, on connection: NodeConnection) {
    // A container that is being started or closed is waited for, but not for as long as the node waits.
    let deadline = ContinuousClock.now + .seconds(15)
    var refusal = "the lease does not run"
    while ContinuousClock.now < deadline, let entry = state.withLock({ $0.core.entry(of: stream.lease) }),
      let runner = state.withLock({ $0.runners[entry.held.id] })
    {
      guard !entry.isOver || [.ssh, .progress, .erase].contains(stream.service) else {
        return connection.put(WorkerAnswer(error: "the lease does not run"))
      }
      if entry.phase == .closed, stream.service == .erase {
        handle(.erasureRequested(entry.held.id))
        connection.put(WorkerAnswer())
        return connection.put(true)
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
    if state.withLock({ $0.core.entry(of: stream.lease) == nil }),
      !LeaseFolder(of: stream.lease, in: settings.storage).exists,
      stream.service == .ssh
    {
      refusal = WorkerAnswer.filesGone
    }
    connection.put(WorkerAnswer(error: refusal))
  }

  private static func waitingText(_ download: ImageDownload?) -> String {
    guard let download else { return "the container is being started" }
    return "the container is being started: \(download.receivedBytes / 1_000_000) MB of its image have arrived"
  }

  // MARK: The owner

  func summary() -> WorkerSummary {
    readOwnerFiles()
    return WorkerSummary(storage: settings.storage, status: state.withLock { $0.core.status })
  }

  func runTrial(answering owner: @escaping @Sendable ([CheckFinding]) -> Void) {
    state.withLock { $0.owners.append(owner) }
    handle(.trialRequested)
  }
}
