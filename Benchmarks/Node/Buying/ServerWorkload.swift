import Gossip
import Market
import NodeCrypto
import PlayedMembers
import Profiles
import Programs
import Wire

/// One server whose members all sell from behind routers, and so have no other link.
struct ServerWorkload {
  private static let memoryBudgetMegabytes: Double = 500
  private static let secondsPerMonth: Double = 30 * 86_400
  /// How often a member compares, shuffles and pings, and how often it writes an entry.
  private static let routineSeconds: Int = 30
  private static let entrySeconds: Int = 3600

  let count: Int
  let seconds: Int

  func measure(in laboratory: Laboratory) async throws -> [Row] {
    OpenFileLimit.raise()
    let server = try await laboratory.server()
    guard let address = PeerAddress(server.address) else { throw NodeBenchmarkError.wrong(what: "no server address") }
    let reach = Reach(relays: [NodeAddress(node: server.node.identity.nodeID, address: address)])
    let members = (0..<count).map { _ in PlayedMember(genesis: laboratory.genesis) }
    for member in members {
      try await member.join(address)
      member.sell(Laboratory.gpuClass, at: Price(micros: 2_000_000), reach: reach)
      member.sendHeartbeat()
    }
    try await server.node.waitForOrders(count)
    laboratory.tell("all members have joined")
    try await live(members, during: 0..<seconds, genesis: laboratory.genesis)

    let process = server.node.identifier
    let before = try (use: ProcessUse(process), bytes: ProcessUse.transferredBytes(process))
    let pushedBefore = members.map(\.link.pushedEntries)
    // Two, so that each member has another's entry to receive.
    for member in members.prefix(2) { member.write() }
    try await live(members, during: seconds..<2 * seconds, genesis: laboratory.genesis)
    let use = try ProcessUse(process)
    let bytesPerSecond = try Double(ProcessUse.transferredBytes(process) - before.bytes) / Double(seconds)
    let served = zip(members.map(\.link), pushedBefore).count { !$0.isLost && $0.pushedEntries > $1 }
    for member in members { await member.switchOff() }
    return [
      Row("server/members", Double(served), "members", floor: Double(count), goal: .atLeast(1)),
      Row("server/memory", Double(use.residentBytes) / 1e6, "MB", floor: Self.memoryBudgetMegabytes, goal: .atMost(1)),
      Row("server/processor", 100 * (use.processorSeconds - before.use.processorSeconds) / Double(seconds), "%"),
      Row("server/month", bytesPerSecond * Self.secondsPerMonth / 1e9, "GB"),
    ]
  }

  /// Sends what idle nodes send, evenly spread.
  private func live(_ members: [PlayedMember], during span: Range<Int>, genesis: Genesis) async throws {
    let heartbeatSeconds = Int(genesis.liveness.intervalMilliseconds / 1000)
    var seenSalts: Set<UInt64> = []
    var opening: WireCompare?
    for second in span {
      for (number, member) in members.enumerated() {
        // A member that agrees with the server would begin a comparison just as the server does.
        if let latest = member.link.opening, seenSalts.insert(latest.salt).inserted { opening = latest }
        func isDue(every interval: Int) -> Bool { number * interval / count == second % interval }
        if isDue(every: heartbeatSeconds) { member.sendHeartbeat() }
        if isDue(every: Self.entrySeconds) { member.write() }
        guard isDue(every: Self.routineSeconds) else { continue }
        if let opening { member.send(.compare(opening)) }
        member.send(.ping(WirePing()))
        var shuffle = WireShuffleRequest()
        shuffle.id = UInt64(second * count + number)
        shuffle.ttl = UInt32(GossipParameters.standard.walks.shuffleSteps)
        member.send(.shuffleRequest(shuffle))
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}
