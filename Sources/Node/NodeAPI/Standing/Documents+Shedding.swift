/// Begins a power event, or changes the one that goes on.
public struct ShedRequest: Codable, Hashable, Sendable {
  /// For how long from now; nil until it is ended.
  public var durationMs: Int64?
  /// The machines of a cluster that it concerns; nil for all.
  public var machines: [String]?
  /// The numbers or ids of the GPUs that it concerns, besides those already taken back; nil for all.
  public var gpus: [String]?
  /// Who has asked for it, for the report.
  public var note: String?

  /// One that states nothing.
  public init() {}
}

/// What load a node has shed in a power event, signed by it.
public struct ShedReportDocument: Codable, Hashable, Sendable, SignedJSON {
  /// `p2pnode-shed-v1`.
  public var format: String
  /// The network's id.
  public var network: String
  /// The node's id.
  public var node: String
  /// `request` or `file`.
  public var cause: String
  /// Who has asked for it.
  public var note: String?
  /// The machines of a cluster that it concerns; nil for all.
  public var machines: [String]?
  /// The ids of the only GPUs that it concerns; nil for all.
  public var onlyGpus: [String]?
  /// When the owner gets the GPUs; nil once the event has ended.
  public var outlook: ShedOutlookDocument?
  /// When it began.
  public var startMs: Int64
  /// When it is to end.
  public var untilMs: Int64?
  /// When it ended; nil while it goes on.
  public var endMs: Int64?
  /// When the worker first reported that no idle work runs.
  public var idleEndedMs: Int64?
  /// The unsold hours that were withdrawn.
  public var withdrawnGpuSeconds: Int64
  /// The GPUs whose idle work was ended.
  public var gpus: [ShedGPUDocument]
  /// What they drew before, less their mean during the event.
  public var watts: Int64
  /// The same as energy, over the time in which the worker reported.
  public var joules: Int64
  /// The node's signature over the rest.
  public var signature: String?

  /// One with the fields that are always there.
  public init(
    format: String, network: String, node: String, cause: String, startMs: Int64, withdrawnGpuSeconds: Int64,
    gpus: [ShedGPUDocument], watts: Int64, joules: Int64
  ) {
    self.format = format
    self.network = network
    self.node = node
    self.cause = cause
    self.startMs = startMs
    self.withdrawnGpuSeconds = withdrawnGpuSeconds
    self.gpus = gpus
    self.watts = watts
    self.joules = joules
  }
}

/// What a power event that is in force means for the owner.
public struct ShedOutlookDocument: Codable, Hashable, Sendable {
  /// What it concerns, such as `GPU 1`; nil for all GPUs.
  public var scope: String?
  /// When the event ends by itself.
  public var untilMs: Int64?
  /// When the last lease leaves; nil if the GPUs are free.
  public var freeMs: Int64?
  /// The GPUs that are free before that, such as `GPU 1`.
  public var freeMeanwhile: String?
  /// `true` if a renter can still delay that by extending its lease.
  public var mayBeExtended: Bool?
  /// When a firm booking needs the GPUs again.
  public var nextLeaseMs: Int64?

  public init() {}
}

/// A GPU in a power event.
public struct ShedGPUDocument: Codable, Hashable, Sendable {
  /// Its id.
  public var id: String
  /// The driver whose sensor was read, or `board power` for an estimate.
  public var measuredBy: String
  /// What it drew at the start.
  public var wattsBefore: Int64
  /// What it has drawn since.
  public var joules: Int64
  /// For how long that was observed.
  public var observedMs: Int64
  /// `true` if it had an interruptible lease instead of idle work.
  public var interrupted: Bool?

  /// One with the fields that are always there.
  public init(id: String, measuredBy: String, wattsBefore: Int64, joules: Int64, observedMs: Int64) {
    self.id = id
    self.measuredBy = measuredBy
    self.wattsBefore = wattsBefore
    self.joules = joules
    self.observedMs = observedMs
  }
}

extension API {
  /// The reports of power events.
  public static let shedReports = APIRoute<NoBody, [ShedReportDocument]>(.get, "shed")
  /// Starts a power event.
  public static let shed = APIRoute<ShedRequest, ShedReportDocument>(.post, "shed", repetition: .restartable)
  /// Ends the power event early.
  public static let endShed = APIRoute<NoBody, ShedReportDocument>(.post, "shed/end", repetition: .restartable)
}
