/// The metrics of reachability and relaying.
extension NodeMetricsCatalog {
  /// What a relay does with a request for a circuit or a ping.
  public static let relayResults = [
    "joined", "pinged", "disabled", "target_not_connected", "no_trade", "trade_not_live", "too_many_circuits",
    "too_many_requests", "budget_spent", "target_silent", "unreadable",
  ]

  static let relays = [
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
}
