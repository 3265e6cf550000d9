import Market

/// What a node has published about itself, as returned by `GET /v1/profiles/{node}`.
public struct ProfileDocument: Codable, Hashable, Sendable {
  /// The resources that come with the GPUs of one class.
  public struct ClassMachine: Codable, Hashable, Sendable {
    /// The id of the class.
    public var gpuClass: String
    /// The resources per GPU.
    public var machine: MachineDocument

    public init(gpuClass: String, machine: MachineDocument) {
      self.gpuClass = gpuClass
      self.machine = machine
    }
  }

  /// The node's id.
  public var node: String
  /// Whether it is this node.
  public var own: Bool
  /// What the node calls itself.
  public var name: String?
  /// When the node signed the profile. Nil if no profile is known, and then the lists are empty.
  public var signedMs: Timestamp?
  /// The resources that come with the GPUs of each class that it sells.
  public var machines: [ClassMachine] = []
  /// How it sells to a node that it does not know; nil if it does not say.
  public var terms: ProviderTermsDocument?
  /// How many resales, shares and pledges bind it. Nil if there have never been any.
  public var claims: Int64?
  /// The maximum part of its earnings that revenue shares take, in basis points. Nil if it has never had a claim.
  public var promisedBasisPoints: Int64?
  /// The node's own count of its interruptions in the last week. Nil if it reports no interruptible leases.
  public var interruptions: Int64?
  /// Where it can be dialled.
  public var addresses: [String] = []
  /// The nodes that relay connections to it.
  public var relays: [String] = []

  /// The document of a node whose profile is not known.
  public init(node: String, own: Bool) {
    self.node = node
    self.own = own
  }
}

extension API {
  /// This node's profile.
  public static let ownProfile = APIRoute<NoBody, ProfileDocument>(.get, "profiles")
  /// Any provider's profile.
  public static let profile = APIRoute<NoBody, ProfileDocument>(.get, "profiles/:node", access: .token, need: .book)
  /// The median promise of the providers that offer a class, by its id.
  public static let medianSpeeds = APIRoute<NoBody, [String: MachineSpeed]>(.get, "speeds", access: .token, need: .book)
}
