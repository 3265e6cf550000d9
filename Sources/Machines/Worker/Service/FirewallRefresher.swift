import Dispatch

/// Keeps the firewalls of running leases up to date with the router's address and the listed hosts.
struct FirewallRefresher: Sendable {
  private let surroundings: Surroundings
  /// Looking up names can take a while, and must not hold up the core.
  private let queue = DispatchQueue(label: "p2pnode.worker.firewalls")

  init(_ surroundings: Surroundings) { self.surroundings = surroundings }

  func refreshEveryMinute(_ runners: @escaping @Sendable () -> [LeaseRunner]) {
    runners().forEach(refresh)
    queue.asyncAfter(deadline: .now() + 60) { refreshEveryMinute(runners) }
  }

  func noteRouter(at addresses: [String], for runners: [LeaseRunner]) {
    do { try surroundings.router.replace(with: addresses) } catch {
      surroundings.log("the router's address cannot be saved: \(error)")
    }
    runners.forEach(refresh)
  }

  /// The container may have been adopted, or the router's address may have changed during its start.
  func noteStart(of runner: LeaseRunner) {
    if runner.live?.addresses?.router != surroundings.router.current { refresh(runner) }
  }

  private func refresh(_ runner: LeaseRunner) {
    queue.async {
      do { try runner.refreshFirewall() } catch {
        surroundings.log("the firewall of lease \(runner.lease.prefix(8)) cannot be updated: \(error)")
      }
    }
  }
}
