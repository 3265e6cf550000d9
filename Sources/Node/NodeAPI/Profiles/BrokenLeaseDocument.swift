import Market

/// The proof of a broken lease as a file that anyone can check offline.
public struct BrokenLeaseDocument: Codable, Hashable, Sendable {
  /// The file's format.
  public static let format = "p2pnode-broken-lease-v1"

  /// What the proof says, for reading. `verify` recomputes it and refuses a difference.
  public struct Decoded: Codable, Hashable, Sendable {
    /// The trade's id.
    public var trade: String
    /// The node that failed to deliver.
    public var provider: String
    /// The node that had rented the GPUs.
    public var renter: String
    /// The id of the GPUs' class.
    public var gpuClass: String
    /// The number of GPUs.
    public var gpus: Int64
    /// When the lease was ended.
    public var endedMs: Timestamp
    /// Why, for people. It includes the note of the party that ended the lease.
    public var reason: String

    /// What a proof says.
    public init(
      trade: String, provider: String, renter: String, gpuClass: String, gpus: Int64, endedMs: Timestamp, reason: String
    ) {
      self.trade = trade
      self.provider = provider
      self.renter = renter
      self.gpuClass = gpuClass
      self.gpus = gpus
      self.endedMs = endedMs
      self.reason = reason
    }
  }

  /// `p2pnode-broken-lease-v1`.
  public var format: String
  /// The network id in hexadecimal.
  public var network: String
  /// The encoded bulletin in base64.
  public var proof: String
  /// The contents in readable form.
  public var decoded: Decoded

  /// A proof's file; nothing is checked.
  public init(network: String, proof: String, decoded: Decoded) {
    format = Self.format
    self.network = network
    self.proof = proof
    self.decoded = decoded
  }
}

extension API {
  /// The proofs that a provider broke leases.
  public static let brokenLeases = APIRoute<NoBody, [BrokenLeaseDocument]>(
    .get, "records/:node/broken-leases", need: .book)
}
