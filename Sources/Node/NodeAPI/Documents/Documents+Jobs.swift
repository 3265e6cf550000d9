import Market
import NodeCrypto

/// The jobs in the node's data directory.
public struct JobsDocument: Codable, Hashable, Sendable {
  /// The jobs, newest first.
  public var jobs: [JobDocument]
  /// Why each of the other jobs cannot be read. Absent if there are none.
  public var unreadable: [String]?

  public init(jobs: [JobDocument]) { self.jobs = jobs }

  /// The part that an API token may see; all of it for nil.
  public func visible(to token: String?) -> JobsDocument {
    token == nil ? self : JobsDocument(jobs: jobs.filter { $0.token == token })
  }
}

/// A job, as printed by `p2pnode jobs --json`. It never contains the job's variables.
public struct JobDocument: Codable, Hashable, Sendable {
  /// Where a job is in its life.
  public enum State: String, OpenEnum {
    case buying, starting, running, paused, succeeded, failed, stopped, unknown
  }

  /// Why a job waits, or has failed.
  public enum Reason: String, OpenEnum {
    case nodeUnavailable = "node_unavailable"
    case needsConsent = "needs_consent"
    case needsPayment = "needs_payment"
    case noMachine = "no_machine"
    case budgetUsedUp = "budget_used_up"
    case taskFailed = "task_failed"
    case taskLost = "task_lost"
    case outputsMissing = "outputs_missing"
    case notStarted = "not_started"
    /// Any other failure.
    case cannotContinue = "cannot_continue"
    case unknown
  }

  /// The job's id.
  public var id: JobID
  /// The task's name, or its last command if it has none.
  public var name: String
  /// The job's state. It is `unknown` while the job's folder cannot be written.
  public var state: State
  /// `true` while the job waits for its turn and has bought nothing. Its state is then `buying`.
  @OmittedIfFalse public var isQueued: Bool = false
  /// The name of the sweep that it belongs to.
  public var sweep: String?
  /// A description of the last thing that happened.
  public var note = ""
  /// Why it waits or has failed; nil if neither applies.
  public var reason: Reason?
  /// Why its latest outputs have not reached the node. Left out if they have.
  public var missingOutputs: String?
  /// The currency's code.
  public var currency = ""
  /// The local folder that receives the outputs.
  public var results = ""
  /// The name of the API token that pays for the job.
  public var token: String?
  /// The ssh host name of its latest machine.
  public var host: String?
  /// The task's exit status.
  public var status: Int32?
  /// When the job was launched.
  public var createdMs: Timestamp
  /// What its leases have cost. A machine that it still has counts with all the time that is bought.
  public var spentMicros: Int64 = 0
  /// The part of `spent_micros` that stopping now would save.
  public var reservedMicros: Int64?
  /// The most that it may spend.
  public var budgetMicros: Int64 = 0
  /// The providers of its machines, in order of use.
  public var providers: [NodeID] = []
  /// The ids of its leases.
  public var leases: [TradeID] = []
  /// Until when its machine is rented. Nil without a machine.
  public var boughtUntilMs: Timestamp?
  /// Until when the job runs while the node is off. Nil while it needs the node.
  public var unattendedUntilMs: Timestamp?
  /// The service of which the job is a replica.
  public var service: String?

  public init(id: JobID, name: String, state: State, createdMs: Timestamp) {
    self.id = id
    self.name = name
    self.state = state
    self.createdMs = createdMs
  }
}

/// A file that a job has fetched from its machine.
public struct ResultFileDocument: Codable, Hashable, Sendable {
  /// Its path within the job's results. A provider has chosen it, so check it before you write to it. If that is not
  /// UTF-8, its bytes beyond ASCII are written like `%E9`.
  public var name: String
  /// The exact bytes of its path, in Base64 for URLs, without padding.
  public var id: String?
  /// Its size.
  public var bytes: Int64
  /// When the task last changed it.
  public var modifiedMs: Timestamp

  public init(name: String, bytes: Int64, modifiedMs: Timestamp) {
    self.name = name
    self.bytes = bytes
    self.modifiedMs = modifiedMs
  }
}

extension API {
  /// The jobs that were launched from the node's directory. A token sees only its own.
  public static let jobs = APIRoute<NoBody, JobsDocument>(.get, "jobs", access: .token)
  /// Tells a job to stop, or to release its machine if it is over.
  public static let stopJob = APIRoute<NoBody, JobDocument>(
    .post, "jobs/:id/stop", access: .token, repetition: .restartable)
  /// The end of a job's log.
  public static let jobLog = APIRoute<NoBody, RawContent>(.get, "jobs/:id/log", access: .token)
  /// The files that a job has fetched.
  public static let jobResults = APIRoute<NoBody, [ResultFileDocument]>(.get, "jobs/:id/results", access: .token)
  /// The content of one of them, from an offset on.
  public static let jobResult = APIRoute<NoBody, RawContent>(.get, "jobs/:id/result", access: .token)
}

/// Marks a job's id.
public enum JobTag {}
/// A job's id, which is also the name of its folder.
public typealias JobID = TextID<JobTag>
