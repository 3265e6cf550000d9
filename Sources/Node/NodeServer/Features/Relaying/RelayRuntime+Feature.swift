import Gossip
import NodeAPI
import NodeCrypto
import NodeMetrics
import Relaying

/// What `status` and the metrics show.
extension RelayRuntime {
  var reachability: ReachabilityDocument {
    let (reachability, relays) = core.withLock { ($0.reachability, $0.relays) }
    switch reachability {
    case .unknown: return ReachabilityDocument(state: .unknown)
    case .reachable(let address): return ReachabilityDocument(state: .reachable, address: address?.description)
    case .unreachable:
      let documents = relays.map { ReachabilityDocument.Relay(node: $0.node.hex, address: $0.address.description) }
      return ReachabilityDocument(state: .unreachable, relays: documents, advice: advice)
    }
  }

  var relaying: RelayingDocument {
    core.withLock { core in
      RelayingDocument(
        enabled: core.limits.isEnabled, circuits: core.circuitCount, maximumCircuits: core.limits.circuits,
        monthBytes: core.usage.bytes, maximumMonthBytes: core.limits.bytesPerMonth,
        carriesStreams: core.carriesStreams)
    }
  }

  var samples: [MetricSample] {
    let reachability = reachability
    let relaying = relaying
    let states = ReachabilityDocument.State.allCases.map { state in
      MetricSample("p2pnode_reachability", [state.rawValue], isTrue: state == reachability.state)
    }
    return states + [
      MetricSample("p2pnode_relays", reachability.relays.count),
      MetricSample("p2pnode_relay_circuits", relaying.circuits),
      MetricSample("p2pnode_relay_month_bytes", relaying.monthBytes),
      MetricSample("p2pnode_relay_month_limit_bytes", relaying.maximumMonthBytes),
    ]
  }

  private var advice: String {
    if listening.isLoopback {
      return "to accept direct connections, run with --listen 0.0.0.0:47100 and forward that TCP port on your router"
    }
    let opening =
      "to accept direct connections, forward TCP port \(listening.port) to this machine and allow it in firewalls"
    return advertisedHost.map { "\(opening); also check that \($0) is this node's public address" } ?? opening
  }
}
