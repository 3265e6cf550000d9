import Gossip
import Market
import NodeCore

/// Measures cost and latency of the broadcast in the model that the project's targets refer to: latencies of 20 to 100
/// ms per pair, 3 ms jitter, and 20 entries of about 300 bytes per second by random authors.
public struct BroadcastFigures: Sendable {
  /// Parameters of a measurement.
  public struct Options: Sendable {
    /// Number of honest nodes.
    public var nodes = 100
    /// Number of hostile nodes, which take part in everything but forward no entries and answer no requests.
    public var hostile = 0
    /// Seed of the run.
    public var seed: UInt64 = 1
    /// Number of earlier nodes, chosen at random, whose addresses each node knows at its start.
    public var bootstrap = 3
    /// Seconds in which the network forms, before any traffic.
    public var warmUpSeconds: Int64 = 60
    /// Seconds of traffic before the measurement, in which the broadcast learns its routes.
    public var trafficSeconds: Int64 = 60
    /// Length of the measurement in seconds.
    public var seconds: Int64 = 20
    /// Entries per second in the whole network.
    public var entriesPerSecond: Int64 = 20
    /// Nodes that are killed silently halfway through the measurement, in hundredths.
    public var killedPercent: Int64 = 0

    public var gossip = GossipParameters.standard

    /// Creates the options of the project's targets.
    public init() {}
  }

  /// The parameters that were used.
  public let options: Options
  /// Median, 99th percentile and maximum of the delivery times, in milliseconds.
  public let p50: Int64, p99: Int64, longest: Int64
  /// Share of deliveries within two seconds, which is before anti-entropy can contribute.
  public let promptShare: Double
  /// Relative message redundancy: entries received per needed delivery, minus 1.
  public let redundancy: Double
  /// Bytes sent by honest nodes per delivery, including framing.
  public let bytesPerDelivery: Double
  /// Entries published during the measurement, their expected deliveries, and the deliveries missing at the end.
  public let published: Int, deliveries: Int64, missing: Int64
  /// The messages by kind.
  public let messages: [MessageProbe.Count]
  /// Smallest, median and largest number of peers of an honest node after the warm-up.
  public let peers: (least: Int, median: Int, most: Int)
  /// Smallest and median number of honest neighbours of an honest node when the last entries were published.
  public let honestNeighbours: (least: Int, median: Int)
  /// 99th percentile of delivery times for each second after the kill.
  public let afterKill: [Int64]
  /// The run's fingerprint.
  public let trace: UInt64
  /// Number of events handled, and seconds of virtual time.
  public let events: Int, virtualSeconds: Int64

  /// Runs and measures.
  public init(_ options: Options) {
    self.options = options
    let network = Self.network(options)
    let honest = network.nodes.filter(\.isHonest)
    let probe = BroadcastProbe(network: network, audience: honest.count)
    network.observer = probe
    network.run(for: options.warmUpSeconds * 1000)
    let counts = honest.map { $0.process?.core.peers.count ?? 0 }.sorted()
    peers = (counts[0], counts[counts.count / 2], counts[counts.count - 1])
    var publisher = Publisher(network: network, perSecond: options.entriesPerSecond, seed: options.seed)
    publisher.run(for: options.trafficSeconds * 1000)
    probe.begin()
    var afterKill: [Int64] = []
    publisher.run(for: options.killedPercent > 0 ? options.seconds * 500 : options.seconds * 1000)
    if options.killedPercent > 0 {
      network.run(for: 1000)
      publisher.kill(percent: options.killedPercent)
      probe.audience = publisher.alive.count
      for _ in 0..<options.seconds / 2 {
        probe.split()
        publisher.run(for: 1000)
        afterKill.append(probe.recent.percentile(perMille: 990) ?? 0)
      }
    }
    probe.end()
    let messages = probe.messages
    honestNeighbours = Self.honestNeighbours(in: network)
    // Anti-entropy delivers what the broadcast missed.
    network.run(for: options.hostile > 0 || options.killedPercent > 0 ? 70_000 : 10_000)
    self.afterKill = afterKill
    self.messages = messages.kinds
    p50 = probe.delivery.percentile(perMille: 500) ?? 0
    p99 = probe.delivery.percentile(perMille: 990) ?? 0
    longest = probe.delivery.percentile(perMille: 1000) ?? 0
    published = probe.published
    precondition(published > 0, "no node takes the orders of the measurement")
    deliveries = probe.expected
    missing = probe.missing
    let needed = Double(max(1, probe.expected))
    promptShare = Double(probe.delivery.count(atMost: 2000)) / needed
    redundancy = Double(messages.total.entries) / needed - 1
    bytesPerDelivery = Double(messages.total.bytes) / needed
    trace = network.trace.value
    events = network.eventCount
    virtualSeconds = network.clock / 1_000_000
  }

  private static func honestNeighbours(in network: VirtualNetwork) -> (least: Int, median: Int) {
    let honest = network.nodes.filter { $0.isHonest && $0.isListening }
    let names = Set(honest.map(\.nodeID))
    let counts = honest.map { node in
      node.process?.core.peers.filter { ($0.link == .random || $0.link == .near) && names.contains($0.node) }.count ?? 0
    }.sorted()
    return (counts[0], counts[counts.count / 2])
  }

  /// The network of the model, started.
  static func network(_ options: Options) -> VirtualNetwork {
    let network = VirtualNetwork(
      genesis: SimulatedMarket.figures, seed: options.seed, conditions: Conditions.figures)
    network.gossip = options.gossip
    var chance = SplitMix64(seed: options.seed ^ 0xB007)
    let count = options.nodes + options.hostile
    // Hostile nodes are at random indices, but never the first node, which all others know.
    var isHostile = (1..<max(2, count)).map { $0 <= options.hostile }
    isHostile.shuffle(using: &chance)
    for index in 0..<count {
      let bootstrap = (0..<min(options.bootstrap, max(1, index))).map { _ in
        Int.random(in: 0..<max(1, index), using: &chance)
      }
      let misconduct = index > 0 && isHostile[index - 1] ? Misconduct(.withholder, seed: UInt64(index)) : nil
      network.addNode(bootstrap: bootstrap, misconduct: misconduct).keepsHistory = false
    }
    return network
  }
}

extension SimulatedMarket {
  /// The market for measurements. Orders last two seconds, so that books stay small.
  static let figures = genesis(slotSeconds: 1, tick: 60_000, skew: 10_000, proposal: 30_000)
}

extension Conditions {
  /// The conditions of the project's targets: only the network takes time.
  static var figures: Conditions {
    var conditions = Conditions()
    conditions.latency = 20...100
    conditions.jitterMicroseconds = 3000
    conditions.commit = 0...0
    conditions.verification = 0...0
    conditions.serving = 0...0
    conditions.batching = 0...0
    return conditions
  }
}
