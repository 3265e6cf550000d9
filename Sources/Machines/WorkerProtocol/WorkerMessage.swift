/// What the worker tells the node on the control connection.
public enum WorkerMessage: Hashable, Sendable {
  /// Sent once the worker knows its GPUs, and again after each change.
  case machine(MachineReport)
  /// Sent every second (by a large cluster less often), before the first report about the machine, and before a lease is reported as over.
  case meters(MeterReport)
  /// What became of the lease with this id.
  case lease(WorkerLeaseID, LeaseOutcome)
  /// A message from a newer worker.
  case unknown
}

/// What the machine has.
public struct MachineReport: Hashable, Sendable {
  /// The GPUs that the owner rents out or that leases hold. ``status`` says which of them can be sold now.
  public var gpus: [LeasedGPUDocument]
  /// The leases that run, with the ids of their GPUs.
  public var running: [WorkerLeaseID: [String]]
  /// What the machine can sell.
  public var status: MachineStatus
  /// The machines, if the worker runs a cluster. ``status`` is then about the cluster as a whole.
  public var cluster: [ClusterMachineReport]?

  public init(gpus: [LeasedGPUDocument], running: [WorkerLeaseID: [String]], status: MachineStatus) {
    self.gpus = gpus
    self.running = running
    self.status = status
  }
}

/// What leases and GPUs have done.
public struct MeterReport: Hashable, Sendable {
  /// The meters of the leases, by their ids.
  public var meters: [WorkerLeaseID: LeaseMeter]
  /// The machine's name; empty for a cluster.
  public var machine: String
  /// What each GPU does; nil if that is as in the last report.
  public var uses: [GPUUseDocument]?

  public init(meters: [WorkerLeaseID: LeaseMeter], machine: String, uses: [GPUUseDocument]?) {
    self.meters = meters
    self.machine = machine
    self.uses = uses
  }
}

/// What became of a lease.
public enum LeaseOutcome: Hashable, Sendable {
  /// It runs on these GPUs.
  case prepared([LeasedGPUDocument])
  /// It cannot start yet. The node asks again.
  case busy(reason: String)
  /// The machine cannot run it.
  case failed(reason: String)
  /// It cannot run, and the renter may have caused that.
  case unrunnable(reason: String)
  /// It no longer runs, and its GPUs are free.
  case stopped(reason: String?)
}

extension WorkerMessage: Codable {
  private enum CodingKeys: CodingKey {
    case lease, outcome, reason, gpus, running, status, meters, machine, uses, mayBeRenter, cluster
  }

  private enum OutcomeName: String, Codable {
    case prepared, busy, failed, stopped
  }

  private static let tooOld: MachineStatus = MachineStatus(
    .broken(cause: "the worker is too old for this node", fix: "upgrade p2pnode, and restart the worker"))

  /// Tells the kind of message by the fields that it has.
  public init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: CodingKeys.self)
    if let meters = try fields.decodeIfPresent([WorkerLeaseID: LeaseMeter].self, forKey: .meters) {
      let machine = try fields.decodeIfPresent(String.self, forKey: .machine) ?? ""
      let uses = try fields.decodeIfPresent([GPUUseDocument].self, forKey: .uses)
      self = .meters(MeterReport(meters: meters, machine: machine, uses: uses))
    } else if let running = try fields.decodeIfPresent([WorkerLeaseID: [String]].self, forKey: .running) {
      let gpus = try fields.decode([LeasedGPUDocument].self, forKey: .gpus)
      let status = try fields.decodeIfPresent(MachineStatus.self, forKey: .status) ?? Self.tooOld
      var report = MachineReport(gpus: gpus, running: running, status: status)
      report.cluster = try fields.decodeIfPresent([ClusterMachineReport].self, forKey: .cluster)
      self = .machine(report)
    } else if let lease = try fields.decodeIfPresent(WorkerLeaseID.self, forKey: .lease) {
      self = try Self.outcome(in: fields).map { .lease(lease, $0) } ?? .unknown
    } else {
      self = .unknown
    }
  }

  private static func outcome(in fields: KeyedDecodingContainer<CodingKeys>) throws -> LeaseOutcome? {
    let name = try fields.decodeIfPresent(String.self, forKey: .outcome)
    let reason = try fields.decodeIfPresent(String.self, forKey: .reason)
    switch name.flatMap(OutcomeName.init) {
    case .prepared: return .prepared(try fields.decode([LeasedGPUDocument].self, forKey: .gpus))
    case .busy: return .busy(reason: reason ?? "")
    case .failed:
      let mayBeRenter = try fields.decodeIfPresent(Bool.self, forKey: .mayBeRenter) ?? false
      return mayBeRenter ? .unrunnable(reason: reason ?? "") : .failed(reason: reason ?? "")
    case .stopped: return .stopped(reason: reason)
    case nil: return nil
    }
  }

  /// Writes the fields of this kind of message.
  public func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: CodingKeys.self)
    switch self {
    case .machine(let report):
      try fields.encode(report.gpus, forKey: .gpus)
      try fields.encode(report.running, forKey: .running)
      try fields.encode(report.status, forKey: .status)
      try fields.encodeIfPresent(report.cluster, forKey: .cluster)
    case .meters(let report):
      try fields.encode(report.meters, forKey: .meters)
      try fields.encode(report.machine, forKey: .machine)
      try fields.encodeIfPresent(report.uses, forKey: .uses)
    case .lease(let lease, let outcome):
      try fields.encode(lease, forKey: .lease)
      try Self.encode(outcome, into: &fields)
    case .unknown: break
    }
  }

  private static func encode(_ outcome: LeaseOutcome, into fields: inout KeyedEncodingContainer<CodingKeys>) throws {
    switch outcome {
    case .prepared(let gpus):
      try fields.encode(OutcomeName.prepared, forKey: .outcome)
      try fields.encode(gpus, forKey: .gpus)
    case .busy(let reason):
      try fields.encode(OutcomeName.busy, forKey: .outcome)
      try fields.encode(reason, forKey: .reason)
    case .failed(let reason):
      try fields.encode(OutcomeName.failed, forKey: .outcome)
      try fields.encode(reason, forKey: .reason)
    case .unrunnable(let reason):
      try encode(.failed(reason: reason), into: &fields)
      try fields.encode(true, forKey: .mayBeRenter)
    case .stopped(let reason):
      try fields.encode(OutcomeName.stopped, forKey: .outcome)
      try fields.encodeIfPresent(reason, forKey: .reason)
    }
  }
}

extension LeaseOutcome: CustomStringConvertible {
  /// The outcome and its reason, for a log.
  public var description: String {
    switch self {
    case .prepared: "prepared"
    case .busy(let reason): "busy, \(reason)"
    case .failed(let reason), .unrunnable(let reason): "failed, \(reason)"
    case .stopped(let reason?): "stopped, \(reason)"
    case .stopped(nil): "stopped"
    }
  }
}
