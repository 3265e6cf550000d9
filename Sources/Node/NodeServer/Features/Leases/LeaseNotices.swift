import Accounts
import Coordination
import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement
import WorkerProtocol

/// What the owner is told about the machine, its leases and their payments.
@LedgerActor
final class LeaseNotices: NoticeSource {
  /// How long the program in `pay.confirm` gets to confirm a payment before the owner is asked.
  private static let confirmationMilliseconds: TimeSpan = 3_600_000

  private let leases: LeaseRuntime
  private let watch: LedgerWatch<TradeID>
  /// The finished leases that a notice may still rest on.
  private var noteworthy: [TradeID] = []

  private var ledger: LedgerRuntime { leases.ledger }
  private var core: LeaseCore { leases.core }
  private var machine: WorkerMachine { leases.machine }

  init(leases: LeaseRuntime) {
    self.leases = leases
    watch = LedgerWatch(leases.ledger) { $0.leases }
  }

  /// The sold leases that are live, changed or noteworthy.
  private func takeSoldLeases(now: Timestamp) -> [SoldLease] {
    let live = Set(ledger.core.liveSales.map(\.trade))
    let sales = live.union(watch.take()).union(noteworthy).sorted().compactMap { leases.sales[$0] }
    let sold = sales.filter { $0.terms.provider == leases.own }.map { soldLease($0, now: now) }
    noteworthy = sold.filter { !live.contains($0.trade) }.noteworthy(now: now).map(\.trade)
    return sold
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) -> Findings? {
    guard leases.isRestored else { return nil }
    let sold = takeSoldLeases(now: now)
    var findings = Findings(isMachineSelling: machine.availability.state == .selling)
    for lease in sold {
      let subject = lease.trade.hex
      // A trade has no time of its own, but it settles just before its proposal's deadline.
      if board.isNews(Notice.Key(kind: .sale, subject: subject), at: lease.terms.deadline, now: now) {
        findings.events.append((lease.saleNotice, lease.terms.deadline))
      }
      if let notice = lease.speedNotice, let time = lease.speedResult.map({ min($0.time, now) }),
        board.isNews(notice.key, at: time, now: now)
      {
        findings.events.append((notice, time))
      }
      let failureTime = max(lease.end, lease.terms.deadline + 1)
      if lease.hasFailed, board.isNews(Notice.Key(kind: .leaseFailed, subject: subject), at: failureTime, now: now) {
        findings.events.append((lease.failureNotice, failureTime))
      }
    }
    findings.events += ledger.core.abandonedRentals.map { ($0.abandonmentNotice, $0.endTime ?? now) }

    let accounts = ledger.core.accounts
    findings.events += accounts.invoiceEvents(now: now)
    let latestPayment = ledger.settings.confirmCommand == nil ? nil : now - Self.confirmationMilliseconds
    findings.problems = machine.problems
    let rentals = leases.rentalDocuments(of: core.rentedMachines(now: now).map(\.sale))
    for rental in rentals {
      findings.problems += rental.conditions.compactMap(rental.lastingNotice)
      if let notice = rental.endingNotice { findings.events.append((notice, now)) }
    }
    findings.problems += sold.compactMap { $0.conflictNotice(with: maintenance(of: $0.trade), now: now) }
    if let specification = machine.specification {
      findings.problems += sold.compactMap { $0.shortfallNotice(on: specification) }
    }
    if let streak = sold.failureStreakNotice(now: now) { findings.problems.append(streak) }
    let pathNotices = pathNotices(for: rentals, now: now)
    findings.problems += pathNotices
    // A renter that cannot get through is not to blame for a pause.
    let excused = Set(pathNotices.map(\.counterparty))
    let blamable = sold.filter { $0.pause?.reason == .credit || !excused.contains($0.terms.buyer) }
    findings.problems += blamable.compactMap(\.pauseNotice)
    findings.problems += accounts.debtNotices(after: sold, now: now)
    findings.problems += accounts.waitingPaymentNotices(datedUntil: latestPayment, now: now)
    findings.problems += accounts.refusedEntries.sorted { $0.key < $1.key }.map { $1.notice(about: $0) }
    return findings
  }

  /// One for each node with which a lease is in use, and the path has a problem.
  private func pathNotices(for rentals: [RentalDocument], now: Timestamp) -> [Notice] {
    core.counterparties.compactMap { node in
      guard let path = leases.paths.document(of: node), let problem = path.problem,
        core.hasOpenLease(with: node, now: now)
      else { return nil }
      let rental = rentals.first { $0.current.counterparty == node }
      let silence = rental?[.silent].flatMap { rental?.message(about: $0) }
      var notice = Notice(.path, subject: node.hex, silence ?? problem, counterparty: node)
      notice.revision = path.kind.rawValue
      return notice
    }
  }

  /// The maintenance that concerns a lease. In a cluster, one that has not started moves away from a machine's own.
  private func maintenance(of trade: TradeID) -> [MaintenanceWindow] {
    let name = machine.cluster == nil ? nil : core.lease(trade).flatMap(LeaseRuntime.machine(of:))
    let status = name.flatMap { machine.cluster?[$0]?.status } ?? machine.status
    return status?.maintenance ?? []
  }

  private func soldLease(_ sale: Sale, now: Timestamp) -> SoldLease {
    var sold = SoldLease(trade: sale.trade, terms: sale.terms)
    guard let lease = core.lease(sale.trade) else { return sold }
    sold.state = lease.state(now: now)
    sold.endTime = lease.endTime
    if case .failed = sold.state { sold.isCancelled = LeaseDocument.Ending(lease)?.isDeliberate == true }
    sold.promised = lease.promise.resources
    sold.promisedSpeed = lease.promisedSpeed
    sold.speedResult = lease.record.speed?.statement
    sold.pause = lease.record.reading?.pause
    let extended = lease.record.setup?.setup.continues.flatMap(core.lease)
    sold.extendsUnfundedLease = extended?.record.reading?.pause?.reason == .credit
    if sold.isOver, lease.record.unconfirmedReading != nil {
      sold.unsignedMicros = ledger.core.unconfirmedMicros(of: lease)
    }
    return sold
  }
}

extension RentalDocument {
  /// The notice for a condition that lasts; nil for those that the owner is not told about, or is told in another way.
  fileprivate func lastingNotice(about condition: RentalCondition) -> Notice? {
    let kinds: [RentalCondition.Kind: Notice.Kind] = [
      .idle: .leaseIdle, .filesLost: .filesLost, .offline: .path, .diskFull: .leaseDisk,
    ]
    guard let kind = kinds[condition.kind] else { return nil }
    var notice = notice(kind, subject: current.id.hex, about: condition)
    if condition.kind == .filesLost { notice.revision = "\(condition.timeMs ?? 0)" }
    return notice
  }

  /// An extension moves the end, which is then announced again.
  fileprivate var endingNotice: Notice? {
    self[.endsSoon].map { notice(.leaseEnding, subject: "\(id) \(endMs)", about: $0) }
  }

  fileprivate func message(about condition: RentalCondition) -> String {
    let text = condition.text { $0.utcMinute }
    return ["Lease \(name):", text, condition.advice].compactMap(\.self).joined(separator: " ")
  }

  func notice(_ kind: Notice.Kind, subject: String, about condition: RentalCondition) -> Notice {
    Notice(
      kind, subject: subject, message(about: condition), lease: current.id,
      counterparty: current.counterparty)
  }
}

extension LeaseView {
  fileprivate var abandonmentNotice: Notice {
    let provider = sale.terms.provider
    let message =
      "Lease \(sale.trade.short()) from \(provider.short()) has ended because its provider replaced its key. "
      + "You owe nothing for the remaining hours. Rent them again if you still need them."
    return Notice(.leaseFailed, subject: sale.trade.hex, message, lease: sale.trade, counterparty: provider)
  }
}
