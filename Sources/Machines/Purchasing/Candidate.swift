import Market
import NodeAPI
import NodeCrypto

/// An offer that could satisfy a purchase.
package struct Candidate: Sendable {
  /// How far ahead a purchase looks for a start.
  static let longestWaitMs: TimeSpan = 86_400_000

  package let offer: OrderDocument
  /// The kind of machine that it is for, and the index of that kind in the request.
  let kind: MachineRequest
  package let choice: Int
  /// When all machines of a group are free; nil for a single machine. The offer is the group's most expensive one.
  var groupStartMs: Timestamp?
  var machine: Placement.Machine
  /// What the lease would get, as far as the provider states it.
  private var figures: MachineDocument
  private let requiredRegion: String?
  private let allowsChains: Bool
  /// Nil until the node has quoted it.
  private var plan: PurchasePlan?

  /// Nil unless the offer has room for what the request asks.
  ///
  /// - Parameter leases: this node's, which tell who has fetched the image before, and who has interrupted.
  init?(
    _ offer: OrderDocument, choice: Int, of request: PurchaseRequest, leases: [LeaseDocument], slotMs: TimeSpan,
    now: Timestamp
  ) {
    guard let kind = request.machines?[choice], kind.hasGPUs(offer), request.accepts(sourceOf: offer),
      request.accepts(priceOf: offer, for: kind),
      offer.noticeMs ?? .max >= InterruptionNotice.shortestMilliseconds(slotMilliseconds: slotMs)
    else { return nil }
    let figures = offer.leasedMachine(gpus: kind.gpus)
    let stepMs = max(request.durationMs, offer.minimumMs ?? 0).roundedUp(to: slotMs)
    let periods = offer.freePeriods(gpus: kind.gpus, from: now.roundedUp(to: slotMs))
    guard kind.accepts(figures), let period = periods.first(where: { $0.lengthMs >= stepMs }),
      period.startMs - now <= Self.longestWaitMs
    else { return nil }
    self.offer = offer
    self.kind = kind
    self.choice = choice
    self.figures = figures
    requiredRegion = request.region
    allowsChains = request.allowsChains && offer.tier == .firm
    machine = Placement.Machine(
      hourlyMicros: offer.priceMicros * kind.gpus, waitMs: period.startMs - now, freeMs: period.lengthMs, stepMs: stepMs
    )
    machine.distance = Placement.Distance(from: request.near, to: offer.attributes?.region)
    machine.hasImage =
      kind.image.map(figures.images.contains) ?? true
      || leases.contains { $0.counterparty == offer.owner && $0.state != .failed && $0.setup?.image == kind.image }
    let disks = kind.resumption.disks.filter {
      $0.provider == offer.owner && $0.gpus == kind.gpus && $0.keptUntilMs > period.startMs
    }
    machine.hasDownloads = !disks.isEmpty
    machine.hasFiles = disks.contains(where: \.isCurrent)
    machine.billsWholeWindow = offer.tier == .firm && offer.terms?.earlyEnd == .wholeWindow
    machine.downloadMbps = figures.downloadMbps
    machine.kept = offer.ownerRecord.settled
    machine.broken = offer.ownerRecord.weightedFailures
    if offer.tier == .interruptible {
      machine.interruptionsPerHour = Self.interruptionsPerHour(of: offer.owner, among: leases, now: now)
    }
  }

  /// How often a provider has interrupted this node's own leases.
  private static func interruptionsPerHour(of provider: NodeID, among leases: [LeaseDocument], now: Timestamp) -> Double
  {
    let rented = leases.filter { $0.counterparty == provider && $0.role == .renter && $0.interruptionNoticeMs != nil }
    let used = rented.filter { $0.readyMs != nil }
    let spans: [TimeSpan] = used.map { min(now, $0.ending?.timeMs ?? $0.endMs) - $0.startMs }
    let usedMs = spans.filter { $0 > 0 }.reduce(TimeSpan.zero, +)
    return Placement.interruptionsPerHour(count: Int64(Set(used.compactMap(\.interruptionMs)).count), inMs: usedMs)
  }

  /// The preferred sizes that the provider does not state.
  var unknownSizes: [MachineDemand.Figure] { kind.unknownSizes(of: figures) }

  /// Whether the work may well fail there, because the machine may be too small or cannot download what it needs.
  var isLastResort: Bool { !unknownSizes.isEmpty || lacksInternet }

  private var lacksInternet: Bool { figures.limits.map { $0.internet != .open } ?? false }

  /// A sentence for each thing that the request needs and the provider does not state.
  package var warnings: [String] {
    var warnings = kind.softwareWarnings(on: figures, gpuClass: offer.gpuClasses[0])
    if lacksInternet { warnings.append("This provider restricts internet access, so your downloads may fail.") }
    guard !unknownSizes.isEmpty else { return warnings }
    let names = unknownSizes.map(\.noun).joined(separator: ", ")
    warnings.append("The provider does not state its \(names), so the machine may be smaller than the task asks for.")
    if unknownSizes.contains(.disk) {
      warnings.append("If its disk turns out to be too small, you still pay for the first step.")
    }
    return warnings
  }

  /// What the node is asked about it.
  package var question: QuoteRequest {
    var question = QuoteRequest(gpuClasses: offer.gpuClasses, gpus: kind.gpus)
    question.durationMs = machine.stepMs
    question.withinMs = machine.stepMs + Self.longestWaitMs
    question.requirements = RequirementsDocument(
      provider: offer.owner, region: requiredRegion, noticeMs: offer.noticeMs)
    question.priceMicros = offer.priceMicros
    question.startMs = groupStartMs
    question.chains = allowsChains
    return question
  }

  /// For how long it is free from a moment on.
  package func freeMs(from startMs: Timestamp) -> TimeSpan {
    offer.freePeriods(gpus: kind.gpus, from: startMs).first?.lengthMs ?? 0
  }

  /// The same with its plan; nil if the provider's profile has arrived and rules it out.
  package func quoted(_ plan: PurchasePlan, now: Timestamp) -> Candidate? {
    let quote = plan.quote
    var next = self
    next.plan = plan
    if offer.machine == nil, let arrived = quote.machine { next.figures = arrived }
    guard kind.accepts(next.figures) else { return nil }
    next.machine.hourlyMicros = plan.hourlyMicros
    next.machine.billsWholeWindow = plan.terms.earlyEnd == .window
    next.machine.waitMs = quote.startMs + (quote.waitMs ?? 0) - now
    if let count = quote.interruptible?.interruptions, let rentedMs = quote.interruptible?.rentedMs {
      // Nobody can check a provider's own figures, so they count only against it.
      let reported = Placement.interruptionsPerHour(count: count, inMs: rentedMs)
      next.machine.interruptionsPerHour = max(machine.interruptionsPerHour, reported)
    }
    // What this node has seen itself counts as proven, and so does not being reachable.
    let broken = (quote.account.map { $0.leasesBroken + $0.leasesAccused } ?? 0) + (quote.delivery == .worker ? 0 : 1)
    next.machine.kept = min(machine.kept, 100) + RecordDocument.provenWeight * (quote.account?.leasesKept ?? 0)
    next.machine.broken = machine.broken * 100 / max(machine.kept, 100) + RecordDocument.provenWeight * broken
    return next
  }

  /// Its plan, with what the offer and the ranking add to it.
  func completedPlan(by placement: Placement) -> PurchasePlan? {
    guard var plan else { return nil }
    plan.region = offer.attributes?.region
    plan.freeMs = machine.freeMs
    plan.preparationMs = placement.preparationMs(on: machine)
    plan.expectedMicros = Billing.micros(hourly: machine.hourlyMicros, for: placement.boughtMs(on: machine))
    plan.uploadBytes = placement.uploadBytes(to: machine)
    plan.downloadBytes = placement.downloadBytes(on: machine)
    plan.hasKeptDisk = machine.hasDownloads
    if let note = plan.preparationNote(needsImage: !machine.hasImage) { plan.notes.insert(note, at: 0) }
    plan.warnings = warnings + plan.warnings
    if plan.quote.machine == nil, offer.machine != nil { plan.quote.machine = figures }
    return plan
  }
}

extension OrderDocument {
  var noticeMs: TimeSpan? { attributes?.interruptionNoticeMs }
  var tier: Tier { noticeMs == nil ? .firm : .interruptible }

  /// The periods in which an offer has enough free GPUs, the earliest first.
  func freePeriods(gpus wanted: Int64, from earliestMs: Timestamp) -> [(startMs: Timestamp, lengthMs: TimeSpan)] {
    var periods: [(startMs: Timestamp, lengthMs: TimeSpan)] = []
    var start = max(startMs, earliestMs)
    for run in calendar ?? [] where gpus - run.usedGpus < wanted {
      periods.append((start, run.startMs - start))
      start = max(start, run.endMs)
    }
    periods.append((start, endMs - start))
    return periods.filter { $0.lengthMs > 0 }
  }
}
