import Gossip
import Market
import NodeCrypto
import Wire

/// Measures when each entry reaches each node, and counts the messages.
public final class BroadcastProbe: Observer {
  /// Delivery times, from the author's commit until a node has the entry in its feed.
  public private(set) var delivery = Histogram()
  /// Delivery times since the last call of ``split()``.
  public private(set) var recent = Histogram()
  /// Messages of all honest nodes.
  public private(set) var messages = MessageProbe()
  /// Number of entries published.
  public private(set) var published = 0

  /// When a node last received a new entry, in microseconds of virtual time.
  public private(set) var lastDelivery: Int64 = 0

  private unowned let network: VirtualNetwork
  /// Publication time of each entry in the pool; -1 for those outside the measurement.
  private var publishedAt: ContiguousArray<Int64> = []
  private var numbers: [NodeID: EntryNumber] = [:]
  private var isMeasuring = false
  /// Expected deliveries of the entries published during the measurement: each entry to each node except its author.
  public private(set) var expected: Int64 = 0
  /// Number of nodes that should have each entry.
  public var audience: Int

  /// Creates a probe, which has to be set as the network's observer.
  public init(network: VirtualNetwork, audience: Int) {
    self.network = network
    self.audience = audience
  }

  /// Starts the measurement; entries published earlier are ignored.
  public func begin() {
    messages = MessageProbe()
    delivery = Histogram()
    recent = Histogram()
    published = 0
    expected = 0
    isMeasuring = true
  }

  /// Ends the measurement. Later entries are ignored, pending deliveries still count.
  public func end() { isMeasuring = false }

  /// Clears ``recent``.
  public func split() { recent = Histogram() }

  /// Number of deliveries still missing.
  public var missing: Int64 { expected - delivery.count }

  /// Counts a message.
  public func sends(_ message: [UInt8], from node: VirtualNode, over link: ConnectionID) {
    if node.isHonest { messages.count(message) }
  }

  /// Notes one of our entries, or a delivery.
  public func persists(_ entry: SignedEntry, number: Int32, at node: VirtualNode) {
    guard node.isHonest else { return }
    lastDelivery = network.clock
    guard entry.author != node.nodeID else {
      numbers[entry.author] = number
      return
    }
    guard Int(number) < publishedAt.count, publishedAt[Int(number)] >= 0 else { return }
    let span = TimeSpan((network.clock - publishedAt[Int(number)] + 500) / 1000)
    delivery.add(span)
    recent.add(span)
  }

  /// An entry is published.
  public func isDurable(_ sequence: UInt64, at node: VirtualNode) {
    guard isMeasuring, node.isHonest, let number = numbers[node.nodeID] else { return }
    while publishedAt.count <= Int(number) { publishedAt.append(-1) }
    publishedAt[Int(number)] = network.clock
    published += 1
    expected += Int64(audience - 1)
  }

  /// Not measured.
  public func died(_ node: VirtualNode) {}

  /// Not measured.
  public func disconnects(_ cause: DisconnectCause, from participant: any Participant, at node: VirtualNode) {}
}
