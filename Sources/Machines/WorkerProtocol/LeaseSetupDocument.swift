/// What a renter wants to run: the body of `PUT /v1/leases/{id}/setup`.
public struct LeaseSetupDocument: Codable, Hashable, Sendable {
  /// The image, with its registry and tag; nil for the provider's own.
  public var image: String?
  /// The start command, carried out by the image's shell; nil for none but the ssh server.
  public var command: String?
  /// Variables for the start command and for shells.
  public var environment: [String: String]?
  /// The public ssh keys that may come in, each as a line of `authorized_keys`.
  public var keys: [String]
  /// A name that the renter chooses. Its leases with one provider that have the same name reach each other over the
  /// network, and fail together. Only a provider whose terms say `connects_leases` takes it.
  public var group: String?
  /// `true` lets the lease run while the renter's node is off. Only a provider whose terms have `unattended_keep_ms` takes it.
  public var unattended: Bool?

  public init(image: String? = nil, command: String? = nil, environment: [String: String]? = nil, keys: [String] = []) {
    self.image = image
    self.command = command
    self.environment = environment
    self.keys = keys
  }
}

extension LeaseSetupDocument {
  /// What the names of the program's own variables begin with.
  public static let reservedPrefix: String = "P2PNODE_"
  /// The variable by which a job marks its machines.
  public static let jobVariable: String = "P2PNODE_JOB"

  /// Whether a job or a service runs the lease.
  public var isForJob: Bool { environment?[Self.jobVariable] != nil }

  /// Whether a change to this setup stops what runs. Keys and forwarded ports do not.
  public func restartsContainer(after former: LeaseSetupDocument) -> Bool {
    let onlyForNodes = [LeaseTool.variable, IdleLimit.variable]
    let variables = [self, former].map { ($0.environment ?? [:]).filter { !onlyForNodes.contains($0.key) } }
    return image != former.image || command != former.command || group != former.group || variables[0] != variables[1]
  }
}
