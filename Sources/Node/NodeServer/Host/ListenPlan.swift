import Gossip
import NodeFiles

/// Where a node tries to accept peers.
struct ListenPlan: Equatable {
  /// How many ports from the default one are tried, so that several nodes on one machine keep theirs across restarts.
  static let stablePorts = 10

  /// The addresses to try, in order. The node does not start if none is free.
  let candidates: [HostPort]

  /// - Parameters:
  ///   - listen: the `listen` setting.
  ///   - own: the address given with `--at`.
  ///   - bootstrap: the market's other bootstrap addresses.
  ///   - isThisMachine: whether a host is this machine. It may look up a name, so it is asked only when needed.
  init(listen: HostPort?, own: PeerAddress?, bootstrap: [PeerAddress], isThisMachine: (String) -> Bool) {
    let remote = bootstrap.map(HostPort.init).filter { !$0.isLoopback }
    let defaultPort = Int(Invitation.defaultPort)
    if let listen {
      candidates = [listen]
    } else if let own = own.map(HostPort.init) {
      candidates = [own.isLoopback ? own : own.onAllInterfaces]
    } else if remote.isEmpty {
      // In a market on one machine, the first node listens where the others look for peers.
      candidates = bootstrap.prefix(1).map(HostPort.init) + [HostPort(host: "127.0.0.1", port: 0)]
    } else {
      let usual = (defaultPort..<defaultPort + Self.stablePorts).map { HostPort(host: "0.0.0.0", port: $0) }
      let local = remote.first { $0.onAllInterfaces != usual[0] && isThisMachine($0.host) }
      candidates = (local.map { [$0.onAllInterfaces] } ?? []) + usual + [HostPort(host: "0.0.0.0", port: 0)]
    }
  }
}

extension HostPort {
  fileprivate init(_ address: PeerAddress) { self.init(host: address.host, port: Int(address.port)) }

  /// The same port on all interfaces. A cloud machine's public address is on none of them.
  fileprivate var onAllInterfaces: HostPort { HostPort(host: host.contains(":") ? "::" : "0.0.0.0", port: port) }
}
