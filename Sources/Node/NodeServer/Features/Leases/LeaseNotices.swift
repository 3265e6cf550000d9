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
  private static let confirmationMilliseconds: Int64 = 3_600_000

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
    let latestPayment = ledger.settings.confirmCommand == nil ? nil : now - Self.confirmationMilliseconds
    findings.problems = machine.problems + leases.idleStopper.warnings
    findings.problems += core.activeRentals(now: now).flatMap {
      [$0.lostFilesNotice, $0.offlineNotice].compactMap(\.self)
    }
    findings.problems += sold.compactMap { $0.conflictNotice(with: maintenance(of: $0.trade), now: now) }
    if let specification = machine.specification {
      findings.problems += sold.compactMap { $0.shortfallNotice(on: specification) }
    }
    if let streak = sold.failureStreakNotice(now: now) { findings.problems.append(streak) }
    let pathNotices = pathNotices(now: now)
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
  private func pathNotices(now: Timestamp) -> [Notice] {
    core.counterparties.compactMap { node in
      guard let path = leases.paths.document(of: node), let problem = path.problem,
        core.hasOpenLease(with: node, now: now)
      else { return nil }
      let rental = core.activeRentals(now: now).first { $0.sale.terms.provider == node }
      let silence = path.kind == .unreachable ? rental?.silenceText : nil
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
    if sold.isOver, lease.record.claimedReading != nil { sold.unsignedMicros = ledger.core.claim(for: lease) }
    return sold
  }
}

extension LeaseView {
  fileprivate var lostFilesNotice: Notice? {
    guard let filesLostAt else { return nil }
    let name = sale.trade.short()
    let message =
      "The provider of lease \(name) has lost its files, and the machine has started empty. A workspace returns to "
      + "its last save. You can keep the lease, or leave with `p2pnode end \(name)` and owe nothing for the rest."
    var notice = Notice(
      .filesLost, subject: sale.trade.hex, message, lease: sale.trade, counterparty: sale.terms.provider)
    notice.revision = "\(filesLostAt.milliseconds)"
    return notice
  }

  /// What a provider that does not answer means for its renter.
  fileprivate var silenceText: String {
    let name = sale.trade.short()
    return "The machine of lease \(name) does not answer. Time in which it is off is not billed. "
      + "For details, run `p2pnode lease \(name)`."
  }

  fileprivate var offlineNotice: Notice? {
    guard progress?.isOffline == true else { return nil }
    let name = sale.trade.short()
    let message =
      "Lease \(name) has lost its internet access, and its provider has been told. It keeps running and is billed. "
      + "To leave, run `p2pnode end \(name)`."
    return Notice(.path, subject: sale.trade.hex, message, lease: sale.trade, counterparty: sale.terms.provider)
  }

  fileprivate var abandonmentNotice: Notice {
    let provider = sale.terms.provider
    let message =
      "Lease \(sale.trade.short()) from \(provider.short()) has ended because its provider replaced its key. "
      + "You owe nothing for the remaining hours. Rent them again if you still need them."
    return Notice(.leaseFailed, subject: sale.trade.hex, message, lease: sale.trade, counterparty: provider)
  }
}
