import Market
import NodeAPI
import NodeCrypto

/// Which offers a purchase considers, and in which order.
extension PurchaseRequest {
  private var placement: Placement {
    Placement(
      workMs: workMs ?? durationMs, dataBytes: (machines?.first?.dataBytes ?? 0) * machineCount,
      resumption: machines?.first?.resumption ?? Resumption(), buysWholeSteps: workMs != nil)
  }

  /// The best offer of each provider, class and tier, the best first.
  ///
  /// - Parameters:
  ///   - leases: this node's, which tell who has fetched the image before, and who has interrupted.
  ///   - withinMs: how soon a machine has to be free.
  package func candidates(
    among offers: [OrderDocument], leases: [LeaseDocument], withinMs: TimeSpan = .max, slotMs: TimeSpan, now: Timestamp
  ) -> [Candidate] {
    let single = offers.flatMap { offer in
      (machines ?? []).indices.compactMap {
        Candidate(offer, choice: $0, of: self, leases: leases, slotMs: slotMs, now: now)
      }
    }
    var seen: Set<[String]> = []
    let timely = single.filter { $0.machine.waitMs <= withinMs }
    return sorted(timely.groups(of: Int(machineCount), now: now)).filter {
      seen.insert([$0.offer.owner.hex, "\($0.offer.tier)"] + $0.offer.gpuClasses).inserted
    }
  }

  /// The hourly price of the cheapest machine that the request would consider without its price limits.
  package func lowestHourlyMicros(among offers: [OrderDocument], withinMs: TimeSpan, slotMs: TimeSpan, now: Timestamp)
    -> Int64?
  {
    var unlimited = self
    unlimited.priceMicros = .max
    for index in (machines ?? []).indices { unlimited.machines?[index].hourlyMicros = nil }
    let found = unlimited.candidates(among: offers, leases: [], withinMs: withinMs, slotMs: slotMs, now: now)
    return found.map { $0.offer.priceMicros * $0.kind.gpus }.min()
  }

  /// The plans of quoted candidates, the best first.
  package func plans(of quoted: [Candidate]) -> [PurchasePlan] {
    sorted(quoted).compactMap { $0.completedPlan(by: placement) }
  }

  /// The question for the time right after a lease.
  package func question(after lease: LeaseDocument, slotMs: TimeSpan) -> QuoteRequest {
    var question = QuoteRequest(gpuClasses: [lease.gpuClass], gpus: lease.gpus)
    question.durationMs = durationMs.roundedUp(to: slotMs)
    question.withinMs = question.durationMs
    question.startMs = lease.endMs
    question.chains = allowsChains && lease.interruptionNoticeMs == nil
    question.requirements = RequirementsDocument(provider: lease.counterparty, noticeMs: lease.interruptionNoticeMs)
    return question
  }

  /// By the request's ranks, and within a rank the best first. Then come the last resorts, and then the providers
  /// that have just failed this renter, unless the others would make it wait.
  private func sorted(_ candidates: [Candidate]) -> [Candidate] {
    let byCost = placement.ranking(candidates.map(\.machine)).map { candidates[$0] }
    let ranked = byCost.sorted { $0.kind.rank ?? 0 < $1.kind.rank ?? 0 }
    let suitableFirst = ranked.filter { !$0.isLastResort } + ranked.filter(\.isLastResort)
    let failed = suitableFirst.filter { $0.offer.ownerFailure != nil }
    guard let shortestWaitMs = failed.map(\.machine.waitMs).min() else { return suitableFirst }
    func isPreferred(_ candidate: Candidate) -> Bool {
      candidate.offer.ownerFailure == nil && candidate.machine.waitMs <= shortestWaitMs + LeaseDocument.readyTimeoutMs
    }
    return suitableFirst.filter(isPreferred) + suitableFirst.filter { !isPreferred($0) }
  }
}
