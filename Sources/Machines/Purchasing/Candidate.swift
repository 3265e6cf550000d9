import NodeAPI

/// An offer on which a job could continue.
package struct Candidate: Sendable {
  /// Several machines of the offer's provider, of which the offer is the most expensive.
  struct Group: Sendable {
    let count: Int
    /// When all of them are free.
    let startMs: Int64
  }

  package let offer: OrderDocument
  /// Nil for a task on one machine.
  var group: Group?
  package let resources: JobTask.Resources
  package var machine: Placement.Machine
  /// What the lease would get, as far as the provider states it.
  package private(set) var figures: MachineDocument
  /// Its first step, once the node has quoted it.
  package private(set) var piece: QuoteDocument.Piece?

  /// Nil unless the offer has room for a step that the task allows.
  ///
  /// - Parameter leases: this node's, which tell who has fetched the image before.
  package init?(
    _ offer: OrderDocument, _ resources: JobTask.Resources, for job: Job, leases: [LeaseDocument], slotMs: Int64,
    now: Int64
  ) {
    let hourly = offer.priceMicros * resources.gpus
    let figures = offer.leasedMachine(gpus: resources.gpus)
    guard resources.hasGPUs(offer), resources.accepts(figures), !job.avoided.contains(offer.owner),
      offer.minimumGpus <= resources.gpus, hourly <= resources.hourlyMicros ?? .max
    else { return nil }
    let step = max(min(job.task.stepMs, job.task.workMs), offer.minimumMs ?? 0).roundedUp(to: slotMs)
    var (start, end) = (max(offer.startMs, now.roundedUp(to: slotMs)), offer.endMs)
    for run in offer.calendar ?? [] where offer.gpus - run.usedGpus < resources.gpus {
      if run.startMs - start >= step {
        end = run.startMs
        break
      }
      start = max(start, run.endMs)
    }
    guard end - start >= step else { return nil }
    self.offer = offer
    self.resources = resources
    self.figures = figures
    machine = Placement.Machine(hourlyMicros: hourly, waitMs: start - now, freeMs: end - start, stepMs: step)
    machine.distance = Placement.Distance(from: job.task.near, to: offer.attributes?.region)
    machine.hasImage =
      resources.image.map(figures.images.contains) ?? true
      || leases.contains { $0.counterparty == offer.owner && !$0.isOver && $0.setup?.image == resources.image }
    let record = offer.ownerRecord
    machine.kept = record.settled
    // Declined proposals do not count: most are races for an offer that another buyer won.
    machine.broken = record.expiries + Self.provenWeight * (record.brokenLeases ?? 0)
  }

  /// How many trades one lease counts for if its outcome is proven. Anybody can make up trades.
  private static let provenWeight = 10

  /// The sizes in the task's file that the provider does not state.
  package var unknownSizes: [MachineDemand.Figure] { resources.unknownSizes(of: figures) }

  /// A sentence for each thing that the task needs and the provider does not state.
  package var warnings: [String] {
    var warnings = [resources.template?.warning(aboutDriver: figures.driver)].compactMap { $0 }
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
    var question = QuoteRequest(
      gpuClass: offer.gpuClasses[0], gpus: resources.gpus, from: offer.owner, for: machine.stepMs)
    question.priceMicros = offer.priceMicros
    question.startMs = group?.startMs
    return question
  }

  /// The same with the node's answer; nil when the provider gives no shell, or its profile has arrived and rules it out.
  package func quoted(_ quote: QuoteDocument, now: Int64) -> Candidate? {
    guard var piece = quote.soonest.pieces.first, piece.delivery == .worker || piece.delivery == .unknown else {
      return nil
    }
    if group != nil {
      guard piece.terms?.connectsLeases == true else { return nil }
      piece.priceMicros = offer.priceMicros
    }
    var next = self
    next.piece = piece
    if offer.machine == nil, let arrived = piece.machine { next.figures = arrived }
    guard resources.accepts(next.figures) else { return nil }
    next.machine.hourlyMicros = piece.priceMicros * piece.gpus * Int64(group?.count ?? 1)
    next.machine.waitMs = piece.startMs - now
    // What this node has seen itself counts as proven, and so does not being reachable.
    let broken = (piece.account.map { $0.leasesBroken + $0.leasesAccused } ?? 0) + (piece.delivery == .worker ? 0 : 1)
    next.machine.kept = min(machine.kept, 100) + Self.provenWeight * (piece.account?.leasesKept ?? 0)
    next.machine.broken = machine.broken * 100 / max(machine.kept, 100) + Self.provenWeight * broken
    return next
  }
}

extension Placement {
  /// The candidates by the task's ranks, and within a rank the best first. Machines of unknown size come after all others.
  package func sorted(_ candidates: [Candidate]) -> [Candidate] {
    let ranked = ranking(candidates.map(\.machine)).map { candidates[$0] }.sorted {
      $0.resources.rank < $1.resources.rank
    }
    return ranked.filter(\.unknownSizes.isEmpty) + ranked.filter { !$0.unknownSizes.isEmpty }
  }
}
