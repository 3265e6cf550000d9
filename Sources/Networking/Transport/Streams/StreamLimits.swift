import NodeCrypto

/// Counts streams against their limits, from the end of their handshake to their own. All operations are O(1).
struct StreamLimits {
  /// The open streams.
  private(set) var count = 0

  private let maximum: Int
  private let maximumPerNode: Int
  private var counts: [NodeID: Int] = [:]

  /// No stream yet.
  init(_ configuration: TransportConfiguration) {
    maximum = configuration.maximumStreams
    maximumPerNode = configuration.maximumStreamsPerNode
  }

  /// Counts a stream with `node`.
  ///
  /// - Throws: `tooManyStreams`, `tooManyStreamsWithNode`.
  mutating func admit(_ node: NodeID) throws(DisconnectReason) {
    guard count < maximum else { throw .tooManyStreams(limit: maximum) }
    let nodeCount = counts[node, default: 0]
    guard nodeCount < maximumPerNode else { throw .tooManyStreamsWithNode(limit: maximumPerNode) }
    count += 1
    counts[node] = nodeCount + 1
  }

  /// Counts the end of a stream with `node`.
  mutating func release(_ node: NodeID) {
    guard let nodeCount = counts[node] else { preconditionFailure("a stream was released twice") }
    count -= 1
    counts[node] = nodeCount == 1 ? nil : nodeCount - 1
  }
}
