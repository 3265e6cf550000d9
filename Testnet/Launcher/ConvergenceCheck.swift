import NodeAPI
import NodeClient

/// Decides from repeated looks at all nodes whether they agree: no trade is undecided, all books are equal, and no node
/// lacks an entry.
///
/// Nodes publish ticks all the time, so their numbers of entries always grow. Therefore every node must have at least
/// as many entries as any node had at the look before.
struct ConvergenceCheck {
  /// A node's status, or why it did not answer.
  struct Answer {
    /// The node's number.
    let node: Int
    /// Its status.
    let status: Result<StatusDocument, NodeClientError>
  }

  private var previous: [Int: StatusDocument] = [:]

  /// A check before its first look.
  init() {}

  /// Compares all nodes.
  ///
  /// - Parameter answers: one of each node, always in the same order.
  /// - Returns: what is still in doubt, in sentences; empty when the nodes agree, everything is decided, and nothing
  ///   has changed since the look before.
  mutating func look(at answers: [Answer]) -> [String] {
    var doubts: [String] = []
    var current: [(node: Int, status: StatusDocument)] = []
    for answer in answers {
      switch answer.status {
      case .success(let status): current.append((answer.node, status))
      case .failure(let error): doubts.append("node \(answer.node) is not responding: \(error)")
      }
    }
    for (node, status) in current {
      if status.state != .running { doubts.append("node \(node) is \(status.state)") }
      if let trouble = status.trouble { doubts.append("node \(node): \(trouble)") }
      if status.undecided > 0 {
        doubts.append("node \(node) has \(status.undecided) proposed trades that are not decided yet")
      }
    }
    doubts += Self.difference("book digest", current.map { ($0.node, String($0.status.bookDigest?.prefix(10) ?? "")) })
    doubts += Self.difference("number of settled trades", current.map { ($0.node, String($0.status.trades)) })
    doubts += changes(current)
    previous = Dictionary(uniqueKeysWithValues: current.map { ($0.node, $0.status) })
    return doubts
  }

  private func changes(_ current: [(node: Int, status: StatusDocument)]) -> [String] {
    let entries = previous.values.map(\.entries).max() ?? 0
    return current.compactMap { node, status in
      guard let before = previous[node] else { return "node \(node) has been checked only once" }
      if status.bookDigest == nil || before.bookDigest != status.bookDigest || before.trades != status.trades {
        return "node \(node)'s book has just changed"
      }
      return status.entries < entries ? "node \(node) has \(status.entries) entries of \(entries)" : nil
    }
  }

  private static func difference(_ name: String, _ values: [(node: Int, value: String)]) -> [String] {
    guard let first = values.first, values.contains(where: { $0.value != first.value }) else { return [] }
    return ["the \(name) differs: " + values.map { "node \($0.node) \($0.value)" }.joined(separator: ", ")]
  }
}
