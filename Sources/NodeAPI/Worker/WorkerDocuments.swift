/// The first line that a node sends on each connection to its worker's Unix socket. The worker answers with a
/// ``WorkerAnswer``. Each document is a line of JSON.
///
/// A connection without ``stream`` is the control connection: the node then sends ``WorkerCommand``s, and the worker
/// ``WorkerReportDocument``s. A worker has one control connection; a new one ends the one before. After the answer on a
/// connection with ``stream`` both sides send the service's bytes.
public struct WorkerGreeting: Codable, Hashable, Sendable {
  /// The version of what is said here, ``currentVersion``.
  public var version: Int
  /// What the connection carries; nil for the control connection.
  public var stream: WorkerStream?

  /// The version that this program speaks.
  public static let currentVersion = 1

  /// A greeting in the current version.
  public init(stream: WorkerStream? = nil) {
    version = Self.currentVersion
    self.stream = stream
  }
}

/// A service of a lease's container.
public struct WorkerStream: Codable, Hashable, Sendable {
  /// What a container serves.
  public enum Service: String, Codable, Hashable, Sendable, CaseIterable {
    /// Its ssh server.
    case ssh
    /// Takes a ``GPUCheckRequest`` as a line, and answers with a ``GPUCheckDocument`` as a line and the products.
    case check
    /// A line that names this start of the container, then what the start command writes, until the container ends.
    case log
    /// A list of ``GPULoadDocument`` as a line.
    case load
  }

  /// The lease's id in hexadecimal.
  public var lease: String
  /// The service.
  public var service: Service

  /// A service of a lease.
  public init(lease: String, service: Service) {
    self.lease = lease
    self.service = service
  }
}

/// The worker's answer to a greeting.
public struct WorkerAnswer: Codable, Hashable, Sendable {
  /// Why the worker refuses; nil when it does not.
  public var error: String?

  /// An answer; with an error the worker closes the connection.
  public init(error: String? = nil) { self.error = error }
}

/// What the node wants of the worker: one of ``prepare``, ``stop`` and ``idle``.
public struct WorkerCommand: Codable, Hashable, Sendable {
  /// A lease to run. If it runs already with another setup, the worker starts it anew with this one.
  public var prepare: WorkerLease?
  /// The id of a lease to stop and to wipe.
  public var stop: String?
  /// The GPUs that may do idle work while no lease has them. The node repeats this, or the work ends.
  public var idle: [String]?
  /// The time by the node's clock, which it compares with its peers'. The worker goes by it.
  public var nowMs: Int64?

  /// Runs a lease.
  public init(prepare: WorkerLease) { self.prepare = prepare }
  /// Stops a lease.
  public init(stop: String) { self.stop = stop }

  /// Allows idle work.
  public init(idle: [String]) { self.idle = idle }
}

/// A lease as its worker knows it.
public struct WorkerLease: Codable, Hashable, Sendable {
  /// The lease's id in hexadecimal.
  public var lease: String
  /// How many GPUs it gets.
  public var gpus: Int64
  /// The ids of the GPUs of which it gets them.
  public var among: [String]
  /// When it ends by itself, in milliseconds since 1970.
  public var endMs: Int64
  /// What the renter wants to run.
  public var setup: LeaseSetupDocument
  /// The id of a lease: with its machine and its files this one goes on when that one is over. Left out: a new start.
  public var after: String?
  /// For how many milliseconds after its end the renter can fetch `/workspace`; nil when it is wiped at once.
  public var fetchMs: Int64?
  /// `true` while its processes are to stand still.
  public var isPaused: Bool?

  /// A lease on `gpus` of the GPUs with the ids `among`.
  public init(
    lease: String, gpus: Int64, among: [String], endMs: Int64, setup: LeaseSetupDocument, after: String? = nil
  ) {
    self.lease = lease
    self.gpus = gpus
    self.among = among
    self.endMs = endMs
    self.setup = setup
    self.after = after
  }
}

/// What the worker tells the node on the control connection. The first report has ``gpus`` and ``running``; so has one
/// after each change of the machine's GPUs. ``meters`` come every second, before that first report and before
/// a lease is reported as over. Every other report is about one ``lease``.
public struct WorkerReportDocument: Codable, Hashable, Sendable {
  /// What became of a lease.
  public enum Outcome: String, Codable, Hashable, Sendable {
    /// It runs on ``WorkerReportDocument/gpus``.
    case prepared
    /// Its GPUs are not free yet.
    case busy
    /// It cannot run, for ``WorkerReportDocument/reason``.
    case failed
    /// It does not run any more, and its GPUs are free.
    case stopped
  }

  /// The lease's id in hexadecimal; nil in a report about the machine.
  public var lease: String?
  /// What became of the lease.
  public var outcome: Outcome?
  /// For people: why the lease failed or stopped.
  public var reason: String?
  /// The GPUs of the lease, or all of the machine.
  public var gpus: [LeasedGPUDocument]?
  /// In a report about the machine: the leases that run, with the ids of their GPUs.
  public var running: [String: [String]]?
  /// The meters of the leases, by their ids.
  public var meters: [String: LeaseMeter]?
  /// With the meters: the machine's name.
  public var machine: String?
  /// With the meters: what each GPU does.
  public var uses: [GPUUseDocument]?

  /// A report of the meters.
  public init(meters: [String: LeaseMeter], machine: String, uses: [GPUUseDocument]) {
    self.uses = uses
    self.meters = meters
    self.machine = machine
  }

  /// A report about the machine.
  public init(gpus: [LeasedGPUDocument], running: [String: [String]]) {
    self.gpus = gpus
    self.running = running
  }

  /// A report about a lease.
  public init(lease: String, _ outcome: Outcome, reason: String? = nil, gpus: [LeasedGPUDocument]? = nil) {
    self.lease = lease
    self.outcome = outcome
    self.reason = reason
    self.gpus = gpus
  }
}

/// What a renter's node wants to have checked.
public struct GPUCheckRequest: Codable, Hashable, Sendable {
  /// The seed of the capacity check; nil to have the GPUs only named.
  public var seed: UInt64?

  /// A request.
  public init(seed: UInt64?) { self.seed = seed }
}

/// What was found inside a lease's container.
public struct GPUCheckDocument: Codable, Hashable, Sendable {
  /// The GPUs that it has.
  public var gpus: [LeasedGPUDocument]

  /// What did not work; nil when everything did.
  public var problem: String?

  /// The result of a check.
  public init(gpus: [LeasedGPUDocument], problem: String? = nil) {
    self.gpus = gpus
    self.problem = problem
  }
}
