import Market
import NodeAPI

extension DocumentText {
  static let pausedNote: String = "Trading is paused: your orders stay in the book, but none trades until `resume`."

  /// The node at a glance.
  public func status(_ status: StatusDocument) -> String {
    var table = TextTable(["", ""])
    table.append("node", status.node, .cyan)
    for key in status.predecessors ?? [] { table.append("before", key) }
    table.append("market", "\(status.networkName) (\(Self.short(status.network)))")
    let uptime = DurationText.brief(status.uptimeMs)
    table.append("state", "\(status.state) for \(uptime), version \(status.version)", state(status.state))
    if status.paused { table.append("", Self.pausedNote, .yellow) }
    if let catchUp = status.catchUp { table.append("", catchUp.summary, .yellow) }
    for trouble in status.troubles ?? [] {
      let isReminder = status.reminders?.contains(trouble) == true
      table.append(isReminder ? "to do" : "trouble", trouble, isReminder ? .yellow : .red)
    }
    let shedLines = status.shed.map(statusLines) ?? []
    for (index, line) in shedLines.enumerated() {
      table.append(index == 0 ? "shed" : "", line, .yellow)
    }
    for item in status.restore?.awaited ?? [] { table.append("awaited", item, .yellow) }
    if let backup = status.backup {
      table.append("backup", age(of: backup, nowMs: status.timeMs), backup.timeMs == nil ? .yellow : .plain)
    }
    table.append("listens on", status.listen ?? "nothing: peers cannot connect to this node")
    for (name, text, style) in reachabilityLines(status) { table.append(name, text, style) }
    table.append("peers", String(status.peers), status.peers == 0 && !status.isResting ? .yellow : .plain)
    for peer in status.unreached ?? [] { table.append("", "\(peer.address) is unreachable: \(peer.why)", .yellow) }
    for conflict in status.versionConflicts ?? [] { table.append("", conflict.text, .yellow) }
    if let line = status.rest.flatMap(restLine) { table.append("rest", line) }
    table.append("book", status.bookDigest ?? "its digest is being computed")
    // The book of a new market has no time until the first entry arrives.
    let bookTime = status.bookTimeMs > 0 ? " as of \(time.short(status.bookTimeMs))" : ""
    table.append("", counted(status.orders, "open order") + bookTime)
    for advice in updateAdvice(for: status) { table.append("", advice, .yellow) }
    let frozen = status.frozenFeeds == 0 ? "" : ", \(counted(status.frozenFeeds, "feed")) frozen for fraud"
    let pruned = status.prunedEntries == 0 ? "" : " (\(status.prunedEntries) of them pruned)"
    table.append(
      "feeds",
      "\(counted(status.feeds, "feed")), \(entries(status.entries))\(pruned), own at \(status.ownSequence)\(frozen)")
    if let newKeys = status.newKeys { table.append("new keys", usage(of: newKeys), newKeys.full ? .yellow : .plain) }
    let undecided = status.undecided == 0 ? "" : ", \(status.undecided) undecided"
    table.append("trades", "\(status.trades) settled, \(status.ownTrades) of them yours\(undecided)")
    return render(table)
  }

  private func age(of backup: BackupDocument, nowMs: Timestamp) -> String {
    guard let timeMs = backup.timeMs else { return "none; run `p2pnode backup FILE`, or set backup_folder" }
    return "\(DurationText.brief(max(1000, nowMs - timeMs))) ago, in \(backup.path ?? "")"
  }

  private func entries(_ count: Int64) -> String { count == 1 ? "1 entry" : "\(count) entries" }

  /// The connected peers; without any, why those are not reached that the node starts from.
  public func peers(
    _ peers: [PeerDocument], unreached: [UnreachedPeerDocument] = [], conflicts: [VersionConflictDocument] = []
  ) -> String {
    let upgrades = conflicts.map { style($0.text, .yellow) }
    guard !peers.isEmpty else {
      let first = "No peers are connected. The node keeps trying those it knows. Run `status` to see its address."
      return ([first] + unreached.map { style("\($0.address) is unreachable: \($0.why)", .yellow) } + upgrades)
        .joined(separator: "\n")
    }
    var table = TextTable(
      [
        "NODE", "ADDRESS", "DIRECTION", "AGENT", "BOOK", "AGREES", .init("ENTRIES", .right),
        .init("ROUND TRIP", .right), .init("CONNECTED", .right), "TRADES",
      ], spare: ["AGENT", "BOOK", "ENTRIES", "CONNECTED", "TRADES", "DIRECTION"])
    for peer in peers {
      let agrees: TextTable.Cell =
        switch peer.agrees {
        case true?: .init("yes", .green)
        case false?: .init("no", .yellow)
        case nil: .init("-", .dim)
        }
      let address = peer.relay.map { "relay \(Self.short($0))" } ?? peer.address
      table.append([
        .init(Self.short(peer.node), .cyan), .init(address), .init(peer.direction), .init(peer.agent),
        .init(peer.bookDigest.map(Self.short) ?? "-"), agrees, .init(peer.entries.map { String($0) } ?? "-"),
        .init(peer.roundTripMs.map { "\($0)ms" } ?? "-"),
        .init(DurationText.brief(peer.connectedMs)), record(peer.record),
      ])
    }
    return ([render(table)] + upgrades).joined(separator: "\n")
  }

  /// What the console says when it opens.
  public func welcome(_ status: StatusDocument) -> String {
    let node = style(Self.short(status.node), .cyan)
    let figures = "\(counted(status.peers, "peer")), \(counted(status.orders, "open order"))"
    let isStale = status.rest.map { $0.state != .awake } ?? false
    return "\(style(status.networkName, .bold)): node \(node), \(isStale ? "waking from a rest" : figures)\n"
      + style("Type desk to see the market, or help. Tab completes.", .dim)
  }

  private func state(_ state: StatusDocument.State) -> TextStyle {
    switch state {
    case .running: .green
    case .recovering, .stopping: .yellow
    default: .dim
    }
  }

  /// What a node that has stopped leaves on offer, sold and rented, a line each.
  public static func leftBehind(
    orders: [OrderDocument], leases: [LeaseDocument], workspaces: [WorkspaceDocument] = [],
    services: [ServiceDocument] = []
  ) -> [String] {
    func open(_ side: OrderDocument.Side) -> Int { orders.count { $0.side == side && $0.state == .open } }
    let running = leases.filter { !$0.isOver }
    return [
      (open(.offer), "offer", "open: nobody can buy until the node runs again."),
      (open(.bid), "bid", "open: nothing is bought until the node runs again."),
      (
        running.count { $0.role == .provider }, "lease",
        "sold and not finished. You still owe these hours, and renters can only log in while your node is running."
      ),
      (
        running.count { $0.role == .renter && !$0.byHand && $0.setup?.unattended != true }, "lease",
        "still rented to you. Providers pause a lease while your node is off, unless you first run "
          + "`lease LEASE unattended`."
      ),
      (
        workspaces.count { $0.state != .stopped }, "workspace",
        "on a machine, and will not be saved while your node is off. Start it again before the provider deletes the files."
      ),
      (
        services.count { !$0.replicas.isEmpty }, "service",
        "running, and cannot answer requests while your node is off."
      ),
    ].filter { $0.0 > 0 }.map { "\(counted($0, $1)) \($0 == 1 ? "is" : "are") \($2)" }
  }
}
