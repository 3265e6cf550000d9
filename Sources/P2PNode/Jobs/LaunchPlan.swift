import Foundation
import Jobs
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeFiles
import Programs

/// A job before anything is bought: what it will cost, from whom, and when.
struct LaunchPlan {
  /// The plan as programs get it.
  struct Document: Encodable {
    var provider: String
    var gpuClass: String
    var gpus: Int64
    var priceMicros: Int64
    var stepMs: Int64
    var startMs: Int64
    var endMs: Int64
    /// What comes with the GPUs; nil if the provider's profile does not state it.
    var machine: MachineDocument?
    var terms: ProviderTermsDocument?
    /// Nil for a default image whose name the provider does not state.
    var image: String?
    /// What has to be bought for the expected work.
    var expectedMicros: Int64
    /// The job whose machine is taken over.
    var reusedJob: String?
    /// For how long the job runs while the renter's node is off; 0 if it needs the node.
    var unattendedMs: Int64 = 0
    /// How long the task has to run before that holds.
    var trialMs: Int64 = 0
    /// What the node signs for that time without seeing the machine.
    var entrustedMicros: Int64 = 0
    var warnings: [String] = []

    var currency = ""
    var budgetMicros: Int64 = 0
    /// How many machines, each with `gpus` GPUs.
    var nodes = 1
    var graceMs: Int64 = 0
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
  }

  private(set) var document: Document
  private(set) var job: Job
  let network: NetworkDocument
  /// Whether the wallet pays for the machine.
  private(set) var isPaidByWallet = false
  private let variables: [String: String]
  private let client: NodeClient
  /// The folder with the outputs from which the job starts.
  private let resumedResults: String?

  /// - Parameters:
  ///   - yaml: the task; without one the present directory is sent.
  ///   - command: what to run, in the place of the task's `run`.
  init(yaml: [UInt8]?, command: String?, _ options: LaunchOptions, _ client: NodeClient, for requester: Requester)
    async throws
  {
    for name in ["ssh", "rsync", "git", "setpriv"] where Program.find(name) == nil {
      throw JobError("\(name) is not installed; get it with: apt install openssh-client rsync git util-linux")
    }
    let directory = DataDirectory(path: client.dataDirectory)
    let draft = try await TaskDraft(yaml: yaml, command: command, options, client, for: requester)
    let id = Hex.encode(Sodium.randomBytes(count: 4))
    job = Job(
      id: id, task: draft.task, createdMs: CommandInterpreter.systemClock().milliseconds,
      results: "\(FileManager.default.currentDirectoryPath)/\(JobFolder.results)/\(id)")
    resumedResults = try options.resume.map { try JobFolder(named: $0, in: directory).job().results }
    job.isResumed = resumedResults == nil ? nil : true
    self.client = client
    variables = draft.variables

    let market = try await JobMarket(for: job, client)
    network = market.network
    job.token = market.token?.name
    job.currency = network.currency
    let atMost = try options.atMost.map { try LaunchOptions.amount($0, "--at-most") }
    let limit = min(atMost ?? .max, market.token?.leftMicros ?? .max)
    job.budgetMicros = limit

    let now = try await client.call(API.status).timeMs
    if !options.newMachine, let (earlier, machine) = Self.keptMachine(for: job, in: directory, now: now) {
      job.predecessor = earlier
      let workMs = max(job.task.workMs, job.task.unattendedMs ?? 0).roundedUp(to: machine.stepMs)
      if atMost == nil { job.budgetMicros = min(limit, Job.micros(hourly: machine.hourlyMicros, for: 2 * workMs)) }
      var reusing = job
      reusing.machines = [machine]
      var nextStep: QuoteDocument.Piece?
      if let question = reusing.extending(by: machine.stepMs) {
        nextStep = try await client.call(API.quote, body: question).cheapest.pieces.first
      }
      isPaidByWallet = nextStep?.isPaidByWallet == true
      document = Document(reusing: machine, of: earlier, for: reusing, nextStep: nextStep, now: now)
    } else {
      let best = try Self.bestCandidate(in: market, limit: limit, isUsersLimit: limit == atMost)
      let plannedMicros = Job.micros(hourly: best.machine.hourlyMicros, for: market.plannedMs(best, for: job))
      let usualMicros = max(plannedMicros, Int64(clamping: 2 * Int128(market.expectedMicros(best))))
      if atMost == nil { job.budgetMicros = min(limit, usualMicros) }
      job.firstProvider = best.offer.owner
      isPaidByWallet = best.piece?.isPaidByWallet == true
      document = try Document(buying: best, in: market, for: job)
    }
    document.currency = network.currency
    document.budgetMicros = job.budgetMicros
    document.nodes = job.task.machineCount
    document.graceMs = job.task.graceMs
    document.bytes = draft.bytes
    document.files = draft.fileCount
    document.leftOut = draft.leftOut
    document.warnings = draft.warnings + document.warnings
  }

  /// Of the machines that earlier jobs keep, the one with the most time left.
  private static func keptMachine(for job: Job, in directory: DataDirectory, now: Int64) -> (String, Job.Machine)? {
    let keeping = JobFolder.all(in: directory).filter { !$0.isDone && !$0.isMachineClaimed && !$0.isToRelease }
    let machines = keeping.compactMap { folder in
      (try? folder.job()).flatMap { job.inheritedMachine(from: $0, now: now) }.map { (folder.id, $0) }
    }
    let affordable = machines.filter { job.expectedMicros(onInherited: $0.1) <= job.budgetMicros }
    return affordable.max { $0.1.endMs < $1.1.endMs }
  }

  private static func bestCandidate(in market: JobMarket, limit: Int64, isUsersLimit: Bool) throws -> Candidate {
    if let best = market.candidates.first(where: { market.expectedMicros($0) <= limit }) { return best }
    guard let least = market.candidates.map(market.expectedMicros).min() else {
      throw JobError(
        (market.shortfall ?? "no provider with automatic delivery has such GPUs available in the next day")
          + "; run `p2pnode book` to see what is on offer")
    }
    let currency = market.network.currency
    let amount = "\(Market.Decimal.format(micros: limit)) \(currency)"
    throw JobError(
      "the task is expected to cost \(Market.Decimal.format(micros: least)) \(currency), but "
        + (isUsersLimit ? "its budget is \(amount)" : "the token has only \(amount) left"))
  }

  /// Writes the job down, and starts its runner.
  func launch() throws -> JobFolder {
    let folder = JobFolder(job.id, in: DataDirectory(path: client.dataDirectory))
    let storageVariables = job.task.buckets == nil ? nil : Rclone.variables(in: ProcessInfo.processInfo.environment)
    let secrets = JobFolder.Secrets(
      token: client.token, variables: variables.map { [$0, $1] }, storageVariables: storageVariables)
    if let resumedResults {
      try FileManager.default.createDirectory(atPath: job.results, withIntermediateDirectories: true)
      try Program.run("cp", ["-a", "--reflink=auto", resumedResults + "/.", job.results], within: .seconds(86_400))
    }
    try folder.create(job, secrets: secrets)
    try folder.resume()
    return folder
  }
}

extension LaunchPlan.Document {
  fileprivate init(buying candidate: Candidate, in market: JobMarket, for job: Job) throws {
    guard var piece = candidate.piece else { throw JobError("the provider has not quoted its machine") }
    let stepMs = candidate.machine.stepMs
    piece.totalMicros = market.expectedMicros(candidate)
    self.init(
      provider: piece.provider, gpuClass: piece.gpuClass, gpus: piece.gpus, priceMicros: piece.priceMicros,
      stepMs: stepMs, startMs: piece.startMs,
      endMs: piece.startMs + market.placement.preparationMs(on: candidate.machine) + job.task.workMs,
      machine: piece.machine, terms: piece.terms, image: candidate.resources.image ?? piece.machine?.images.first,
      expectedMicros: piece.totalMicros)
    warnings = candidate.warnings + [piece].deliveryWarnings + [piece].creditWarnings
    guard job.runsUnattended(on: piece), piece.terms?.unattendedKeepMs != nil else { return }

    let plannedMs = market.plannedMs(candidate, for: job)
    let coveredMs = job.coveredMs(of: min(plannedMs, candidate.machine.freeMs), like: piece, stepMs: stepMs)
    // The first step is bought even if it is not covered, and then runs until the cover is used up.
    unattendedMs = coveredMs > 0 ? coveredMs : job.coveredMs(of: stepMs, like: piece, stepMs: 1000)
    entrustedMicros = Job.micros(hourly: candidate.machine.hourlyMicros, for: unattendedMs)
    trialMs = job.needsTrial(plannedMs: plannedMs) ? Job.trialMs : 0
  }

  /// - Parameter nextStep: the quote for the step after what the machine has; nil if that is not for sale.
  fileprivate init(
    reusing kept: Job.Machine, of earlier: String, for job: Job, nextStep: QuoteDocument.Piece?, now: Int64
  ) {
    let lease = kept.leases[0]
    let paidMs = max(0, kept.endMs - kept.sinceMs)
    self.init(
      provider: lease.counterparty, gpuClass: lease.gpuClass, gpus: lease.gpus, priceMicros: lease.priceMicros,
      stepMs: kept.stepMs, startMs: now, endMs: now + job.task.workMs, machine: lease.machine, terms: lease.terms,
      image: kept.resources.image ?? lease.machine?.images.first,
      expectedMicros: job.expectedMicros(onInherited: kept))
    reusedJob = earlier
    guard let plannedMs = kept.plannedMs, kept.canRunUnattended else { return }
    let wantedMs = max(0, plannedMs - paidMs).roundedUp(to: kept.stepMs)
    let moreMs = nextStep.map { job.coveredMs(of: wantedMs, like: $0, stepMs: kept.stepMs) } ?? 0
    unattendedMs = (paidMs + moreMs) / 1000 * 1000
    entrustedMicros = Job.micros(hourly: kept.hourlyMicros, for: unattendedMs)
    trialMs = job.needsTrial(plannedMs: plannedMs) ? Job.trialMs : 0
  }
}
