import Market
import NodeAPI
import NodeCrypto

/// Why no offer suits a request.
extension PurchaseRequest {
  /// The first requirement that none of the offers meets.
  package func shortage(among offers: [OrderDocument], slotMs: TimeSpan, currency: String, now: Timestamp) -> String {
    let others = offers.filter { !$0.own && !$0.stale && accepts(sourceOf: $0) }
    let kinds = (machines ?? []).map { kind in (kind: kind, offers: others.filter(kind.hasGPUs)) }
    let withGPUs = kinds.filter { !$0.offers.isEmpty }
    guard let first = withGPUs.first else { return missingGPUs(among: others) }

    let large = withGPUs.flatMap { kind, offers in
      offers.filter { kind.accepts($0.leasedMachine(gpus: kind.gpus)) }.map { (kind: kind, offer: $0) }
    }
    guard !large.isEmpty else { return first.kind.shortfall(among: first.offers) }

    let affordable = large.filter { accepts(priceOf: $0.offer, for: $0.kind) }
    guard !affordable.isEmpty else {
      let cheapest = Decimal.format(micros: large.map { $0.offer.priceMicros * $0.kind.gpus }.min() ?? 0)
      let price = "the cheapest such machine costs \(cheapest) \(currency) an hour"
      guard !hasPriceLimit(for: first.kind) else { return "\(price), which is more than your limit" }
      let hasReference = first.kind.defaultLimitMicros?.isEmpty == false
      let doubt =
        hasReference ? "over five times its reference price" : "and no reference price is known in \(currency)"
      return "\(price), \(doubt). To pay that much, add --max-price \(cheapest)"
    }

    let billsByUse = affordable.contains { $0.offer.tier == .interruptible || $0.offer.terms?.earlyEnd != .wholeWindow }
    guard !needsBillingByUse || billsByUse else {
      return "the providers of such machines charge for all booked hours, \(wholeWindowAdvice)"
    }

    let periods = affordable.flatMap { $0.offer.freePeriods(gpus: $0.kind.gpus, from: now.roundedUp(to: slotMs)) }
    let span = DurationText.format(durationMs)
    guard let soonestMs = periods.filter({ $0.lengthMs >= durationMs }).map(\.startMs).min() else {
      let longest = DurationText.format(periods.map(\.lengthMs).max() ?? 0)
      return "no such machine is free for \(span) without a break; the longest is free for \(longest)"
    }
    guard soonestMs - now <= Candidate.longestWaitMs else {
      let wait = DurationText.brief(soonestMs - now)
      return "no such machine is free for \(span) within the next day; the first one is free in \(wait)"
    }
    guard !startsNow || soonestMs - now <= 2 * slotMs else {
      return
        "no such machine is free now; the first one is free in \(DurationText.brief(soonestMs - now))"
    }
    guard machineCount == 1 else {
      return "no provider has \(machineCount) such machines that are free at the same time and networked together"
    }
    return "the providers of such machines do not sell them to your node at the moment"
  }

  private func missingGPUs(among offers: [OrderDocument]) -> String {
    let classes = Set((machines ?? []).flatMap(\.gpuClasses))
    let ofAnyTier = offers.filter { classes.contains($0.gpuClasses[0]) }
    let ofClass = ofAnyTier.filter { offer in (machines ?? []).contains { $0.accepts(tierOf: offer) } }
    let wanted = machines?.first?.gpus ?? 1
    guard let most = ofClass.map(\.gpus).max() else {
      guard ofAnyTier.isEmpty else { return "such GPUs are on offer only as interruptible ones (--interruptible)" }
      return provider == nil ? "nobody offers such GPUs" : "that provider is offline, or offers no such GPUs"
    }
    guard wanted <= most else { return "no machine on offer has \(wanted) such GPUs; the largest has \(most)" }
    let fewest = ofClass.map(\.minimumGpus).filter { $0 > wanted }.min() ?? most
    return "such GPUs are on offer only in leases of at least \(fewest)"
  }

  func accepts(sourceOf offer: OrderDocument) -> Bool {
    let isInRegion = region == nil || offer.attributes?.region == region
    let isAvoided = avoidedProviders?.contains(offer.owner.hex) == true
    return isInRegion && !isAvoided && offer.owner.hex.hasPrefix(provider?.lowercased() ?? "")
  }

  func accepts(priceOf offer: OrderDocument, for kind: MachineRequest) -> Bool {
    guard hasPriceLimit(for: kind) else {
      return kind.defaultLimitMicros.map { offer.priceMicros <= $0[offer.gpuClasses[0], default: 0] } ?? true
    }
    return offer.priceMicros <= priceMicros ?? .max && offer.priceMicros * kind.gpus <= kind.hourlyMicros ?? .max
  }

  private func hasPriceLimit(for kind: MachineRequest) -> Bool { priceMicros != nil || kind.hourlyMicros != nil }
}
