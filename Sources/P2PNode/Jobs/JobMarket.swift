import Jobs
import NodeAPI
import NodeClient

/// Looks through the node's book for the machine on which a job should continue.
struct JobMarket {
  /// The node dials each provider that it is asked about, so only the best few are compared in full.
  private static let finalists = 3
  private static let mostQuestions = 16
  private static let mostFetchedProfiles = 8

  let network: NetworkDocument
  let placement: Placement
  /// The API token under which the client asks.
  let token: TokenDocument?
  /// The best first, each with its quote.
  private(set) var candidates: [Candidate] = []
  /// Why the machines on offer are too small for the task; nil if that is not the obstacle.
  private(set) var shortfall: String?

  init(for job: Job, _ client: NodeClient) async throws {
    let bytes = job.task.resources.first?.dataBytes ?? 0
    placement = Placement(workMs: job.workLeftMs, dataBytes: bytes * Int64(job.task.machineCount))
    network = try await client.call(API.network)
    token = client.token == nil ? nil : try await client.call(API.tokens).first
    var classes = Set(job.task.resources.flatMap(\.gpuClasses))
    if let token, let allowed = token.gpuClasses {
      classes.formIntersection(allowed)
      guard !classes.isEmpty else {
        throw JobError(
          "the token \(token.name) cannot buy these GPUs; it is limited to \(allowed.joined(separator: ", "))")
      }
    }
    let (leases, now, slot) = try await (client.leases(), client.call(API.status).timeMs, network.slotMs)
    var offers = try await Self.offers(of: classes, client)
    if await Self.fetchProfiles(for: job.task, of: offers, client) {
      offers = try await Self.offers(of: classes, client)
    }
    shortfall = job.task.shortfall(among: offers)
    let machines = offers.flatMap { offer in
      job.task.resources.compactMap { Candidate(offer, $0, for: job, leases: leases, slotMs: slot, now: now) }
    }
    let all = machines.groups(of: job.task.machineCount, now: now)
    var asked: Set<[String]> = []
    for one in placement.sorted(all) where candidates.count < Self.finalists && asked.count < Self.mostQuestions {
      guard asked.insert([one.offer.owner] + one.offer.gpuClasses).inserted else { continue }
      if let quoted = one.quoted(try await client.call(API.quote, body: one.question), now: now) {
        candidates.append(quoted)
      }
    }
    candidates = placement.sorted(candidates)
    if candidates.isEmpty, job.task.machineCount > 1, shortfall == nil {
      shortfall =
        "no provider has \(job.task.machineCount) such machines that are free at the same time and networked together"
    }
  }

  private static func offers(of classes: Set<String>, _ client: NodeClient) async throws -> [OrderDocument] {
    var offers: [OrderDocument] = []
    for gpuClass in classes.sorted() {
      offers += try await client.call(API.classBook, query: ["gpu_class": gpuClass, "limit": 1000]).offers
    }
    return offers
  }

  /// Has the node fetch the missing profiles of the cheapest offers, if the task depends on them.
  ///
  /// - Returns: whether any of them states a machine.
  private static func fetchProfiles(for task: JobTask, of offers: [OrderDocument], _ client: NodeClient) async -> Bool {
    let demanding = task.resources.filter { !$0.demand.isEmpty }
    let unknown = offers.filter { offer in offer.machine == nil && demanding.contains { $0.hasGPUs(offer) } }
    let cheapest = unknown.sorted { $0.priceMicros < $1.priceMicros }.prefix(mostFetchedProfiles)
    return await withTaskGroup(of: Bool.self) { group in
      for provider in Set(cheapest.map(\.owner)) {
        // A node of an earlier version has no such route. The offer's machine then stays unknown.
        group.addTask { (try? await client.call(API.profile, provider))?.machines.isEmpty == false }
      }
      return await group.reduce(false) { $0 || $1 }
    }
  }

  /// How much time the job should hold in advance there.
  func plannedMs(_ candidate: Candidate, for job: Job) -> Int64 {
    job.plannedMs(stepMs: candidate.machine.stepMs, preparationMs: placement.preparationMs(on: candidate.machine))
  }

  /// A quote for more than one step, if the job buys its planned time at once: because the provider bills only what is
  /// used, or because it is too short for a trial period.
  func longerFirstPurchase(of candidate: Candidate, for job: Job, _ client: NodeClient) async throws
    -> QuoteDocument.Piece?
  {
    let plannedMs = plannedMs(candidate, for: job)
    guard let step = candidate.piece, step.terms?.unattendedKeepMs != nil,
      step.terms?.earlyEnd == .timeUsed || !job.needsTrial(plannedMs: plannedMs)
    else { return nil }
    let stepMs = candidate.machine.stepMs
    let spanMs = job.coveredMs(of: min(plannedMs, candidate.machine.freeMs), like: step, stepMs: stepMs)
    guard spanMs > stepMs else { return nil }
    var question = candidate.question
    question.durationMs = spanMs
    question.withinMs = question.withinMs.map { $0 + spanMs }
    guard var piece = try await client.call(API.quote, body: question).soonest.pieces.first,
      piece.startMs <= step.startMs + network.slotMs
    else { return nil }
    // A group's bid has to reach its most expensive machine.
    piece.priceMicros = max(piece.priceMicros, step.priceMicros)
    return piece
  }

  /// What the rest of the work should cost there.
  func expectedMicros(_ candidate: Candidate) -> Int64 {
    Job.micros(hourly: candidate.machine.hourlyMicros, for: placement.boughtMs(on: candidate.machine))
  }
}
