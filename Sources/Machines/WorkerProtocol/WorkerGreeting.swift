import Market

/// The first line on each connection to a worker's Unix socket. The worker replies with a ``WorkerAnswer``.
///
/// Every message is one line of JSON. Node and worker are updated separately, so fields are only ever added, and each
/// side skips messages that it does not know.
public enum WorkerGreeting: Hashable, Sendable {
  /// Opens the control connection, on which the node sends ``WorkerCommand``s and the worker ``WorkerMessage``s.
  ///
  /// `nodeIDs` holds the node's id in hexadecimal, followed by the ids of its former keys.
  case control(nodeIDs: [String])
  /// Opens a service of a lease. After the answer, both sides send the service's bytes.
  case stream(WorkerStream)
  /// A request from `p2pnode worker`. One line follows the answer.
  case owner(OwnerRequest)
  /// A greeting in a version that this program does not speak.
  case unsupported(version: Int)

  /// The version in which nodes greet.
  public static let currentVersion = 1
  /// The version of an owner's request.
  private static let ownerVersion = 2
}

extension WorkerGreeting: Codable {
  private enum CodingKeys: CodingKey {
    case version, stream, nodeIds, request
  }

  /// Tells the kind of message by the fields that it has.
  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    let version = try fields.decode(Int.self, forKey: .version)
    if version == Self.ownerVersion, fields.contains(.request) {
      self = .owner(try fields.decode(OwnerRequest.self, forKey: .request))
    } else if version != Self.currentVersion {
      self = .unsupported(version: version)
    } else if let stream = try fields.decodeIfPresent(WorkerStream.self, forKey: .stream) {
      self = .stream(stream)
    } else {
      self = .control(nodeIDs: try fields.decode([String].self, forKey: .nodeIds))
    }
  }

  /// Writes the fields of this kind of message.
  public func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: CodingKeys.self)
    switch self {
    case .control(let nodeIDs):
      try fields.encode(Self.currentVersion, forKey: .version)
      try fields.encode(nodeIDs, forKey: .nodeIds)
    case .stream(let stream):
      try fields.encode(Self.currentVersion, forKey: .version)
      try fields.encode(stream, forKey: .stream)
    case .owner(let request):
      try fields.encode(Self.ownerVersion, forKey: .version)
      try fields.encode(request, forKey: .request)
    case .unsupported(let version): try fields.encode(version, forKey: .version)
    }
  }
}

/// What the machine's owner can ask a running worker.
public enum OwnerRequest: String, Codable, Hashable, Sendable {
  /// Apply the owner's files in the storage now, and reply with a ``WorkerSummary``.
  case status
  /// Run a trial lease now, and reply with a list of ``CheckFinding``.
  case check
}

/// The worker's answer to a greeting.
public struct WorkerAnswer: Codable, Hashable, Sendable {
  /// The refusal for a lease of which the worker has nothing. Renters recognise it, so it is part of the protocol.
  public static let filesGone: String = "the lease does not run, and its files are gone"

  /// Why the worker refuses; nil when it accepts.
  public var error: String?

  /// An answer. After one with an error, the worker closes the connection.
  public init(error: String? = nil) { self.error = error }
}

/// A running worker, as it describes itself to its owner.
public struct WorkerSummary: Codable, Hashable, Sendable {
  /// The path of its storage folder.
  public var storage: String
  /// What the machine can sell.
  public var status: MachineStatus
  /// The machines, if it runs a cluster.
  public var cluster: [ClusterMachineReport]?

  public init(storage: String, status: MachineStatus) {
    self.storage = storage
    self.status = status
  }
}

/// One line of `p2pnode worker --check`.
public struct CheckFinding: Codable, Hashable, Sendable {
  /// How a part of the check came out.
  public enum Verdict: String, Codable, Hashable, Sendable {
    case ok
    /// The machine can sell, but its owner should know.
    case warning
    /// The machine cannot sell.
    case failed
  }

  /// What was checked.
  public var name: String
  /// How it came out.
  public var verdict: Verdict
  /// What was found.
  public var detail: String
  /// The command or action that repairs it; nil when there is nothing to repair.
  public var fix: String?
  /// What each GPU that a trial has measured can promise, by its id.
  public var speeds: [String: MachineSpeed]?
  /// The steps that have led to it, for a report.
  public var record: [String]?

  public init(_ name: String, _ verdict: Verdict, _ detail: String, fix: String? = nil) {
    self.name = name
    self.verdict = verdict
    self.detail = detail
    self.fix = fix
  }
}

extension [CheckFinding] {
  /// The first reason why the machine cannot sell.
  public var firstFailure: CheckFinding? { first { $0.verdict == .failed } }
}
