import Accounts
import Leases
import Logging
import Market
import NIOPosix
import NodeAPI
import NodeCrypto
import NodeFiles
import Settlement
import Synchronization

/// Keeps what finished jobs have cost in line with the ledger. A provider's last reading can arrive long after a job's
/// runner has exited.
@LedgerActor
final class JobBills {
  private let leases: LeaseRuntime
  private nonisolated let finishedJobs: Mutex<FinishedJobs>
  /// The rented leases that are over and have changed, or whose costs are not final.
  private var watched: Set<TradeID> = []
  /// Those of them that the jobs have been given, as they were then.
  private var recorded: Set<LeaseDocument> = []

  init(leases: LeaseRuntime) {
    self.leases = leases
    finishedJobs = Mutex(FinishedJobs(in: leases.context.directory))
    leases.ledger.observe { update in
      guard case .changed(let changes) = update else { return }
      self.watched.formUnion(changes.leases.filter(self.isFinishedRental))
    }
  }

  private func isFinishedRental(_ trade: TradeID) -> Bool {
    guard leases.sales[trade]?.terms.buyer == leases.own else { return false }
    return leases.core.lease(trade)?.state(now: leases.clock.now).isOver == true
  }

  func update() async {
    let trades = exchange(&watched, with: [])
    let documents = trades.compactMap { leases.sales[$0] }.map { leases.document($0, now: leases.clock.now) }
    // The pool refuses work only while the node stops, and the next start records everything again.
    let stale = try? await NIOThreadPool.singleton.runIfActive { self.finishedJobs.withLock { $0.takeUnsettled() } }
    let news = documents.filter { !recorded.contains($0) } + (stale ?? []).compactMap(settled)
    var isRecorded = true
    if !news.isEmpty {
      isRecorded = (try? await NIOThreadPool.singleton.runIfActive { self.record(news) }) == true
    }
    let unsettled = isRecorded ? documents.filter { !$0.isCostFinal } : documents
    recorded = isRecorded ? Set(unsettled) : []
    watched.formUnion(unsettled.map(\.id))
  }

  /// A lease that the node has forgotten while it was off, with the bill that its account has; nil for any other.
  private func settled(_ lease: LeaseDocument) -> LeaseDocument? {
    guard
      lease.endMs + leases.core.rules.memoryMilliseconds < leases.clock.now
    else { return nil }
    let journal = leases.ledger.core.accounts.journal(of: lease.counterparty)
    guard let charge = journal.charges[lease.id] else { return nil }
    var settled = lease
    if !lease.isOver { settled.state = .ended }
    settled.costMicros = journal.bill(for: charge)
    settled.isCostFinal = true
    return settled
  }

  /// - Returns: false if it has to be tried again.
  private nonisolated func record(_ news: [LeaseDocument]) -> Bool {
    var isComplete = true
    for folder in finishedJobs.withLock({ $0.holders(of: news.map(\.id)) }) {
      do {
        if try !folder.updateBills(from: news) { isComplete = false }
      } catch {
        leases.logger.warning("could not update a job's cost", metadata: ["job": "\(folder.id)", "why": "\(error)"])
      }
    }
    return isComplete
  }
}
