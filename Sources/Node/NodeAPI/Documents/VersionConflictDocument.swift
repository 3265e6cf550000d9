/// A node with which this one cannot work, because one of the two is too old.
public struct VersionConflictDocument: Codable, Hashable, Sendable {
  /// That node's id.
  public var node: String
  /// The name and version of its software, in its own words.
  public var agent: String
  /// Why it has refused this node, in its own words. Nil if this node has refused it, so that it has to be upgraded.
  public var refusal: String?

  public init(node: String, agent: String, refusal: String?) {
    self.node = node
    self.agent = agent
    self.refusal = refusal
  }

  /// Who has to upgrade, in a sentence without a full stop.
  public var text: String {
    let other = "node \(node.prefix(10)) runs \(agent.isEmpty ? "an unnamed program" : agent)"
    guard let refusal else { return "\(other), and must be upgraded" }
    return "\(other), and says that this node must be upgraded: \(refusal)"
  }
}
