import Dispatch

/// Notices leases that have lost the internet, as they do when the machine's firewall is reloaded, and reconnects them.
struct InternetWatch: Sendable {
  private static let pause: DispatchTimeInterval = .seconds(20)

  let shared: WorkerContext
  let runners: @Sendable () -> [LeaseRunner]
  /// Takes a warning for the owner about the leases that stay offline; nil without any.
  let report: @Sendable (String?) -> Void
  private let queue: DispatchQueue = DispatchQueue(label: "p2pnode.worker.internet")

  func start() {
    queue.asyncAfter(deadline: .now() + Self.pause) {
      look()
      start()
    }
  }

  private func look() {
    guard let probe = InternetProbe(shared.settings) else { return }
    let runners = runners()
    for runner in runners { runner.noteOffline(!reconnect(runner, probe)) }
    let offline = runners.filter { $0.progress.isOffline }.map { $0.lease.short() }.sorted()
    let warning =
      "these leases have no internet: \(offline.joined(separator: ", ")). If the machine itself is online, "
      + TrialAdvice.forwarding(shared.settings)
    report(offline.isEmpty ? nil : warning)
  }

  /// - Returns: false if the lease should reach the internet, and still does not.
  private func reconnect(_ runner: LeaseRunner, _ probe: InternetProbe) -> Bool {
    guard let live = runner.live, let container = try? runner.folder.madeWith.load(),
      container.limits?.internet != .closed, !live.network.passes(probe.isAnswered),
      runner.live?.process == live.process
    else { return true }
    // New rules do not help while the machine itself is offline.
    guard probe.isAnswered() else { return false }
    do {
      try runner.engine.restoreNetwork(of: runner.name)
    } catch {
      if !runner.progress.isOffline { shared.log("lease \(runner.lease.short()) is offline: \(error)") }
      return false
    }
    guard live.network.passes(probe.isAnswered) else { return false }
    shared.log("restored the firewall rules of lease \(runner.lease.short()), which had lost the internet")
    return true
  }
}
