import Gossip
import Market
import NodeCore
import NodeCrypto
import Simulator
import Wire

/// What following and joining a busy market costs a renter, in bytes.
///
/// Real cores form an overlay in the simulator, with the default limits and links. All other members are played, and each
/// publishes through one of those nodes.
final class TrafficWorkload: Observer {
  /// What a frame adds to a message.
  private static let frameBytes = 18
  private static let formingMilliseconds: TimeSpan = 30_000
  private static let stepMilliseconds: TimeSpan = 100
  /// The default of `rest_after`.
  private static let awakeMilliseconds: TimeSpan = 5 * Milliseconds.minute
  private static let wakesPerDay: Double = 2.0 / 7

  private let scale: MarketScale
  private let laboratory: Laboratory
  private let network: VirtualNetwork
  private var market: BusyMarket
  private var overlay: [VirtualNode] = []
  private var gateway: Gateway?
  /// The bytes that each node has sent, by connection.
  private var sent: [Int: [ConnectionID: Int]] = [:]
  private var messageCount = 0

  init(_ scale: MarketScale, in laboratory: Laboratory) throws {
    self.scale = scale
    self.laboratory = laboratory
    let genesis = try Genesis(
      name: "benchmark", nonce: Array(repeating: 0, count: 16), currency: nil, slotSeconds: nil,
      bootstrap: "127.0.0.1:1")
    network = VirtualNetwork(genesis: genesis, seed: laboratory.generator.next())
    market = BusyMarket(
      scale, genesis: genesis, start: network.time - Milliseconds.day, seed: laboratory.generator.next())
  }

  func measure() throws -> [Row] {
    laboratory.tell("signing a day of \(scale.trades) trades")
    let firstHour = market.advance(to: network.time - 23 * Milliseconds.hour)
    try formOverlay(after: firstHour)
    let renter = try addRestingRenter(knowing: firstHour)
    gateway = network.addParticipant { Gateway(index: $0, network: network, nodes: overlay) }
    laboratory.tell("simulating until every provider has sent a heartbeat")
    market.startHeartbeats(at: network.time)
    play(for: network.genesis.liveness.silenceMilliseconds)
    network.observer = self
    defer { network.observer = nil }
    laboratory.tell("simulating \(scale.simulatedMinutes) minutes, a node that wakes, and one that joins")
    return try measureFollowing() + measureRest(of: renter) + measureJoining()
  }

  // MARK: Measuring

  private func measureFollowing() throws -> [Row] {
    let span = Int64(scale.simulatedMinutes) * Milliseconds.minute
    play(for: span)
    for node in overlay { try checkBook(of: node) }
    // Every byte that one node sends, another receives.
    let perNodeAndDay = 2 * Double(Milliseconds.day) / Double(span) / Double(overlay.count)
    let bytes = sent.values.joined().reduce(0) { $0 + $1.value }
    let links = overlay.reduce(0) { $0 + $1.ask { $0.peers.count { $0.link != .direct } } }
    return [
      Row("traffic/day", Double(bytes) * perNodeAndDay / 1e6, "MB", floor: 500, goal: .atMost(1)),
      Row("traffic/messages", Double(messageCount) * perNodeAndDay / 1e6, "million a day"),
      Row("traffic/links", Double(links) / Double(overlay.count), "a node"),
    ]
  }

  /// The renter has rested while the others were measured. It wakes, could plan, and stays for the usual time.
  private func measureRest(of renter: VirtualNode) throws -> [Row] {
    let restingBytes = bytes(of: renter)
    renter.post(.wake)
    try catchUp(renter)
    play(for: Self.awakeMilliseconds)
    let wakeMegabytes = Double(bytes(of: renter) - restingBytes) / 1e6
    return [
      Row("traffic/rest", Double(restingBytes), "bytes", floor: 1, goal: .atMost(0)),
      Row("traffic/wake", wakeMegabytes, "MB"),
      Row("traffic/two-wakes-a-week", wakeMegabytes * Self.wakesPerDay, "MB a day", floor: 4.5, goal: .atMost(1)),
    ]
  }

  private func measureJoining() throws -> [Row] {
    let newcomer = network.addNode()
    try catchUp(newcomer)
    return [Row("traffic/join", Double(bytes(of: newcomer)) / 1e6, "MB", floor: 10, goal: .atMost(1))]
  }

  private func catchUp(_ node: VirtualNode) throws {
    let deadline = network.time + Int64(scale.limitSeconds) * Milliseconds.second
    while network.time < deadline, !node.ask({ $0.hasWholeBook }) { play(for: Self.stepMilliseconds) }
    try checkBook(of: node)
  }

  /// What its connections have carried, in both directions.
  private func bytes(of node: VirtualNode) -> Int {
    let own = sent[node.index] ?? [:]
    return sent.values.joined().reduce(0) { $0 + (own[$1.key] == nil ? 0 : $1.value) }
  }

  /// A provider that is missing or counts as silent could be the cheapest.
  private func checkBook(of node: VirtualNode) throws {
    let now = node.time
    let (offers, skipped) = node.ask { ($0.book.openCount(.offer), $0.ownersNotTaken(now: now)) }
    let silent = market.providers.count { skipped.contains($0.identity.nodeID) }
    // A provider may be between its cancel and its new offer.
    guard offers >= scale.providers - 1, silent == 0 else {
      throw NodeBenchmarkError.wrong(what: "a node has \(offers) offers, and \(silent) providers count as silent")
    }
  }

  // MARK: Playing

  /// Starts the nodes with what they would hold after the market's first day.
  private func formOverlay(after earlier: [BusyMarket.News]) throws {
    let relay = NodeAddress(node: VirtualNetwork.identity(0).nodeID, address: VirtualNetwork.address(of: 0))
    let profiles = try market.providers.map { feed in
      let bytes = feed.identity.playedProfile(at: network.time, relay: relay, genesis: network.genesis)
      return try Bulletin.verifying(bytes, network: network.genesis.networkID).get()
    }
    let entries = pruned(earlier + market.advance(to: network.time))
    laboratory.tell("starting \(scale.simulatedNodes) nodes with \(entries.count) entries each")
    overlay = network.addNodes(scale.simulatedNodes)
    for node in overlay {
      node.keepsHistory = false
      node.crash(commitSurvives: true)
      node.store.fill(with: entries, bulletins: profiles, own: node.nodeID)
      node.start()
    }
    // A node without a link would ask the gateway for one, and drop it for not answering.
    network.run(for: Self.formingMilliseconds)
  }

  /// A node that has rested since those entries. Hardly any of them is of use a day later, and it has no profiles.
  private func addRestingRenter(knowing news: [BusyMarket.News]) throws -> VirtualNode {
    let renter = network.addNode()
    renter.keepsHistory = false
    renter.crash(commitSurvives: true)
    renter.store.fill(with: pruned(news), bulletins: [], own: renter.nodeID)
    network.partition([[renter]])
    renter.start()
    network.run(for: Self.formingMilliseconds)
    renter.post(.rest)
    network.run(for: Self.stepMilliseconds)
    network.heal()
    guard renter.isResting else { throw NodeBenchmarkError.wrong(what: "the renter does not rest") }
    return renter
  }

  /// The entries from each feed's last but one checkpoint on.
  private func pruned(_ news: [BusyMarket.News]) -> [SignedEntry] {
    let codec = OperationCodec(genesis: network.genesis)
    var feeds: [NodeID: (kept: [SignedEntry], lastCheckpoint: Int)] = [:]
    for case .entry(let entry) in news {
      var feed = feeds.removeValue(forKey: entry.author) ?? ([], 0)
      if case .checkpoint? = (try? codec.operations(of: entry))?.first {
        feed.kept.removeFirst(feed.lastCheckpoint)
        feed.lastCheckpoint = feed.kept.count
      }
      feed.kept.append(entry)
      feeds[entry.author] = feed
    }
    return feeds.sorted { $0.key < $1.key }.flatMap(\.value.kept)
  }

  private func play(for span: TimeSpan) {
    let end = network.time + span
    while network.time < end {
      for news in market.advance(to: network.time) { gateway?.publish(news) }
      network.run(for: Self.stepMilliseconds)
    }
  }

  // MARK: Observing

  func sends(_ message: [UInt8], from node: VirtualNode, over link: ConnectionID) {
    guard gateway?.links.contains(link) != true else { return }
    sent[node.index, default: [:]][link, default: 0] += message.count + Self.frameBytes
    messageCount += 1
  }

  func persists(_ entry: SignedEntry, number: Int32, at node: VirtualNode) {}
  func isDurable(_ sequence: UInt64, at node: VirtualNode) {}
  func died(_ node: VirtualNode) {}
  func disconnects(_ cause: DisconnectCause, from participant: any Participant, at node: VirtualNode) {}
}
