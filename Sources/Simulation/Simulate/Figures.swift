import ArgumentParser
import Gossip
import Simulator

/// `simulate figures`: measures cost and latency of the broadcast.
struct Figures: ParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Measure how entries spread: latency, redundancy, and bytes by kind of message.")

  @Option(parsing: .upToNextOption, help: "Number of nodes; several numbers for several runs.")
  var nodes: [Int] = [10, 100]
  @Option(help: "Seed of the run.")
  var seed: UInt64 = 1
  @Option(help: "Number of addresses that each node knows at its start.")
  var bootstrap = 3
  @Option(help: "Seconds in which the network forms.")
  var warmUp: Int64 = 60
  @Option(help: "Seconds of traffic before the measurement, from which the broadcast learns.")
  var traffic: Int64 = 60
  @Option(help: "Seconds to measure.")
  var seconds: Int64 = 20
  @Option(help: "Entries per second in the whole network.")
  var rate: Int64 = 20
  @Option(help: "Number of additional hostile nodes, which forward nothing.")
  var hostile = 0
  @Option(help: "Percentage of nodes that are killed silently halfway.")
  var kill: Int64 = 0

  @Option(help: "Percentage of duplicate pushes at which a pair of neighbours only announces entries.")
  var lazy = GossipParameters.standard.broadcast.lazyPercent

  func validate() throws {
    guard nodes.allSatisfy({ (2...20_000).contains($0) }) else {
      throw ValidationError("--nodes is \(nodes); allowed: 2 to 20000")
    }
    try (0...20_000).validate(hostile, of: "--hostile")
    try (1...20_000).validate(bootstrap, of: "--bootstrap")
    try (0...86_400).validate(warmUp, of: "--warm-up")
    try (0...86_400).validate(traffic, of: "--traffic")
    try (1...86_400).validate(seconds, of: "--seconds")
    try (1...1000).validate(rate, of: "--rate")
    try (0...90).validate(kill, of: "--kill")
  }

  func run() throws {
    for count in nodes {
      var options = BroadcastFigures.Options()
      options.nodes = count
      options.seed = seed
      options.hostile = hostile
      options.bootstrap = bootstrap
      options.warmUpSeconds = warmUp
      options.trafficSeconds = traffic
      options.seconds = seconds
      options.entriesPerSecond = rate
      options.killedPercent = kill
      options.gossip.broadcast.lazyPercent = lazy
      let start = ContinuousClock.now
      let figures = BroadcastFigures(options)
      show(figures, seconds: (ContinuousClock.now - start) / .seconds(1))
    }
  }

  private func show(_ figures: BroadcastFigures, seconds: Double) {
    let options = figures.options
    print(
      "\(options.nodes) nodes, seed \(options.seed): \(options.warmUpSeconds) s warm-up, \(options.seconds) s measured")
    print(
      "  peers              \(figures.peers.least) / \(figures.peers.median) / \(figures.peers.most) (least, median, most)"
    )
    print("  delivery           p50 \(figures.p50) ms, p99 \(figures.p99) ms, longest \(figures.longest) ms")
    print(
      "  within two seconds \(twoDecimals(figures.promptShare * 100)) %, with \(figures.honestNeighbours.least) / "
        + "\(figures.honestNeighbours.median) honest neighbours (least, median)")
    print("  redundancy (RMR)   \(twoDecimals(figures.redundancy))")
    print("  bytes per delivery \(twoDecimals(figures.bytesPerDelivery))")
    print(
      "  entries            \(figures.published) published, \(figures.deliveries) deliveries due, \(figures.missing) missing"
    )
    if !figures.afterKill.isEmpty { print("  p99 after the kill \(figures.afterKill) ms, second by second") }
    let needed = Double(max(1, figures.deliveries))
    for kind in figures.messages.sorted(by: { $0.bytes > $1.bytes }) {
      print(
        "  \(padded(kind.name, 18)) \(kind.messages) messages, \(kind.bytes) bytes "
          + "(\(twoDecimals(Double(kind.bytes) / needed)) per delivery), \(kind.entries) entries")
    }
    print(
      "  \(figures.virtualSeconds) s in \(twoDecimals(seconds)) s, \(figures.events) events, trace \(String(figures.trace, radix: 16))"
    )
  }

  private func padded(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(0, width - text.count))
  }
}
