/// The metrics outside of the core: connections, disk, queues, API and process.
extension NodeMetricsCatalog {
  /// The transport's reasons why a connection ended or was not established.
  public static let disconnectReasons = [
    "closed_by_peer", "closed_locally", "shutdown", "connection_reset", "network_error", "truncated_frame",
    "empty_frame", "frame_too_long", "handshake_timeout", "handshake_refused", "self_connection", "session_failed",
    "idle", "slow_peer", "congested", "too_many_connections", "too_many_connections_from_address",
    "too_many_streams", "too_many_streams_with_node",
    MetricDefinition.other,
  ]
  /// Why the node itself ended a connection.
  public static let disconnectCauses = [
    "misbehaved", "duplicate", "banned", "full", "silent", "unreliable", "idle", "refused", "evicted", "replaced",
    "surplus", "probed", "unlinked", "given_up", "copied", "resting",
  ]
  /// The priorities of messages, the first one leaving first.
  public static let priorities = ["urgent", "entry", "answer", "announcement", "bulk"]
  /// Which side opened a connection.
  public static let directions = ["inbound", "outbound"]
  /// The queues.
  public static let waiting = [
    "writer_events", "writer_entries", "writer_messages", "verification", "store", "parked_messages", "history",
    "sending", "commands", "log", "events",
  ]
  /// The bounded parts of the gossip.
  public static let gossipParts = [
    "peers", "comparisons_waiting", "fetches_ending", "entries_waiting", "entries_waiting_bytes", "entries_remembered",
    "entries_kept_bytes", "announcements_of_one_peer", "grafts_of_one_peer", "entries_announced",
    "claims_of_one_peer", "peers_with_claims", "addresses", "addresses_at_hand", "dials", "lost_neighbours",
    "walks_remembered", "peers_judged", "nodes_banned", "nodes_paused",
  ]

  static let connections = [
    MetricDefinition(
      "p2pnode_dials_total", .counter, labels: [.init("result", ["connected", "failed", "own_address"])],
      "Attempts to connect to a node, by result"),
    MetricDefinition(
      "p2pnode_handshake_failures_total", .counter, labels: [.init("reason", disconnectReasons)],
      "Connections that failed during the handshake, by reason"),
    MetricDefinition(
      "p2pnode_connections_opened_total", .counter, labels: [.init("direction", directions)],
      "Connections that were established"),
    MetricDefinition(
      "p2pnode_connections_closed_total", .counter, labels: [.init("reason", disconnectReasons)],
      "Established connections that ended, by reason"),
    MetricDefinition(
      "p2pnode_disconnects_total", .counter, labels: [.init("cause", disconnectCauses)],
      "Connections that this node closed, by the cause that the gossip layer gave"),
    MetricDefinition("p2pnode_connections", .gauge, "Established connections"),
    MetricDefinition("p2pnode_streams", .gauge, "Open streams between this node and others"),
    MetricDefinition("p2pnode_peers", .gauge, "Connected peers"),
    MetricDefinition("p2pnode_peers_agreeing", .gauge, "Connected peers whose book is known to equal this node's"),
    MetricDefinition(
      "p2pnode_traffic_bytes_total", .counter, labels: [.init("direction", ["received", "sent"])],
      "Bytes of messages exchanged with peers"),
    MetricDefinition(
      "p2pnode_traffic_messages_total", .counter, labels: [.init("direction", ["received", "sent"])],
      "Messages exchanged with peers"),
    MetricDefinition(
      "p2pnode_messages_shed_total", .counter, labels: [.init("priority", priorities)],
      "Messages not sent because a peer reads too slowly; the peer fetches them later"),
    MetricDefinition(
      "p2pnode_history_requests_refused_total", .counter,
      "History requests answered without entries because the peer had too many pending"),
  ]

  static let store = [
    MetricDefinition("p2pnode_store_commit_seconds", .histogram(.seconds), "Duration of one synced commit"),
    MetricDefinition("p2pnode_store_commit_entries", .histogram(.number), "Entries in one commit"),
    MetricDefinition("p2pnode_store_failures_total", .counter, "Commits that failed and were retried"),
    MetricDefinition("p2pnode_store_bytes", .gauge, "Size of the database with its write-ahead log"),
    MetricDefinition("p2pnode_disk_free_bytes", .gauge, "Free bytes for this user on the data directory's file system"),
  ]

  static let queues = [
    MetricDefinition("p2pnode_queue_length", .gauge, labels: [.init("queue", waiting)], "Length of each queue"),
    MetricDefinition(
      "p2pnode_queue_bytes", .gauge, labels: [.init("queue", waiting)], "Bytes in each queue that has a size limit"),
    MetricDefinition(
      "p2pnode_queue_limit_bytes", .gauge, labels: [.init("queue", waiting)],
      "Size in bytes at which a queue drops new items or blocks its senders"),
    MetricDefinition(
      "p2pnode_gossip_held", .gauge, labels: [.init("part", gossipParts)],
      "Current size of each bounded gossip structure, in the unit given in its name"),
    MetricDefinition(
      "p2pnode_gossip_limit", .gauge, labels: [.init("part", gossipParts)],
      "Size limit of each bounded gossip structure"),
    MetricDefinition(
      "p2pnode_writer_turn_seconds", .histogram(.seconds),
      "Duration of one iteration of the writer, which handles events and entries"),
    MetricDefinition(
      "p2pnode_log_lines_dropped_total", .counter, "Log lines dropped because the log's reader is too slow"),
  ]

  static let api = [
    MetricDefinition(
      "p2pnode_http_requests_total", .counter,
      labels: [
        .init("method", ["GET", "HEAD", "POST", "PATCH", "DELETE", MetricDefinition.other]),
        .init("status", ["2xx", "3xx", "4xx", "5xx", MetricDefinition.other]),
      ],
      "API requests, by method and status class"),
    MetricDefinition(
      "p2pnode_http_request_seconds", .histogram(.seconds),
      labels: [.init("method", ["GET", "HEAD", "POST", "PATCH", "DELETE", MetricDefinition.other])],
      "Time from receiving a request's headers to sending the response's headers"),
    MetricDefinition("p2pnode_event_listeners", .gauge, "Clients subscribed to events"),
    MetricDefinition(
      "p2pnode_event_resets_total", .counter,
      "Event clients that fell too far behind and had to fetch everything again"),
  ]

  static let process = [
    MetricDefinition(
      "p2pnode_build_info", .gauge, labels: [.init("version"), .init("commit")],
      "Always 1; the labels give the version and commit"),
    MetricDefinition("process_cpu_seconds_total", .counter, "CPU time used by the process"),
    MetricDefinition("process_resident_memory_bytes", .gauge, "Resident memory of the process"),
    MetricDefinition("process_open_fds", .gauge, "Open file descriptors"),
    MetricDefinition("process_max_fds", .gauge, "Maximum number of open file descriptors"),
    MetricDefinition("process_start_time_seconds", .gauge, "Start time of the process, since the Unix epoch"),
  ]
}
