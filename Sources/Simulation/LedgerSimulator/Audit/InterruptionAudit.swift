import Leases
import Market

/// What both sides of an interruptible lease, and the firm renters beside it, are promised.
struct InterruptionAudit {
  /// The time that a notice needs to reach the disk and the container.
  private static let deliveryMilliseconds: TimeSpan = 2000

  let provider: Owner

  private var world: World { provider.world }
  private var sales: [Deal] { world.deals.filter { $0.provider === provider } }

  /// Whether the node and its machine have worked without a break.
  private func isUndisturbed(since start: Timestamp) -> Bool {
    guard let machine = provider.machine else { return false }
    return provider.isUndisturbed(since: start) && machine.changedAt < start
      && machine.workingGPUs == machine.gpus.count
  }

  /// Checks a lease that its provider has just seen end.
  func checkEnd(of lease: LeaseView) {
    guard lease.record.isInterrupted, let deal = world.deal(lease.sale.trade), let stop = lease.endTime else { return }
    guard let notice = deal.terms.notice else { return world.require(false, .firmLease, "\(deal) is interrupted") }
    world.count(.interruption)
    let dueTime = stop - notice.duration
    guard deal.wasOpened, lease.record.ends.allSatisfy({ $0.end.reason == .interrupted }),
      isUndisturbed(since: dueTime - .minute), let container = provider.machine?.container(of: deal.trade)
    else { return }
    // A restore can lose the renter's end from the record. The container that this end has stopped cannot be warned.
    let wasGone = !container.isRunning && deal.computed.part(from: dueTime).isEmpty
    if wasGone, deal.givenBackAt ?? .maximum < dueTime { return }
    let isInTime = container.warnedMs.map { $0 <= dueTime + Self.deliveryMilliseconds } ?? false
    world.require(isInTime, .noticeGiven, "\(deal) stops at \(world.text(stop))")
  }

  func checkBills() {
    let papers = provider.papers
    for deal in sales {
      guard let notice = papers.leases[deal.trade]?.noticePeriod else { continue }
      let billed = papers.leases[deal.trade]?.reading?.gpuSeconds ?? 0
      let beforeNotice = deal.sale.hours.part(to: notice.since).gpuSeconds
      world.require(billed <= beforeNotice, .freeNotice, "\(deal): \(billed) of \(beforeNotice) GPU-seconds")
    }
    guard let machine = provider.machine else { return }
    // No interruptible lease is billed beyond what it has computed, which `DeliveryAudit` checks.
    let computed = sales.map(\.delivered).total
    world.require(
      computed.blocks.allSatisfy { $0.gpus <= machine.gpus.count }, .deliveredOnce,
      "\(provider) has run \(world.text(computed))")
  }

  /// Leases that are in the way now have gone once their notice is over.
  func watch() {
    let since = world.time
    let inTheWay = leasesInTheWay()
    guard let noticeMilliseconds = inTheWay.compactMap(\.terms.notice?.duration).max() else { return }
    follow(inTheWay, since: since, until: since + noticeMilliseconds + 30_000)
  }

  private func follow(_ leases: [Deal], since: Timestamp, until deadline: Timestamp) {
    world.after(10_000) {
      let remaining = leasesInTheWay()
      guard isUndisturbed(since: since - .minute), leases.allSatisfy({ lease in remaining.contains { $0 === lease } })
      else { return }
      guard world.time >= deadline else { return follow(leases, since: since, until: deadline) }
      world.require(false, .madeWay, "\(leases) since \(world.text(since))")
    }
  }

  /// All interruptible leases that run, if the owner or a firm renter lacks GPUs because of them.
  private func leasesInTheWay() -> [Deal] {
    let now = world.time
    guard let machine = provider.machine else { return [] }
    let running = sales.filter { $0.terms.tier == .interruptible && machine.visibleGPUs(of: $0.trade) != nil }
    let started = running.filter { $0.terms.start <= now }
    guard !started.isEmpty else { return [] }
    let papers = provider.papers
    let firm = sales.filter {
      $0.terms.tier == .firm && papers.claim(behind: $0) == nil && papers.endTime(of: $0) == nil
    }
    let wanted = (firm + started).sum { $0.sale.hours.gpus(at: now) }
    let isShedding = now < provider.disk.supply.powerEvent?.until ?? .zero
    let isInMaintenance = machine.maintenance.contains { $0.since <= now && now < $0.until }
    return isShedding || isInMaintenance || wanted > machine.gpus.count ? started : []
  }
}
