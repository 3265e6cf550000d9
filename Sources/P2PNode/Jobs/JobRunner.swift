import Files
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeFiles

/// Takes a job from machine to machine until it is over, in a process of its own.
///
/// Each step follows from `job.json`, the node's leases and what the machine says. So a runner can be killed at any moment,
/// and the next one continues.
actor JobRunner {
  /// What the runner has observed of the present machine. A restart forgets it.
  struct Observations {
    /// Since when the machine has not done what it was asked, and its last error. A laptop's sleep does not count.
    var trouble: (since: SuspendingClock.Instant, why: String)?
    var lastAnswerMs: Int64?
    /// When the provider has announced a pause that would kill the task.
    var fatalPauseMs: Int64?
    /// Whether the task is being stopped before its deadline.
    var isTerminating = false
    /// When the planned time may be asked for again, after the provider did not sell all of it.
    var nextPurchaseAheadMs: Int64?
    /// The end of the machine's time when the user was last told that the job runs unattended.
    var announcedEndMs: Int64?
    /// The budget about which the user has been warned.
    var warnedBudgetMicros: Int64?
    var downloadInterval: Int64?
    var hasReportedStrayFiles = false
    /// The end of a replica's time about which the user has been warned.
    var warnedEndMs: Int64?
    /// The hourly price at which the next step was last refused.
    var refusedPriceMicros: Int64?
    var stopRequestedMs: Int64?
    /// By rank, the name under which the shared connection was opened. Commands find that connection by this name.
    var connectedHosts: [Int: String] = [:]
  }

  let folder: JobFolder
  let client: NodeClient
  var job: Job
  var observed = Observations()
  var openJobs: OpenJobs

  private init(_ folder: JobFolder) throws {
    let secrets = try folder.secrets()
    var client = NodeClient(dataDirectory: folder.directory.path)
    client.token = secrets.token
    // After a restart, this process does not have the variables of the shell in which the job was launched.
    for variable in secrets.storageVariables ?? [] { setenv(variable[0], variable[1], 1) }
    self.folder = folder
    self.client = client
    job = try folder.job()
    openJobs = OpenJobs(in: folder.directory)
  }

  static func run(_ folder: JobFolder) async throws {
    try await folder.runner.runAsOnlyRunner {
      guard !folder.isDone else { return }
      // A socket's path is limited to 107 bytes, so the job's folder is named by a descriptor of this process.
      let descriptor = open(folder.file(""), O_RDONLY | O_DIRECTORY | O_CLOEXEC)
      guard descriptor >= 0 else { throw FileError.unreadable(path: folder.file(""), errno: errno) }
      defer { close(descriptor) }
      try SSHHosts(folder.directory).writeForPrograms(
        to: folder.file("ssh_config"), socketFolder: "/proc/\(getpid())/fd/\(descriptor)")
      if try folder.job().replica != nil { try folder.directory.makeCurrent() }
      try await JobRunner(folder).run()
    }
  }

  private func run() async throws {
    while !folder.isDone {
      do { try await step() } catch let error as NodeClientError where error.isPassing {
        if !job.state.isOver { try tell("waiting for the node: \(error)") }
        try await Task.sleep(for: .seconds(1))
      } catch {
        guard !job.state.isOver else { return try folder.markDone() }
        try tell("\(error)", .failed)
      }
    }
    try await recordBills()
  }

  private func step() async throws {
    try await concludePurchase()
    if job.state.isOver {
      try advanceQueue()
      try await keepMachine()
      try await release()
      try folder.markDone()
    } else if let machine = job.machines.last, machine.leftMs == nil {
      try await useMachine()
    } else {
      try await release()
      try await findMachine()
    }
  }

  /// Writes the job down, with a line in its log when there is news.
  func tell(_ note: String, _ state: Job.State? = nil) throws {
    if note != job.note { try log(note) }
    job.note = note
    job.state = state ?? job.state
    try folder.save(job)
  }

  /// Adds a line of the job's own to its log.
  func log(_ note: String) throws {
    let newline = UInt8(ascii: "\n")
    let last = try JobFolder.read(folder.file("log"), from: -1).first ?? newline
    try folder.append(toLog: "\(last == newline ? "" : "\n")[\(TerminalText.clean(note))]\n".utf8)
  }

  var isStopRequested: Bool { folder.isStopRequested(as: job.replica) }

  /// The last machine. There is one wherever this is used.
  var machine: Job.Machine {
    get { job.machines[job.machines.count - 1] }
    set { job.machines[job.machines.count - 1] = newValue }
  }

  /// A client with the rights of the node's owner, for what must work even when the job's token has expired.
  var owner: NodeClient { NodeClient(dataDirectory: client.dataDirectory) }

  /// The node's time.
  func now() async throws -> Int64 { try await client.call(API.status).timeMs }

  func money(_ micros: Int64) -> String { "\(Market.Decimal.format(micros: micros)) \(job.currency)" }

  func time(_ milliseconds: Int64) async throws -> String {
    let text = try await DocumentText(network: client.call(API.network), now: .zero + now())
    return text.time.short(milliseconds: milliseconds)
  }

  /// Lets the next queued job begin to look for a machine.
  func advanceQueue() throws {
    openJobs.refresh()
    do { try openJobs.advanceQueue() } catch {
      try log("could not start the next queued job: \(error). To try again: p2pnode jobs")
    }
  }
}

extension NodeClientError {
  /// Whether the same request may succeed later.
  var isPassing: Bool { if case .problem(let problem) = self { problem.status >= 500 } else { true } }
}
