import Gossip
import NodeAPI
import NodeCrypto
import NodeMetrics
import Relaying

extension RelayRuntime: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [RelaySettings.self]

  /// What a relay does with a request for a circuit or a ping.
  static let relayResults = [
    "joined", "introduced", "pinged", "disabled", "target_not_connected", "no_trade", "trade_not_live",
    "too_many_circuits",
    "too_many_requests", "budget_spent", "target_silent", "unreadable",
  ]

  static let metrics = [
    MetricDefinition(
      "p2pnode_reachability", .gauge, labels: [.init("state", ["reachable", "unreachable", "unknown"])],
      "Whether other nodes can connect to this one: 1 for the current state"),
    MetricDefinition("p2pnode_relays", .gauge, "Relays through which this node can be reached"),
    MetricDefinition("p2pnode_relay_circuits", .gauge, "Connections that this node is relaying for others"),
    MetricDefinition(
      "p2pnode_relay_requests_total", .counter, labels: [.init("result", relayResults)],
      "Requests to this node as a relay, by result"),
    MetricDefinition("p2pnode_relay_month_bytes", .gauge, "Bytes relayed for others in this calendar month"),
    MetricDefinition("p2pnode_relay_month_limit_bytes", .gauge, "The monthly budget for relaying"),
  ]

  func addRoutes(to routes: inout Routes) { PingRoutes(relays: self).addRoutes(to: &routes) }

  func apply(_ settings: NodeSettings) async { post(.limits(limits(settings))) }

  func addStatus(to status: inout StatusDocument) async {
    status.reachability = reachability
    status.relaying = relaying
  }

  private var reachability: ReachabilityDocument {
    let (reachability, relays) = core.withLock { ($0.reachability, $0.relays) }
    switch reachability {
    case .unknown: return ReachabilityDocument(state: .unknown)
    case .reachable(let address): return ReachabilityDocument(state: .reachable, address: address?.description)
    case .unreachable:
      let documents = relays.map { ReachabilityDocument.Relay(node: $0.node.hex, address: $0.address.description) }
      return ReachabilityDocument(state: .unreachable, relays: documents, advice: advice)
    }
  }

  private var relaying: RelayingDocument {
    core.withLock { core in
      var document = RelayingDocument(
        enabled: core.limits.isEnabled, circuits: core.circuitCount, maximumCircuits: core.limits.circuits,
        monthBytes: core.usage.bytes, maximumMonthBytes: core.limits.bytesPerMonth,
        carriesStreams: core.carriesStreams)
      document.carriesTransfers = core.carriesTransfers
      document.limitedPairs = core.limitedPairCount
      return document
    }
  }

  func samples() async -> [MetricSample] {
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
      "to need no relay, forward TCP port \(listening.port) to this machine and allow it in firewalls"
    return advertisedHost.map { "\(opening); also check that \($0) is this node's public address" } ?? opening
  }
}
