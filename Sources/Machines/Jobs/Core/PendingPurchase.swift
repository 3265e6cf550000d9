import Market
import NodeAPI
import NodeCrypto
import Running
import WorkerProtocol

/// Carries out the purchase that a job has written down, and waits for its outcome.
struct PendingPurchase: Sendable {
  /// The hours of an earlier version's bid have passed meanwhile.
  private static let expired = CallFailure.Kind.refused(status: 422)

  private var nextCallMs: ActiveTime = .zero

  mutating func advance(_ context: inout JobContext) throws {
    guard context.job.isBuying, context.activeMs >= nextCallMs else { return }
    nextCallMs = context.activeMs + JobContext.busyPollMs
    // A fresh status also tells whether the job still has its owner's consent.
    let isNodeReady = try !context.calls.status().isRecovering
    let isWithdrawn = !context.mayBuy || context.machine.leftMs != nil
    if !isNodeReady, !isWithdrawn { context.tell("waiting for your node to recover; see: p2pnode status") }
    let isStored = context.storedBids == context.job.bids
    guard isWithdrawn || (isStored && isNodeReady), let call = call(isWithdrawn: isWithdrawn, context) else { return }

    var outcome = PurchaseOutcome(.failed)
    do { outcome = try context.calls.outcome(of: call) } catch let failure as CallFailure {
      switch failure.kind {
      case .unavailable: outcome.state = .waiting
      case .catchingUp: outcome.reason = "the node is catching up with the market"
      case Self.expired: break
      case .refused where context.machine.leases.isEmpty && !isWithdrawn: context.tell("\(failure)", .failed)
      case .refused: outcome.reason = "\(failure)"
      }
    }
    if outcome.state != .waiting { try conclude(outcome, &context) }
  }

  private func call(isWithdrawn: Bool, _ context: JobContext) -> JobCall? {
    let key = "job-\(context.job.id)-\(context.job.bids)"
    guard var order = context.job.purchase else { return context.job.bid.map { .formerBid($0, key: key) } }
    if order.request.extends == nil {
      // This may contain a registry's password, so it is not written down with the job.
      let setup = context.setup(from: LeaseSetupDocument())
      order.request.environment = setup.environment
      order.request.group = setup.group
    }
    if isWithdrawn { order.isWithdrawn = true }
    return .purchase(order, key: key)
  }

  private func conclude(_ outcome: PurchaseOutcome, _ context: inout JobContext) throws {
    let leases = outcome.leases
    var successors: [TradeID: TradeID] = [:]
    for extended in context.machine.members.compactMap(\.leases.last) where leases.count > 1 {
      successors[extended.id] = try context.calls.knownLease(extended.id)?.extendedBy
    }
    // The last note says why the job has ended, or has left its machine.
    let keepsNote = context.job.state.isOver || context.machine.leftMs != nil
    context.job.concludePurchase(with: leases, successors: successors)
    guard let lease = leases.first else {
      if let reason = outcome.reason, context.mayBuy, !keepsNote { context.tell("could not buy: \(reason)") }
      return
    }
    let span = DurationText.format(lease.endMs - lease.startMs)
    let cost = context.money(leases.map(\.totalMicros).reduce(0, +))
    let tier = context.job.task.acceptsInterruptions && lease.interruptionNoticeMs == nil ? " of firm time" : ""
    let provider = IdentifierPrefix.short(lease.counterparty)
    let note = "bought \(span)\(tier) from \(provider) for \(cost): \(context.hosts)"
    context.log(note)
    guard !keepsNote else { return }
    context.job.note = note
    context.job.reason = nil
  }
}
