import NodeCrypto

/// For each key that took over from another, the key before it.
public struct Predecessors: Hashable, Sendable {
  /// How many earlier keys count for one: whoever looks up its names walks the whole chain.
  public static let maximumCount = 16

  /// Its order differs from process to process: it is looked up or sorted, never just iterated.
  private var byKey: [NodeID: NodeID] = [:]

  /// An empty table.
  public init() {}

  /// The key before `key`.
  public subscript(key: NodeID) -> NodeID? {
    get { byKey[key] }
    set { byKey[key] = newValue }
  }

  /// Every key that took over, with the one before it, ascending. O(n log n).
  public var sorted: [(key: NodeID, before: NodeID)] {
    byKey.map { (key: $0.key, before: $0.value) }.sorted { $0.key < $1.key }
  }

  /// `key` and those before it, the newest first, each once.
  public func names(of key: NodeID) -> [NodeID] {
    var names = [key]
    while names.count <= Self.maximumCount, let next = byKey[names[names.count - 1]], !names.contains(next) {
      names.append(next)
    }
    return names
  }
}
