import Market

/// Permanent delays and faults of a simulated network. Spans are in milliseconds, drawn from the network's seed.
///
/// Packet faults act below TCP: a lost packet is sent again after a timeout and delays everything behind it, an
/// overtaken one delays too, and a duplicate takes up bandwidth. A node sees an ordered stream, or a connection that
/// ends.
public struct Conditions: Sendable, Equatable {
  /// One-way latency between two nodes: one value for each pair, derived from the network's seed.
  public var latency: ClosedRange<Int64> = 5...40
  /// The largest random addition to a message's latency, in microseconds.
  public var jitterMicroseconds: Int64 = 1000
  /// Lost packets, in thousandths.
  public var lossPerMille: Int64 = 0
  /// Duplicated packets, in thousandths.
  public var duplicationPerMille: Int64 = 0
  /// Packets that arrive after later ones, in thousandths.
  public var reorderingPerMille: Int64 = 0
  /// Pairs of nodes with a slow link, in hundredths.
  public var slowLinkPercent: Int64 = 0
  /// Bandwidth of a slow link in each direction, in bytes per second.
  public var slowBytesPerSecond: Int64 = 16_384
  /// Duration of a commit to disk.
  public var commit: ClosedRange<Int64> = 1...8
  /// Whether disks hold writes for as long as the core allows, or write everything at once.
  public var holdsWrites: Bool = false
  /// Duration of verifying an entry.
  public var verification: ClosedRange<Int64> = 0...5
  /// The least time after which a node's timer fires, in milliseconds.
  public var shortestSleep: TimeSpan = 1
  /// Duration of reading one part of an answer to a history request.
  public var serving: ClosedRange<Int64> = 0...3
  /// How long a node collects events before it handles them as a batch.
  public var batching: ClosedRange<Int64> = 0...2
  /// Offset of the nodes' clocks from the true time.
  public var clockOffset: ClosedRange<TimeSpan> = 0...0
  /// Largest drift of the nodes' clocks, in millionths.
  public var clockDriftPerMillion: Int64 = 0

  /// A network without faults.
  public init() {}
}

/// Payload of a network packet, in bytes.
let packetBytes = 1400
/// Bytes that a frame adds to a message: length field and authentication tag.
let frameOverheadBytes = 18
/// Queued bytes at which a connection is closed, as in the product's transport.
let queueLimitBytes = 4 << 20
