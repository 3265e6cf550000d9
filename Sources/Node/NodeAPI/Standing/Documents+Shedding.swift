import Market

/// Starts a power event, or changes the current one.
public struct ShedRequest: Codable, Hashable, Sendable {
  /// How long the event lasts from now. If nil, it lasts until you end it.
  public var durationMs: TimeSpan?
  /// The machines of a cluster that it concerns. Defaults to all.
  public var machines: [String]?
  /// The numbers or ids of the GPUs to take back, besides those already taken. Omit it for all.
  public var gpus: [String]?
  /// Who requested the event, for the report.
  public var note: String?

  /// One that states nothing.
  public init() {}
}

/// A node's signed report of the load that it shed in a power event.
public struct ShedReportDocument: Codable, Hashable, Sendable, SignedJSON {
  /// `p2pnode-shed-v1`.
  public var format: String
  /// The network's id.
  public var network: String
  /// The node's id.
  public var node: String
  /// `request` or `file`.
  public var cause: String
  /// Who requested the event.
  public var note: String?
  /// The machines of a cluster that it concerns. Defaults to all.
  public var machines: [String]?
  /// The ids of the only GPUs that it concerns.
  public var onlyGpus: [String]?
  /// Not covered by the signature. Nil in the list of reports, and once the event has ended.
  public var outlook: ShedOutlookDocument?
  /// When it began.
  public var startMs: Timestamp
  /// When the event is scheduled to end.
  public var untilMs: Timestamp?
  /// When the event ended. Nil while it continues.
  public var endMs: Timestamp?
  /// When the worker first reported that no idle work runs.
  public var idleEndedMs: Timestamp?
  /// The unsold hours that were withdrawn.
  public var withdrawnGpuSeconds: Int64
  /// The GPUs whose idle work was ended.
  public var gpus: [ShedGPUDocument]
  /// Their power draw before the event, minus their average during it.
  public var watts: Int64
  /// The energy saved over the time in which the worker reported.
  public var joules: Int64
  /// The node's signature over the other fields.
  public var signature: String?

  /// One with the fields that are always there.
  public init(
    format: String, network: String, node: String, cause: String, startMs: Timestamp, withdrawnGpuSeconds: Int64,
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
  /// What it concerns, such as `GPU 1`. Nil for all GPUs.
  public var scope: String?
  /// When the event ends by itself.
  public var untilMs: Timestamp?
  /// When the last lease leaves. Nil if the GPUs are free.
  public var freeMs: Timestamp?
  /// The GPUs that are free before that, such as `GPU 1`.
  public var freeMeanwhile: String?
  /// `true` if a renter can still delay that by extending its lease.
  @OmittedIfFalse public var mayBeExtended: Bool = false
  /// When a firm booking needs the GPUs again.
  public var nextLeaseMs: Timestamp?

  public init() {}
}

/// A GPU in a power event.
public struct ShedGPUDocument: Codable, Hashable, Sendable {
  /// Its id.
  public var id: String
  /// The driver whose sensor was read, or `board power` for an estimate.
  public var measuredBy: String
  /// Its power draw at the start.
  public var wattsBefore: Int64
  /// The energy that it has used since.
  public var joules: Int64
  /// For how long that was observed.
  public var observedMs: Timestamp
  /// `true` if it had an interruptible lease instead of idle work.
  @OmittedIfFalse public var interrupted: Bool = false

  /// One with the fields that are always there.
  public init(id: String, measuredBy: String, wattsBefore: Int64, joules: Int64, observedMs: Timestamp) {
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
