import Market
import NodeCrypto

/// The services in the node's data directory.
public struct ServicesDocument: Codable, Hashable, Sendable {
  /// The services, by name.
  public var services: [ServiceDocument]
  /// Why each of the other services cannot be read. Absent if there are none.
  public var unreadable: [String]?

  public init(services: [ServiceDocument]) { self.services = services }
}

/// A service, as printed by `p2pnode services --json`. It never contains its key or its variables.
public struct ServiceDocument: Codable, Hashable, Sendable {
  /// Where it is in its life.
  public enum State: String, OpenEnum {
    case starting, updating, ready, degraded, asleep, waking, stopping, stopped, failed, unknown
  }

  /// The service's name.
  public var name: String
  /// Where it listens.
  public var url: String
  /// How it is doing. It is `degraded` while fewer replicas are ready than are wanted. It is `unknown` while its
  /// process is not running or cannot write its state.
  public var state: State
  /// The version that its replicas should run. Absent if none works.
  public var version: Int?
  /// How many replicas it should have now.
  public var wantedReplicas = 0
  /// Its replicas, oldest first.
  public var replicas: [ReplicaDocument] = []
  /// The requests that it has accepted since its process started.
  public var requests = 0
  /// Those that got no answer, a broken one or a status of 500 or more.
  public var errors = 0
  /// How long it last took to wake up; nil if it never has.
  public var lastWakeUpMs: TimeSpan?
  /// The currency of the amounts.
  public var currency = ""
  /// What its jobs have cost in all, without the time that stopping now would save.
  public var spentMicros: Int64 = 0
  /// The most that it may spend in one period.
  public var budgetMicros: Int64 = 0
  /// The length of that period.
  public var budgetPeriodMs: TimeSpan = 0
  /// What its owner should act on, in words.
  public var warnings: [String] = []

  /// A service without replicas.
  public init(name: String, url: String, state: State) {
    self.name = name
    self.url = url
    self.state = state
  }
}

/// One job that runs a service's server.
public struct ReplicaDocument: Codable, Hashable, Sendable {
  /// Where it is in its life.
  public enum State: String, OpenEnum {
    case waiting, starting, ready, failing, unresponsive, paused, draining, stopping, unknown
  }

  /// The id of its job.
  public var job: JobID
  /// The version of the service that it runs.
  public var version: Int
  /// Only a replica that is `ready` gets requests. One that is `failing` gets an occasional one.
  public var state: State
  /// Its provider's id. Absent until it has a machine.
  public var provider: NodeID?
  /// The round trip to its provider when it became ready.
  public var roundTripMs: TimeSpan?
  /// A moving average of the time until its answers begin. Absent before the first.
  public var latencyMs: TimeSpan?
  /// The requests that it is serving.
  public var openRequests = 0
  /// All requests that it has got.
  public var requests = 0
  /// Those that have failed at this replica.
  public var errors: Int?
  /// Why its probe fails, or else why the last of those requests has failed; nil if there is nothing to say.
  public var problem: String?
  /// What its machine costs an hour; 0 while it is paused, draining or stopping.
  public var hourlyMicros: Int64 = 0
  /// The last thing that happened to its job, in words.
  public var note = ""

  /// A replica without a machine.
  public init(job: JobID, version: Int, state: State) {
    self.job = job
    self.version = version
    self.state = state
  }
}

extension ServiceDocument {
  /// The replicas that get requests.
  public var readyReplicas: [ReplicaDocument] { replicas.filter { $0.state == .ready } }
  /// What all replicas cost an hour.
  public var hourlyMicros: Int64 { replicas.map(\.hourlyMicros).reduce(0, +) }
}

extension API {
  /// The services that were started from the node's directory.
  public static let services = APIRoute<NoBody, ServicesDocument>(.get, "services")
}
