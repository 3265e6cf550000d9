import Market
import NodeAPI
import WorkerProtocol

/// What the stages of a job share: the job itself, what is known of its surroundings, and what they want done.
struct JobContext: Sendable {
  /// How often the node is asked while nothing is happening, and while the job waits for something.
  static let quietPollMs: TimeSpan = 10_000
  static let busyPollMs: TimeSpan = 1000

  var job: Job
  /// What its file is known to contain; nil before the first write, and after one has failed.
  var storedJob: Job?
  /// The number of the last purchase that is on disk.
  var storedBids: Int
  var inbox = JobInbox(consentMs: 0)
  var clock = JobClock()
  var calls = CallResults()
  var work = BackgroundWork()
  var unwrittenLog: [LogEntry] = []
  /// The node's last answer.
  var status: NodeStatus?
  private let registryLogin: RegistryLogin?
  private let calendar: LocalCalendar

  init(_ job: Job, registryLogin: RegistryLogin?, calendar: LocalCalendar) {
    self.job = job
    storedBids = job.bids
    self.registryLogin = registryLogin
    self.calendar = calendar
  }

  var timeMs: Timestamp { clock.nodeMs }
  var activeMs: ActiveTime { clock.activeMs }
  var slotMs: TimeSpan { status?.slotMs ?? 1 }

  /// The last machine. There is one wherever this is used.
  var machine: Job.Machine {
    get { job.machines[job.machines.count - 1] }
    set { job.machines[job.machines.count - 1] = newValue }
  }

  /// The leases that have its machines now, by rank.
  var presentLeases: [LeaseDocument] { machine.members.compactMap { $0.lease(at: timeMs) } }
  var places: TaskPlaces { TaskPlaces(attempt: job.attempt(on: machine)) }

  var mayBuy: Bool {
    !inbox.isStopRequested && inbox.damage == nil && !job.awaitsConsent && !job.state.isOver
  }

  /// The budget has to count what machines have been billed since the job released them.
  mutating func updateBillsOfReleasedMachines() throws {
    let held = job.machines.filter(\.isReleased).flatMap(\.allLeases)
    let leases = try held.filter { !$0.isCostFinal }.compactMap { try calls.knownLease($0.id) }
    job.updateBills(from: leases, wasTakenOver: false)
  }

  /// - Returns: nil until the work has finished.
  mutating func run(_ next: MachineWork) -> WorkResult? { work.run(next, for: job) }

  /// A lease's setup with the job's image, its registry's login, and the job's mark.
  func setup(from present: LeaseSetupDocument) -> LeaseSetupDocument {
    guard let mark = job.mark(on: machine) else { return present }
    var setup = present
    setup.image = machine.resources.image
    var variables = present.environment ?? [:]
    // Another variable would restart a container that the job has taken over.
    if variables[LeaseSetupDocument.jobVariable] != mark, let registryLogin {
      variables.merge(registryLogin.environment) { $1 }
    }
    variables[LeaseSetupDocument.jobVariable] = mark
    setup.environment = variables.merging(job.lifeCycle.containerVariables) { $1 }
    setup.group = job.groupName
    return setup
  }

  // MARK: Telling the user

  /// Sets the job's note, and adds it to the log if it is news.
  mutating func tell(_ note: String, _ state: Job.State? = nil, because reason: JobDocument.Reason? = nil) {
    if note != job.note { log(note) }
    job.note = note
    job.state = state ?? job.state
    job.reason = reason ?? (job.state == .failed ? .cannotContinue : nil)
  }

  mutating func log(_ note: String) { unwrittenLog.append(.note(note)) }

  func money(_ micros: Int64) -> String { "\(CostText.format(micros: micros)) \(job.currency)" }

  func price(hourlyMicros: Int64) -> String { "\(Decimal.format(micros: hourlyMicros)) \(job.currency) an hour" }

  func time(_ time: Timestamp) -> String {
    let text = TimeText(calendar: calendar, now: timeMs, showsSeconds: slotMs % 60_000 != 0)
    return text.short(time)
  }

  /// The names under which `ssh` reaches the machines.
  var hosts: String { machine.members.compactMap(\.leases.first?.host).joined(separator: ", ") }

  /// How to continue a job that has ended before its task.
  var resumeAdvice: String { "To continue from its outputs, launch it again with --resume \(job.id)" }
}
