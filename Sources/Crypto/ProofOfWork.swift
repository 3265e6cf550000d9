/// Keys are free, so nodes that run out of room for new keys prefer those that took some work to find.
///
/// The work is in the key itself. A node can therefore rank a feed by its author's id, before it fetches anything.
public enum ProofOfWork {
  /// The zero bits with which the hash of such a key begins. Finding one takes a fraction of a second.
  public static let zeroBits = 12

  private static let prefix = Array("p2pnode/work/v1\0".utf8)

  /// Whether a node's key carries the work.
  public static func isCarried(by node: NodeID) -> Bool {
    let hash: Digest = Blake2b.hash(prefix + node.bytes)
    return hash.word0.leadingZeroBitCount >= zeroBits
  }

  /// The first identity from `next` whose key carries the work.
  public static func identity(from next: () -> Identity = Identity.generate) -> Identity {
    while true {
      let candidate = next()
      if isCarried(by: candidate.nodeID) { return candidate }
    }
  }
}
