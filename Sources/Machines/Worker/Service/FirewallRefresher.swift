import Dispatch

/// Keeps the firewalls of running leases up to date with the router's address and the listed hosts.
struct FirewallRefresher: Sendable {
  let shared: WorkerContext
  /// Looking up names can take a while, and must not hold up the core.
  private let queue = DispatchQueue(label: "p2pnode.worker.firewalls")

  func refreshEveryMinute(_ runners: @escaping @Sendable () -> [LeaseRunner]) {
    runners().forEach(refresh)
    queue.asyncAfter(deadline: .now() + 60) { refreshEveryMinute(runners) }
  }

  func noteRouter(at addresses: [String], for runners: [LeaseRunner]) {
    do { try shared.router.replace(with: addresses) } catch {
      shared.log("the router's address cannot be saved: \(error)")
    }
    runners.forEach(refresh)
  }

  /// The container may have been adopted, or the router's address may have changed during its start.
  func noteStart(of runner: LeaseRunner) {
    if runner.live?.addresses?.router != shared.router.current { refresh(runner) }
  }

  private func refresh(_ runner: LeaseRunner) {
    queue.async {
      do { try runner.refreshFirewall() } catch {
        shared.log("the firewall of lease \(runner.lease.short()) cannot be updated: \(error)")
      }
    }
  }
}
