/// The kernel's metrics. Each feature declares its own. `docs/reference/METRICS.md` lists them all.
public enum NodeMetricsCatalog {
  public static let kernel: [MetricDefinition] =
    feeds + settlement + connections + store + queues + api + market + process

  /// The kinds of operations, in the order of the feed's protocol.
  public static let operations = [
    "place", "cancel", "amend", "propose", "accept", "reject", "receipt", "release", "purchase", "confirm", "withdraw",
    "settle", "free", "rotate", "checkpoint", "unknown",
  ]
  /// Who wrote an entry.
  public static let origins = ["own", "other"]

  // MARK: Entries

  static let feeds = [
    MetricDefinition(
      "p2pnode_entries_verified_total", .counter,
      labels: [.init("result", ["valid", "bad_operations", "bad_signature", "unchecked"])],
      "Entries from other nodes, by verification result; unchecked entries were dropped because their sender had sent "
        + "an invalid one"),
    MetricDefinition(
      "p2pnode_signatures_verified_total", .counter, labels: [.init("result", ["valid", "invalid", "known"])],
      "Signatures by result; known means already verified"),
    MetricDefinition(
      "p2pnode_verification_seconds", .histogram(.seconds),
      "Time to read one entry's operations and verify its signatures"),
    MetricDefinition(
      "p2pnode_entries_persisted_total", .counter, labels: [.init("origin", origins)],
      "Entries submitted for writing to disk, by origin"),
    MetricDefinition(
      "p2pnode_entry_bytes_persisted_total", .counter, labels: [.init("origin", origins)],
      "Bytes of entries submitted for writing to disk"),
    MetricDefinition(
      "p2pnode_operations_total", .counter, labels: [.init("origin", origins), .init("operation", operations)],
      "Operations in this node's entries and in verified entries from other nodes, by kind"),
    MetricDefinition(
      "p2pnode_fraud_proofs_verified_total", .counter, labels: [.init("result", ["valid", "invalid", "unknown"])],
      "Proofs of fraud that came from peers or were made here, by result"),
    MetricDefinition(
      "p2pnode_frauds_total", .counter,
      labels: [
        .init("kind", ["fork", "backdated", "phantom-accept", "phantom-confirm", "overfill", "false-checkpoint"])
      ],
      "Nodes newly proven to have committed fraud, by kind"),
    MetricDefinition(
      "p2pnode_feed_entries", .gauge, labels: [.init("state", ["stored", "pruned"])],
      "Entries in all feeds, by whether they are stored or were pruned at a checkpoint"),
    MetricDefinition("p2pnode_feeds", .gauge, "Feeds that the node has"),
    MetricDefinition("p2pnode_feeds_frozen", .gauge, "Feeds frozen by a proof of fraud"),
    MetricDefinition("p2pnode_own_sequence", .gauge, "Sequence number of the last entry in this node's feed"),
    MetricDefinition(
      "p2pnode_feeds_latest_timestamp_seconds", .gauge, "Latest time of an entry in any feed, since the Unix epoch"),
    MetricDefinition("p2pnode_rebuilds_total", .counter, "Times that a feed was applied again to undo a fraud"),
    MetricDefinition("p2pnode_rebuild_seconds", .histogram(.seconds), "Time taken to apply such a feed again"),
  ]

  // MARK: Settlement

  /// Why the node refused a command.
  public static let refusals = [
    "order_rule", "traded", "too_many_orders", "newcomer", "would_take", "policy", "no_such_order", "bad_handover",
    "stale_handover", "still_open", "recovering", "stopping", "rotated", "frozen", "waiting", "store_failing",
    "not_durable_yet",
  ]
  public static let commands = ["place", "cancel", "amend", "rotate"]
  /// The intervals of a settlement that one node can measure.
  public static let steps = ["answer", "decide", "copy"]

  static let settlement = [
    MetricDefinition(
      "p2pnode_commands_total", .counter,
      labels: [.init("command", commands), .init("result", ["done", "refused"])],
      "Commands by result"),
    MetricDefinition(
      "p2pnode_commands_refused_total", .counter, labels: [.init("reason", refusals)],
      "Commands that were refused, by reason"),
    MetricDefinition(
      "p2pnode_command_seconds", .histogram(.seconds), labels: [.init("command", commands)],
      "Time from receiving a command until its entry is on disk or it is refused"),
    MetricDefinition(
      "p2pnode_own_entry_seconds", .histogram(.seconds),
      "Time from signing one of this node's entries until it is on disk"),
    MetricDefinition(
      "p2pnode_own_entry_operations", .histogram(.number),
      "Operations per entry written by this node, which shows how well commits are batched"),
    MetricDefinition(
      "p2pnode_settlement_seconds", .histogram(.seconds), labels: [.init("step", steps)],
      "Duration of each settlement step: answer (this node's proposal to the maker's answer), decide (another node's "
        + "proposal to this node's answer), copy (the maker's acceptance to this node's receipt)"),
    MetricDefinition(
      "p2pnode_trade_rejects_total", .counter,
      labels: [
        .init("origin", origins),
        .init("reason", ["order_closed", "no_capacity", "bad_terms", "stopping", "no_hold"]),
      ],
      "Declined proposals, by the maker and its reason"),
    MetricDefinition("p2pnode_trades_settled", .gauge, "Known settled trades of all nodes"),
    MetricDefinition(
      "p2pnode_trades_undecided", .gauge,
      "This node's trades that are undecided or whose receipt has not been copied yet"),
  ]

  // MARK: The book

  static let market = [
    MetricDefinition(
      "p2pnode_book_orders", .gauge, labels: [.init("side", ["offer", "bid"])], "Open orders in the book"),
    MetricDefinition("p2pnode_own_offers_gpus", .gauge, "GPUs in open offers of this node"),
    MetricDefinition(
      "p2pnode_state", .gauge,
      labels: [.init("state", ["recovering", "running", "stopping", "rotated", "frozen", "copied"])],
      "1 for the node's current state, 0 for the others"),
    MetricDefinition("p2pnode_ready", .gauge, "1 while /ready answers with 200"),
    MetricDefinition(
      "p2pnode_configuration_reloads_total", .counter, labels: [.init("result", ["done", "refused"])],
      "Configuration reloads triggered by SIGHUP, by result"),
  ]
}
