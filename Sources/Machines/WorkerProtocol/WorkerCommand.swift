import Market

/// What the node wants of its worker.
public enum WorkerCommand: Hashable, Sendable {
  /// Run a lease. If it already runs with another setup, restart it with this one.
  case prepare(WorkerLease)
  /// Stop and wipe the lease with this id.
  case stop(lease: WorkerLeaseID)
  /// Warn a running lease that it is interrupted, and stop it at this time. A restored node may not know its setup.
  case interrupt(lease: WorkerLeaseID, endMs: Timestamp)
  /// Allow idle work on these GPUs while no lease has them. The work ends unless the node repeats this.
  case allowIdleWork(gpus: [String])
  /// Download these images for leases that start later, in this order, and keep them. Replaces the previous list.
  case prefetch(images: [String])
  /// Keep leases away from these public addresses of the machine's router. Replaces the previous list.
  case router(addresses: [String])
  /// Measure each GPU again when it is free.
  case measure
  /// A command from a newer node.
  case unknown
}

/// A command as it is sent.
public struct TimedCommand: Hashable, Sendable {
  /// The command.
  public var command: WorkerCommand
  /// The node's time in milliseconds since 1970. The node compares its clock with its peers', so the worker follows it.
  public var nowMs: Timestamp?

  /// A command that is sent at a time.
  public init(_ command: WorkerCommand, nowMs: Timestamp? = nil) {
    self.command = command
    self.nowMs = nowMs
  }
}

extension TimedCommand: Codable {
  private enum CodingKeys: CodingKey {
    case prepare, stop, interrupt, endMs, idle, prefetch, router, measure, nowMs
  }

  /// Tells the kind of message by the fields that it has.
  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    nowMs = try fields.decodeIfPresent(Timestamp.self, forKey: .nowMs)
    if let lease = try fields.decodeIfPresent(WorkerLease.self, forKey: .prepare) {
      command = .prepare(lease)
    } else if let lease = try fields.decodeIfPresent(WorkerLeaseID.self, forKey: .stop) {
      command = .stop(lease: lease)
    } else if let lease = try fields.decodeIfPresent(WorkerLeaseID.self, forKey: .interrupt) {
      command = .interrupt(lease: lease, endMs: try fields.decode(Timestamp.self, forKey: .endMs))
    } else if let gpus = try fields.decodeIfPresent([String].self, forKey: .idle) {
      command = .allowIdleWork(gpus: gpus)
    } else if let images = try fields.decodeIfPresent([String].self, forKey: .prefetch) {
      command = .prefetch(images: images)
    } else if let addresses = try fields.decodeIfPresent([String].self, forKey: .router) {
      command = .router(addresses: addresses)
    } else if fields.contains(.measure) {
      command = .measure
    } else {
      command = .unknown
    }
  }

  /// Writes the fields of this kind of message.
  public func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: CodingKeys.self)
    try fields.encodeIfPresent(nowMs, forKey: .nowMs)
    switch command {
    case .prepare(let lease): try fields.encode(lease, forKey: .prepare)
    case .stop(let lease): try fields.encode(lease, forKey: .stop)
    case .interrupt(let lease, let endMs):
      try fields.encode(lease, forKey: .interrupt)
      try fields.encode(endMs, forKey: .endMs)
    case .allowIdleWork(let gpus): try fields.encode(gpus, forKey: .idle)
    case .prefetch(let images): try fields.encode(images, forKey: .prefetch)
    case .router(let addresses): try fields.encode(addresses, forKey: .router)
    case .measure: try fields.encode(true, forKey: .measure)
    case .unknown: break
    }
  }
}

/// A lease as its worker knows it.
public struct WorkerLease: Codable, Hashable, Sendable {
  /// The lease's id in hexadecimal.
  public var lease: WorkerLeaseID
  /// The renter's id in hexadecimal, for the worker's history.
  public var renter: String?
  /// How many GPUs it gets.
  public var gpus: Int64
  /// The ids of the GPUs from which the worker chooses them.
  public var among: [String]
  /// The machine of a cluster that has these GPUs.
  public var machine: String?
  /// When it ends by itself, in milliseconds since 1970.
  public var endMs: Timestamp
  /// What the renter wants to run.
  public var setup: LeaseSetupDocument
  /// The id of the lease whose container and files this one takes over; nil for a new start.
  public var after: WorkerLeaseID?
  /// The ended leases whose ``KeptDisk`` it may get, the best first; nil once its renter has accepted the machine.
  public var resumes: [WorkerLeaseID]?
  /// For how many milliseconds after its end the renter can fetch `/workspace`; nil when it is wiped at once.
  public var fetchMs: TimeSpan?
  /// `true` while its processes are to be frozen.
  @OmittedIfFalse public var isPaused: Bool = false
  /// `true` once the provider has given notice. `endMs` is then no later than the end of the notice.
  @OmittedIfFalse public var isInterrupted: Bool = false
  /// `true` if the renter has used the machine, so that the worker should have its files.
  @OmittedIfFalse public var hasFiles: Bool = false
  /// The disk that the renter was promised. A new disk has at least this size, even if the lease's share is now smaller.
  public var minimumDiskBytes: Int64?

  /// A lease on `gpus` of the GPUs with the ids `among`.
  public init(
    lease: WorkerLeaseID, gpus: Int64, among: [String], endMs: Timestamp, setup: LeaseSetupDocument,
    after: WorkerLeaseID? = nil
  ) {
    self.lease = lease
    self.gpus = gpus
    self.among = among
    self.endMs = endMs
    self.setup = setup
    self.after = after
  }

  /// Marks it as interrupted by a notice that ends at a time.
  public mutating func interrupt(atMs noticeEndMs: Timestamp) {
    isInterrupted = true
    endMs = min(endMs, noticeEndMs)
  }
}

/// Marks what a worker knows a lease by.
public enum WorkerLeaseTag {}
/// The digits by which a worker knows a lease or its folder. A node gives it those of the trade's id.
public typealias WorkerLeaseID = TextID<WorkerLeaseTag>
