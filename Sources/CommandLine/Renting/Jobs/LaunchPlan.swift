import CommandSupport
import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import Programs
import Purchasing
import WorkerProtocol

/// A job before anything is bought: what it will cost, from whom, and when.
struct LaunchPlan {
  /// The plan as programs get it.
  struct Document: Encodable {
    var provider: String
    var gpuClass: String
    var gpus: Int64
    var priceMicros: Int64
    var stepMs: TimeSpan
    var startMs: Timestamp
    var endMs: Timestamp
    /// What comes with the GPUs; nil if the provider's profile does not state it.
    var machine: MachineDocument?
    var terms: ProviderTermsDocument?
    /// Nil for a default image whose name the provider does not state.
    var image: String?
    /// What has to be bought for the expected work.
    var expectedMicros: Int64
    /// Nil for firm hours.
    var interruptible: InterruptibleDocument?
    /// The job whose machine is taken over.
    var reusedJob: String?
    /// Whether the job has to wait for a machine or for other jobs. That costs nothing.
    var isQueued = false
    /// For how long the job runs while the renter's node is off; 0 if it needs the node.
    var unattendedMs: TimeSpan = 0
    /// How long the task has to run before that holds.
    var trialMs: TimeSpan = 0
    /// What the node signs for that time without seeing the machine.
    var entrustedMicros: Int64 = 0
    /// The most that the wallet locks for the planned time.
    var lockedMicros: Int64 = 0
    var warnings: [String] = []

    var currency = ""
    var budgetMicros: Int64 = 0
    /// How many machines, each with `gpus` GPUs.
    var nodes = 1
    var graceMs: TimeSpan = 0
    var bytes: Int64 = 0
    var files = 0
    /// The files and folders that are not sent.
    var leftOut: [String] = []
  }

  /// Who asks for the plan.
  enum Requester {
    /// The user, who may only want to see it.
    case user(isDryRun: Bool)
    /// An agent. It may reach only what is below the present directory, and no variable of this process.
    case agent
    /// The user, for the replicas of a service.
    case service(isDryRun: Bool)

    var isService: Bool { if case .service = self { true } else { false } }
  }

  private(set) var document: Document
  private(set) var job: Job
  let network: NetworkDocument
  /// Whether a deposit pays for the machine. A Lightning prepayment has a warning of its own.
  private(set) var isPaidByDeposit = false
  private let variables: [String: String]
  private let upload: Upload?
  private let client: NodeClient
  /// The folder with the outputs from which the job starts.
  private let resumedResults: String?

  /// - Parameters:
  ///   - yaml: the task; without one the present directory is sent.
  ///   - command: what to run, in the place of the task's `run`.
  init(yaml: [UInt8]?, command: String?, _ options: LaunchOptions, _ client: NodeClient, for requester: Requester)
    async throws
  {
    let directory = DataDirectory(path: client.dataDirectory)
    let draft = try await TaskDraft(yaml: yaml, command: command, options, client, for: requester)
    let id = JobFolder.newID()
    let token = try await client.ownToken()
    let session = User.computer.session
    let results =
      session.map { TeamFolder($0.token, in: directory).results }
      ?? "\(FileManager.default.currentDirectoryPath)/\(JobFolder.results)"
    job = Job(
      id: id, task: draft.task, createdMs: SystemClock.now, results: "\(results)/\(id)")
    job.task.isLengthAssumed = options.work == nil && options.unattended == nil && !requester.isService
    let namesOutputs = !options.outputs.isEmpty || draft.task.outputs != JobTask().outputs
    job.task.fetchesNewFiles = !namesOutputs && !requester.isService
    job.diskLimitBytes = session?.diskLimitBytes
    upload = draft.upload
    resumedResults = try options.resume.map {
      try Self.results(toResume: JobFolder(named: $0, in: directory, of: token?.name).job())
    }
    job.isResumed = resumedResults != nil
    try options.configureQueueing(of: &job)
    self.client = client
    variables = draft.variables

    network = try await client.call(API.network)
    job.token = token?.name
    job.currency = network.currency
    let atMost = try options.atMost.map { try LaunchOptions.amount($0, "--at-most") }
    let limit = min(atMost ?? .max, token?.leftMicros ?? .max)
    job.budgetMicros = limit

    let now = try await client.call(API.status).timeMs
    let openJobs = OpenJobs(in: directory)
    let obstacle = openJobs.queue.obstacle(for: job)
    let kept = obstacle == nil ? job.bestInheritedMachine(from: openJobs.keepingMachines, now: now) : nil
    if let machine = kept, let earlier = machine.inheritance?.job {
      job.predecessor = earlier
      var reusing = job
      reusing.machines = [machine]
      var nextStep: PurchasePlan?
      if let request = reusing.extending(by: machine.stepMs) {
        nextStep = try await client.plans(for: request).plans.first
      }
      let workMs = max(job.task.workMs, job.task.unattendedMs ?? 0).roundedUp(to: machine.stepMs)
      let usualMicros = Billing.micros(hourly: machine.hourlyMicros, for: 2 * workMs)
      if atMost == nil { job.budgetMicros = min(limit, nextStep?.quote.atFirmPrice(usualMicros) ?? usualMicros) }
      reusing.budgetMicros = job.budgetMicros
      isPaidByDeposit = nextStep?.quote.isPaidByDeposit == true
      document = Document(reusing: machine, of: earlier.text, for: reusing, nextStep: nextStep, now: now)
      let missingMs = now + document.unattendedMs - machine.endMs
      if isPaidByDeposit, missingMs > 0, let request = reusing.extending(by: missingMs) {
        document.lockedMicros = try await client.plans(for: request).lockedMicros ?? 0
      }
    } else {
      var request = job.machineRequest
      request.environment = RegistryLogin(environment: variables)?.environment
      var found = try await Self.firstPlans(for: request, client, requester)
      let isFree = found.plans.contains { $0.expectedMicros <= limit }
      if !isFree {
        request.startsNow = false
        found = try await client.plans(for: request)
      }
      if found.plans.isEmpty, let advice = draft.sizeAdvice, try await client.lacksOnlyDisk(for: request) {
        throw CommandFailure("\(found.failure.trimmingCharacters(in: ["."])). \(advice)")
      }
      let best = try Self.bestPlan(among: found, limit: limit, isUsersLimit: limit == atMost, network.currency)
      let plannedMicros = Billing.micros(hourly: best.hourlyMicros, for: job.plannedMs(on: best))
      let usualMicros = max(plannedMicros, Int64(clamping: 2 * Int128(best.quote.atFirmPrice(best.expectedMicros))))
      if atMost == nil { job.budgetMicros = min(limit, usualMicros) }
      job.firstProvider = best.terms.provider
      isPaidByDeposit = best.quote.isPaidByDeposit
      document = Document(buying: best, for: job)
      document.isQueued = !isFree || obstacle != nil
      if isPaidByDeposit, job.coveredPlannedMs(on: best) > best.terms.durationMs {
        var planned = job.request(like: best, for: job.coveredPlannedMs(on: best))
        planned.startsNow = request.startsNow
        document.lockedMicros = try await client.plans(for: planned).lockedMicros ?? 0
      }
    }
    job.note = obstacle?.note ?? ""
    document.currency = network.currency
    document.budgetMicros = job.budgetMicros
    document.nodes = job.task.machineCount
    document.graceMs = job.task.graceMs
    document.bytes = draft.bytes
    document.files = draft.fileCount
    document.leftOut = draft.leftOut
    document.warnings = draft.warnings + document.warnings
    if let token, let atMost, limit < atMost {
      let left = "\(Market.Decimal.format(micros: limit)) \(network.currency)"
      document.warnings.append(
        "The job's budget is less than --at-most, because the token \(token.name) has only \(left) left.")
    }
  }

  /// A user waits while the node catches up. An agent gets the refusal, since its call has a time limit.
  private static func firstPlans(for request: PurchaseRequest, _ client: NodeClient, _ requester: Requester)
    async throws -> PurchasePlans
  {
    if case .agent = requester { return try await client.plans(for: request) }
    return try await CatchUpWait.retrying { try await client.plans(for: request, tell: PurchasePlans.showProgress) }
  }

  /// The outputs are copied at launch, so later ones would silently be missing.
  private static func results(toResume earlier: Job) throws -> String {
    guard earlier.state.isOver || earlier.hasResults else {
      throw CommandFailure(
        "job \(earlier.id) has no outputs yet. Wait for it with: p2pnode job \(earlier.id) logs --follow")
    }
    return earlier.results
  }

  private static func bestPlan(among found: PurchasePlans, limit: Int64, isUsersLimit: Bool, _ currency: String) throws
    -> PurchasePlan
  {
    if let best = found.plans.first(where: { $0.expectedMicros <= limit }) { return best }
    guard let least = found.plans.map(\.expectedMicros).min() else { throw CommandFailure(found.failure) }
    let amount = "\(Market.Decimal.format(micros: limit)) \(currency)"
    throw CommandFailure(
      "the task is expected to cost \(Market.Decimal.format(micros: least)) \(currency), but "
        + (isUsersLimit ? "its budget is \(amount)" : "the token has only \(amount) left"))
  }

  /// Writes the job down, and starts its runner.
  func launch() throws -> JobFolder {
    let folder = JobFolder(job.id, in: DataDirectory(path: client.dataDirectory))
    let secrets = JobFolder.Secrets(token: client.token, variables: variables, for: job.task)
    let resumedBytes = resumedResults.flatMap { try? LocalFiles(uploaded: $0).bytes } ?? 0
    if let obstacle = job.room(in: folder.directory)?.obstacle(toAdding: resumedBytes, of: "the job") {
      throw CommandFailure(obstacle)
    }
    if let resumedResults {
      try job.createResultsFolder()
      try Program.run("cp", ["-a", "--reflink=auto", resumedResults + "/.", job.results], within: .seconds(86_400))
    }
    try folder.create(job, secrets: secrets, upload: upload)
    try folder.resume()
    return folder
  }
}

extension LaunchPlan.Document {
  private func interruptionWarnings(for job: Job) -> [String] {
    guard let interruptible else {
      return job.task.acceptsInterruptions ? ["This machine is firm. No interruptible one is a better deal now."] : []
    }
    let exitTime = DurationText.format(job.task.graceMs(inNotice: interruptible.noticeMs))
    let firmMicros = interruptible.atFirmPrice(expectedMicros, insteadOf: priceMicros)
    let fallback =
      firmMicros <= job.budgetMicros ? "which may be a firm one" : "which is too small to finish on a firm one"
    return [
      "At the notice, the task gets SIGTERM and \(exitTime) to save its outputs. It continues from them on the best "
        + "machine within its budget, \(fallback)."
    ]
  }

  fileprivate init(buying step: PurchasePlan, for job: Job) {
    let terms = step.terms
    self.init(
      provider: terms.provider.hex, gpuClass: terms.gpuClass, gpus: terms.gpus, priceMicros: terms.priceMicros,
      stepMs: terms.durationMs, startMs: terms.startMs, endMs: terms.startMs + step.preparationMs + job.task.workMs,
      machine: step.quote.machine, terms: step.quote.terms,
      image: job.task.resources[terms.choice].image ?? step.quote.machine?.images.first,
      expectedMicros: step.expectedMicros)
    lockedMicros = step.depositMicros
    interruptible = step.quote.interruptible
    warnings = step.quote.interruptionNotes(currency: job.currency) + interruptionWarnings(for: job) + step.warnings
    let provider = IdentifierPrefix.short(terms.provider)
    if step.quote.isPaidByLightning,
      let note = step.quote.deposit?.prepaymentNote(provider: provider, currency: job.currency)
    {
      warnings.append(note)
    }
    if let deposit = step.quote.deposit, deposit.providerPaysGas == true {
      warnings.append("The provider pays the gas for your deposit." + deposit.gasCaveat)
    }
    let payableMicros = step.payableMicros
    if terms.totalMicros <= payableMicros, payableMicros < step.expectedMicros, step.quote.delivery == .worker {
      let cover = "\(Market.Decimal.format(micros: payableMicros)) \(job.currency)"
      warnings.append("Your credit and funds cover \(cover). The job pauses after that, unless you pay before then.")
    }
    guard job.runsUnattended(on: step.quote), step.quote.terms?.unattendedKeepMs != nil else { return }

    let plannedMs = job.plannedMs(on: step)
    let coveredMs = job.coveredPlannedMs(on: step)
    // The first step is bought even if it is not covered, and then runs until the cover is used up.
    unattendedMs = coveredMs > 0 ? coveredMs : job.coveredMs(of: terms.durationMs, like: step, stepMs: 1000)
    entrustedMicros = Billing.micros(hourly: step.hourlyMicros, for: unattendedMs)
    trialMs = job.needsTrial(plannedMs: plannedMs) ? Job.trialMs : 0
  }

  /// - Parameter nextStep: the plan for the step after what the machine has; nil if that is not for sale.
  fileprivate init(
    reusing kept: Job.Machine, of earlier: String, for job: Job, nextStep: PurchasePlan?, now: Timestamp
  ) {
    let lease = kept.leases[0]
    let paidMs = max(0, kept.endMs - kept.sinceMs)
    self.init(
      provider: lease.counterparty.hex, gpuClass: lease.gpuClass, gpus: lease.gpus, priceMicros: lease.priceMicros,
      stepMs: kept.stepMs, startMs: now, endMs: now + job.task.workMs, machine: lease.machine, terms: lease.terms,
      image: kept.resources.image ?? lease.machine?.images.first,
      expectedMicros: job.expectedMicros(onInherited: kept))
    reusedJob = earlier
    interruptible =
      nextStep?.quote.interruptible ?? lease.interruptionNoticeMs.map(InterruptibleDocument.init(noticeMs:))
    let notes = interruptible?.sentences(priceMicros: priceMicros, currency: job.currency) ?? []
    warnings = notes + interruptionWarnings(for: job)
    guard let plannedMs = kept.plannedMs, kept.canRunUnattended else { return }
    let wantedMs = max(0, plannedMs - paidMs).roundedUp(to: kept.stepMs)
    let moreMs = nextStep.map { job.coveredMs(of: wantedMs, like: $0, stepMs: kept.stepMs) } ?? 0
    unattendedMs = (paidMs + moreMs) / 1000 * 1000
    entrustedMicros = Billing.micros(hourly: kept.hourlyMicros, for: unattendedMs)
    trialMs = job.needsTrial(plannedMs: plannedMs) ? Job.trialMs : 0
  }
}

extension PurchasePlans {
  fileprivate var lockedMicros: Int64? { plans.first?.depositMicros }
}

extension PurchasePlan {
  /// What is locked in a channel. A Lightning prepayment has a warning of its own.
  fileprivate var depositMicros: Int64 {
    guard let prepayment = quote.deposit?.lightning else { return terms.lockedMicros }
    return prepayment.laterDepositMicros ?? 0
  }
}

extension NodeClient {
  /// Whether a request that has no plan would have one without its files.
  fileprivate func lacksOnlyDisk(for request: PurchaseRequest) async throws -> Bool {
    var withoutFiles = request
    for index in (request.machines ?? []).indices { withoutFiles.machines?[index].dataBytes = nil }
    return try await !plans(for: withoutFiles).plans.isEmpty
  }
}
