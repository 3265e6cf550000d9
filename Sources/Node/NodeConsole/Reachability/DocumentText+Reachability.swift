import NodeAPI

extension DocumentText {
  /// A line of `status`: its name, which is empty if it continues the line before, its text and its style.
  typealias StatusLine = (name: String, text: String, style: TextStyle)

  /// Round-trip times, a row each, and why nodes were not reached.
  public func pings(_ pings: [PingDocument]) -> String {
    var table = TextTable(["TARGET", "NODE", .init("ROUND TRIP", .right), "PATH"])
    for ping in pings {
      let path: TextTable.Cell =
        switch ping.path {
        case .direct: .init("direct")
        case .relayed: .init("relayed through \(Self.short(ping.relay ?? ""))", .yellow)
        case .unreachable: .init("unreachable", .red)
        }
      let time = ping.roundTripMs.map { $0 == 0 ? "<1ms" : "\($0)ms" } ?? "-"
      table.append([.init(Self.short(ping.target)), .init(Self.short(ping.node), .cyan), .init(time), path])
    }
    let problems = pings.compactMap { ping in
      ping.problem.map { "\(Self.short(ping.node)): \(TerminalText.clean($0))" }
    }
    return ([render(table)] + problems).joined(separator: "\n")
  }

  func reachabilityLines(_ status: StatusDocument) -> [StatusLine] {
    guard let reachability = status.reachability else { return [] }
    let lines = lines(of: reachability, relaying: status.relaying)
    guard let mapping = reachability.portMapping else { return lines }
    return lines + [("router", mapping.text, mapping.problem == nil ? .plain : .yellow)]
  }

  private func lines(of reachability: ReachabilityDocument, relaying: RelayingDocument?) -> [StatusLine] {
    switch reachability.state {
    case .unknown: return [("reachable", "unknown: no peer has checked yet", .plain)]
    case .reachable:
      let text = reachability.address.map { "yes, at \($0)" } ?? "yes: peers have connected to this node"
      return [("reachable", text, .plain)] + relayingLines(relaying)
    case .unreachable:
      let relays = reachability.relays.map { "\(Self.short($0.node)) (\($0.address))" }.joined(separator: ", ")
      let first: StatusLine =
        relays.isEmpty
        ? ("reachable", "no, and there is no relay: leases work only with nodes that are reachable", .yellow)
        : ("reachable", "through relays only: \(relays)", .plain)
      guard let advice = reachability.advice else { return [first] }
      return [first, ("", advice, .plain)]
    }
  }

  private func relayingLines(_ relaying: RelayingDocument?) -> [StatusLine] {
    guard let relaying else { return [] }
    guard relaying.enabled else { return [("relaying", "off", .plain)] }
    let tenths = relaying.monthBytes / 100_000_000
    let traffic = "\(tenths / 10).\(tenths % 10) of \(relaying.maximumMonthBytes / 1_000_000_000) GB this month"
    let load: StatusLine = (
      "relaying", "\(relaying.circuits) of \(relaying.maximumCircuits) circuits, \(traffic)", .plain
    )
    guard !relaying.carriesStreams || relaying.carriesTransfers == false else {
      guard let count = relaying.limitedPairs, count > 0 else { return [load] }
      let pairs = count == 1 ? "1 pair of nodes has used up its" : "\(count) pairs of nodes have used up their"
      return [load, ("", "\(pairs) share; to allow more, raise relay.percent_per_pair", .yellow)]
    }
    let stopped = relaying.carriesStreams ? "transfers" : "shells"
    return [load, ("", "\(stopped) are not relayed until next month, unless you raise relay.gb_per_month", .yellow)]
  }
}
