import Gossip
import Market
import NodeCrypto

/// Owners whose orders are not taken, because they have fallen silent or have a false checkpoint.
struct StaleOwners: Sendable {
  /// How often the feeds are looked through.
  static let checkMilliseconds: TimeSpan = 1000

  var owners: Set<NodeID> = []
  /// When ``owners`` was worked out.
  var checkedAt = Timestamp.zero
}

/// Why this node takes no orders of an owner now.
public struct Staleness: Hashable, Sendable {
  /// The kinds of reasons. The API names them by their raw values.
  public enum Reason: String, Sendable {
    /// The owner has said goodbye, or has shown no sign of life for too long: see ``Liveness``.
    case silent
    /// The owner is absent from the ``RollCall``, or one of the ``SilentMakers``.
    case noAnswer = "no_answer"
    /// A checkpoint in the owner's feed contradicts the entries before it.
    case falseCheckpoint = "false_checkpoint"
  }

  public let reason: Reason
  /// When this node tries the owner's orders again; nil where that depends on the owner.
  public let until: Timestamp?
}

extension Feeds {
  /// Whether a checkpoint of an author contradicts its entries before it. Its orders are not taken.
  func isDoubted(_ author: NodeID) -> Bool { feed(of: author)?.isDoubted == true }

  func hasSaidGoodbye(_ author: NodeID) -> Bool { feed(of: author)?.hasSaidGoodbye == true }

  /// The time of an author's last entry or heartbeat.
  func lastSignOfLife(of author: NodeID) -> Timestamp { feed(of: author)?.lastSignOfLife ?? .zero }
}
