import Market

/// A proof of fraud as a file, which anybody can check offline: an element of `GET /v1/proofs`.
public struct FraudProofDocument: Codable, Hashable, Sendable {
  /// The file's format.
  public static let format = "p2pnode-fraud-v1"

  /// The contents of the proof in readable form. `verify` recomputes them and rejects any difference.
  public struct Decoded: Codable, Hashable, Sendable {
    /// The node id of the author who committed it.
    public var author: String
    /// `fork`, `backdated`, `phantom-accept`, `phantom-confirm`, `overfill` or `false-checkpoint`.
    public var kind: String
    /// The first entry of the author's feed that no longer counts.
    public var sequence: UInt64
    /// The time of that entry.
    public var timeMs: Timestamp
    /// The number of the author's entries in the proof.
    public var entries: Int

    /// What a proof says.
    public init(author: String, kind: String, sequence: UInt64, timeMs: Timestamp, entries: Int) {
      self.author = author
      self.kind = kind
      self.sequence = sequence
      self.timeMs = timeMs
      self.entries = entries
    }
  }

  /// `p2pnode-fraud-v1`.
  public var format: String
  /// The network id in hexadecimal.
  public var network: String
  /// The network's genesis file in base64. Its rules determine what counts as fraud.
  public var genesis: String
  /// The encoded proof in base64.
  public var proof: String
  /// The contents in readable form.
  public var decoded: Decoded

  /// A proof's file; nothing is checked.
  public init(network: String, genesis: String, proof: String, decoded: Decoded) {
    format = Self.format
    self.network = network
    self.genesis = genesis
    self.proof = proof
    self.decoded = decoded
  }
}

extension API {
  /// The proofs of fraud.
  public static let proofs = APIRoute<NoBody, [FraudProofDocument]>(.get, "proofs")
}
