import Market

/// The node's key and the position of its feed.
public struct KeyDocument: Codable, Hashable, Sendable {
  /// The node's id, which is its public key.
  public var node: String
  /// The node's state, as in its status.
  public var state: StatusDocument.State
  /// The sequence of the next entry of its feed.
  public var sequence: UInt64
  /// The id of the entry before that one.
  public var previous: String
  /// The key that replaced this one. Nil unless the key was rotated.
  public var successor: String?

  public init(node: String, state: StatusDocument.State, sequence: UInt64, previous: String, successor: String?) {
    self.node = node
    self.state = state
    self.sequence = sequence
    self.previous = previous
    self.successor = successor
  }
}

/// The owner's assertion that the node's feed ends with the last entry in its store.
public struct ResumeRequest: Codable, Hashable, Sendable {
  /// The sequence at which the feed ends.
  public var sequence: UInt64

  /// The word that the feed ends at `sequence`.
  public init(sequence: UInt64) { self.sequence = sequence }
}

/// A new key that is to take over: `POST /v1/key/rotate`.
public struct RotationRequest: Codable, Hashable, Sendable {
  /// The new key.
  public var successor: String
  /// The sequence in the old key's feed that the new key has signed for.
  public var sequence: UInt64
  /// The id of the entry before that one, as the new key has signed.
  public var previous: String
  /// The new key's signature over the handover.
  public var signature: String
  /// Whether to abandon leases and payments that are in progress. Without it, they make the request fail.
  @OmittedIfFalse public var force: Bool = false

  /// A request that `successor` takes over.
  public init(successor: String, sequence: UInt64, previous: String, signature: String, force: Bool = false) {
    self.force = force
    self.successor = successor
    self.sequence = sequence
    self.previous = previous
    self.signature = signature
  }
}

/// A key that has taken over: the answer to `POST /v1/key/rotate`.
public struct RotationDocument: Codable, Hashable, Sendable {
  /// The old key.
  public var node: String
  /// The new key.
  public var successor: String
  /// The sequence of the old feed's last entry.
  public var sequence: UInt64

  public init(node: String, successor: String, sequence: UInt64) {
    self.node = node
    self.successor = successor
    self.sequence = sequence
  }
}

extension API {
  /// The node's key and the end of its feed.
  public static let key = APIRoute<NoBody, KeyDocument>(.get, "key")
  /// Confirms where the node's feed ends.
  public static let resumeKey = APIRoute<ResumeRequest, KeyDocument>(.post, "key/resume", repetition: .restartable)
  /// Hands the node's feed over to a new key.
  public static let rotateKey = APIRoute<RotationRequest, RotationDocument>(
    .post, "key/rotate", repetition: .restartable, need: .book)
}
