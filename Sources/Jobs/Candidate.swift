import NodeAPI

/// An offer on which a job could go on.
package struct Candidate: Sendable {
  package let offer: OrderDocument
  package let resources: JobTask.Resources
  package var machine: Placement.Machine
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
    guard !offer.own, !offer.stale, !job.avoided.contains(offer.owner),
      resources.gpuClasses.contains(offer.gpuClasses[0]), resources.accepts(driver: offer.attributes?.driver),
      offer.minimumGpus <= resources.gpus, resources.gpus <= offer.gpus, hourly <= resources.hourlyMicros ?? .max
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
    (self.offer, self.resources) = (offer, resources)
    machine = Placement.Machine(hourlyMicros: hourly, waitMs: start - now, freeMs: end - start, stepMs: step)
    machine.distance = Placement.Distance(from: job.task.near, to: offer.attributes?.region)
    machine.hasImage =
      resources.image == nil
      || leases.contains { $0.counterparty == offer.owner && !$0.isOver && $0.setup?.image == resources.image }
    (machine.kept, machine.broken) = (offer.ownerRecord.settled, offer.ownerRecord.failed)
  }

  /// What the node is asked about it.
  package var question: QuoteRequest {
    var question = QuoteRequest(
      gpuClass: offer.gpuClasses[0], gpus: resources.gpus, from: offer.owner, for: machine.stepMs)
    question.priceMicros = offer.priceMicros
    return question
  }

  /// The same with the node's answer; nil when the provider gives no shell.
  package func quoted(_ quote: QuoteDocument, now: Int64) -> Candidate? {
    guard let piece = quote.soonest.pieces.first, piece.delivery == .worker || piece.delivery == .unknown else {
      return nil
    }
    var next = self
    next.piece = piece
    (next.machine.hourlyMicros, next.machine.waitMs) = (piece.priceMicros * piece.gpus, piece.startMs - now)
    // Anybody can make up trades. What this node has seen itself counts ten times, and so does not being reachable.
    let broken = (piece.account.map { $0.leasesBroken + $0.leasesAccused } ?? 0) + (piece.delivery == .worker ? 0 : 1)
    next.machine.kept = min(machine.kept, 100) + 10 * (piece.account?.leasesKept ?? 0)
    next.machine.broken = machine.broken * 100 / max(machine.kept, 100) + 10 * broken
    return next
  }
}

extension Placement {
  /// The candidates by the task's ranks, and within a rank the best first.
  package func sorted(_ candidates: [Candidate]) -> [Candidate] {
    ranking(candidates.map(\.machine)).map { candidates[$0] }.sorted { $0.resources.rank < $1.resources.rank }
  }
}
