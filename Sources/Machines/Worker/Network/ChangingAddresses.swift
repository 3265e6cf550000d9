import Market

/// The parts of a lease's firewall that can change while it runs.
struct ChangingAddresses: Equatable {
  /// The public addresses of the owner's router, which are closed.
  var router: [String] = []
  /// The addresses of each listed host, which are open.
  var hosts: [String: [String]] = [:]

  /// The same, with the former addresses of each host whose lookup has failed.
  func completed(by former: ChangingAddresses?) -> ChangingAddresses {
    var completed = self
    for (name, addresses) in hosts where addresses.isEmpty { completed.hosts[name] = former?.hosts[name] ?? [] }
    return completed
  }

  /// The commands that bring a firewall up to date. A host's former addresses stay open for the connections to them.
  func commands(forTable family: String) -> String {
    let sets = [("router", router), ("hosts", Set(hosts.values.joined()).sorted())]
    let additions = sets.filter { !$1.isEmpty }.map { name, addresses in
      "add element \(family) p2pnode \(name) { \(addresses.joined(separator: ", ")) }\n"
    }
    return "flush set \(family) p2pnode router\n" + additions.joined()
  }

  /// The container's `/etc/hosts`. It names the listed hosts, since a DNS server could answer with other addresses.
  func hostsFile(hostname: String) -> String {
    let listed = hosts.sorted { $0.key < $1.key }.flatMap { name, addresses in addresses.map { "\($0) \(name)\n" } }
    return "127.0.0.1 localhost \(hostname)\n::1 localhost \(hostname)\n" + listed.joined()
  }
}

extension ChangingAddresses {
  /// Looks up the present addresses for a lease with these limits.
  init(for limits: LeaseLimits, in shared: WorkerContext) {
    router = shared.settings.forbids(.router) ? shared.router.current : []
    hosts = Destination.resolve(limits.destinations)
  }
}
