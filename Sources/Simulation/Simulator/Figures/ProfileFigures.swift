import Gossip
import Market
import NodeCore

/// Measures what profiles add to the gossip's traffic, in the model of ``BroadcastFigures``. Every node has a profile and
/// keeps changing it.
public struct ProfileFigures: Sendable {
  /// The bytes of all messages about bulletins, and of all other messages, during the measurement.
  public let bulletinBytes: Int64, otherBytes: Int64
  /// The changes of profiles during the measurement.
  public let changes: Int64
  /// The nodes whose bulletins differ from the first node's, shortly after the last change.
  public let nodesBehind: Int

  /// What bulletins add to the other traffic, in percent.
  public var addedPercent: Double { 100 * Double(bulletinBytes) / Double(otherBytes) }

  /// Runs and measures for one round of comparisons.
  ///
  /// - Parameter changeSeconds: the time between two changes of one node's profile.
  public init(nodes: Int, changeSeconds: Int64) {
    var options = BroadcastFigures.Options()
    options.nodes = nodes
    let network = BroadcastFigures.network(options)
    let probe = BroadcastProbe(network: network, audience: nodes)
    network.observer = probe
    network.run(for: .second * options.warmUpSeconds)
    var publisher = Publisher(network: network, perSecond: options.entriesPerSecond, seed: options.seed)
    for node in network.nodes {
      node.describe(version: 0)
      publisher.publish(at: node)
      network.run(for: .second / options.entriesPerSecond)
    }
    publisher.run(for: 20_000)

    let span = GossipParameters.Bulletins.compareMilliseconds
    let changes = max(1, Int64(nodes) * span / (TimeSpan.second * changeSeconds))
    for change in 0..<changes {
      let node = network.nodes[Int(change) % nodes]
      network.schedule(after: change * span / changes) { node.describe(version: UInt32(change) + 1) }
    }
    probe.begin()
    publisher.run(for: span)
    probe.end()
    bulletinBytes = probe.messages.kinds.first { $0.name == "bulletins" }?.bytes ?? 0
    otherBytes = probe.messages.total.bytes - bulletinBytes
    self.changes = changes
    network.run(for: 5000)
    let digests = network.nodes.map { $0.process?.ask { $0.board.digest } }
    nodesBehind = digests.count { $0 != digests[0] }
  }
}
