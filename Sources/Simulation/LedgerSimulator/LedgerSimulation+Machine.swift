import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement

/// The provider's machine, and the market on which its hours are sold.
extension LedgerSimulation {
  static let gpus = (0..<8).map { LeasedGPU(id: "GPU-\($0)", name: "H100", memoryMiB: 81_000) }
  static let price = Price(micros: 2_100_001)

  // MARK: The market

  /// Sells the first slots from `delay` on, if the GPUs are free and the provider's ledger allows it.
  @discardableResult
  func sell(gpus: Int64, slots: Int64, after delay: Int64 = 0, to renter: Owner) -> Deal? {
    let rules = provider.policy.rules
    let start = slot(from: now + delay + rules.saleLeadMilliseconds)
    let end = start + slots * rules.slotMilliseconds
    let taken = deals.filter { deal in
      let releasedAt = deal.isEncumbered ? nil : deal.releasedAt
      return deal.parent == nil && deal.sale.terms.start < end && start < releasedAt ?? deal.sale.terms.end
    }
    guard taken.reduce(gpus, { $0 + Int64($1.sale.terms.gpus) }) <= Self.gpus.count else { return nil }
    return settle(GPUBlock(gpus: gpus, start: start, end: end), at: Self.price, offer: Blake2b.hash([1]), with: renter)
  }

  /// Settles a trade of one of the provider's offers, if both ledgers allow it.
  func settle(_ block: GPUBlock, at price: Price, offer: OrderID, with renter: Owner) -> Deal? {
    let rules = provider.policy.rules
    guard provider.core != nil, renter.core != nil, !renter.limits.providers.contains(provider.key),
      let total = price.total(gpus: block.gpus, seconds: (block.end - block.start) / 1000)
    else { return nil }
    switch provider.limits.buyers[renter.key] ?? provider.limits.otherBuyers {
    case .any: break
    case .upTo(let micros) where total.micros <= micros: break
    case .upTo, .none:
      if renter.cheat != nil { count(.cheatRefused) }
      return nil
    }
    let terms = Terms(
      offer: offer, bid: Blake2b.hash([2]), provider: provider.key, buyer: renter.key, takerSide: .bid,
      gpuClass: "h100", gpus: Int32(block.gpus), start: block.start, end: block.end, price: price, total: total,
      currency: "USD",
      deadline: now + rules.saleLeadMilliseconds, makerSequence: 1, makerHead: Blake2b.hash([3]),
      nonce: Terms.Nonce(high: 1, low: UInt64(deals.count)))
    let deal = Deal(Sale(terms, memoryMiB: 80_000), receipt: receipt(for: terms, renter), renter: renter, soldAt: now)
    deals.append(deal)
    dealsByTrade[deal.sale.trade] = deal
    count(renter.cheat == nil ? .lease : .cheatAdmitted)
    for owner in [provider, renter] { post(.traded(deal.sale, deal.receipt), to: owner) }
    return deal
  }

  /// The start of the first slot that does not begin before a moment.
  func slot(from time: Timestamp) -> Timestamp {
    let length = provider.policy.rules.slotMilliseconds
    return Timestamp(milliseconds: (time.milliseconds + length - 1) / length * length)
  }

  private func receipt(for terms: Terms, _ renter: Owner) -> Receipt {
    let proposal = terms.signed(by: renter.identity, network: Self.network)
    let acceptance = Acceptance(trade: Blake2b.hash(proposal.bytes), time: now, sequence: 2, previous: terms.makerHead)
      .signed(by: provider.identity, network: Self.network)
    return Receipt(
      termsBytes: proposal.bytes, takerSignature: proposal.signature, acceptanceBytes: acceptance.bytes,
      makerSignature: acceptance.signature)
  }

  // MARK: What leases want done

  func carryOut(_ effect: LeaseEffect, of owner: Owner) {
    func answer(_ event: @escaping () -> LeaseEvent) {
      after(draw(50...900), on: owner) { [self] in post(.lease(event()), to: owner) }
    }
    switch effect {
    case .prepare(let sale, let ids, _, _, let isPaused):
      guard let deal = dealsByTrade[sale.trade], let core = owner.core else { return }
      let stage = core.leases.stageToRun(of: sale, now: now)
      let gpus = prepare(deal, for: stage, on: ids, isPaused: isPaused)
      answer { .worker(sale.trade, gpus.map(WorkerReport.prepared) ?? .busy) }
    case .stop(let trade):
      if let deal = dealsByTrade[trade] { stopContainer(of: deal) }
      answer { [self] in
        reportMeter(of: trade)
        return .worker(trade, .stopped)
      }
    case .check(let ready, _):
      answer { [self] in .checked(ready, reach(ready.trade, from: owner).map { .found($0) } ?? .unreachable) }
    case .look(let trade): answer { [self] in .looked(trade, answers: reach(trade, from: owner) != nil) }
    case .probe(let trade):
      answer { [self] in .entered(trade, reach(trade, from: owner) == nil ? .unreachable : .succeeded) }
    // Simulated containers need no image, and their work never ends.
    case .prefetch, .askWhetherDone: break
    case .tell(let trade, _): noteRelease(of: trade, by: owner)
    case .keep, .send, .booked, .refuse: require(false, "the ledger carries out its own effects", "\(effect)")
    }
  }

  private func noteRelease(of trade: TradeID, by owner: Owner) {
    guard owner === provider, let deal = dealsByTrade[trade], deal.releasedAt == nil,
      let lease = owner.core?.leases.lease(trade), lease.endTime != nil
    else { return }
    deal.releasedAt = now
    if lease.record.providerClaim?.end.reason == .unpaid, !lease.record.isAccepted { count(.lapse) }
  }

  /// The GPUs that a node finds on a lease's machine; nil when it cannot get there.
  private func reach(_ trade: TradeID, from owner: Owner) -> [LeasedGPU]? {
    guard let leases = provider.core?.leases, owner.cheat != .skipsCheck else { return nil }
    return owner === provider || leases.access(to: trade, now: now) != .none ? dealsByTrade[trade]?.gpus : nil
  }

  // MARK: The worker

  func connectWorker() {
    var running: [TradeID: [LeasedGPU]] = [:]
    for deal in deals { running[deal.sale.trade] = deal.gpus }
    let memory = provider.policy.rules.memoryMilliseconds
    for deal in deals where now < deal.sale.terms.end + memory { reportMeter(of: deal.sale.trade) }
    post(.lease(.workerConnected(running: running)), to: provider)
  }

  /// - Returns: the lease's GPUs; nil when not enough are free.
  private func prepare(_ deal: Deal, for stage: GPUBlock, on ids: [String], isPaused: Bool) -> [LeasedGPU]? {
    if deal.gpus == nil {
      let used = Set(deals.flatMap { $0.gpus ?? [] })
      let free = Self.gpus.filter { !used.contains($0) && (ids.isEmpty || ids.contains($0.id)) }
      guard free.count >= stage.gpus, now < stage.end else { return nil }
      deal.gpus = Array(free.prefix(Int(stage.gpus)))
      deal.ranSince = now
      deal.ranUntil = nil
      meter(deal)
    }
    if deal.stopsAt != stage.end {
      deal.stopsAt = stage.end
      // The worker needs no node to stop a lease at the end of its stage.
      after(stage.end - now) { [self] in if deal.stopsAt == stage.end { stopContainer(of: deal) } }
    }
    if isPaused { count(.pause) }
    setActive(!isPaused, deal)
    return deal.gpus
  }

  private func setActive(_ isActive: Bool, _ deal: Deal) {
    let wasActive = deal.activeSpans.last.map { $0.until == nil } ?? false
    if isActive, !wasActive { deal.activeSpans.append((now, nil)) }
    if !isActive, wasActive { deal.activeSpans[deal.activeSpans.count - 1].until = now }
  }

  private func stopContainer(of deal: Deal) {
    guard let gpus = deal.gpus else { return }
    deal.runs.append(GPUBlock(gpus: Int64(gpus.count), start: deal.ranSince ?? now, end: now))
    deal.gpus = nil
    deal.ranUntil = now
    setActive(false, deal)
  }

  private func meter(_ deal: Deal) {
    guard deal.gpus != nil else { return }
    after(Self.minute) { [self] in
      reportMeter(of: deal.sale.trade)
      meter(deal)
    }
  }

  private func reportMeter(of trade: TradeID) {
    guard let deal = dealsByTrade[trade], let since = deal.ranSince else { return }
    post(.lease(.metered(trade, Usage(since: since, until: deal.ranUntil ?? now))), to: provider)
  }
}
