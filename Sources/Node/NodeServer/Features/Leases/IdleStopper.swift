import Accounts
import Leases
import Logging
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeCrypto
import NodeFiles
import Purchasing
import WorkerProtocol

/// Ends the rentals that are marked as done, or have been idle for as long as their renter allows. The renter's node does
/// that. While it is off, the provider's node applies the same rules.
@LedgerActor
final class IdleStopper {
  /// An ssh connection that is open, or that no observation has counted yet.
  private struct Connection {
    let rental: TradeID
    let channel: any Channel
    /// Whether it saves a workspace.
    let isBackground: Bool
  }

  private unowned let leases: LeaseRuntime
  /// By the rental's id.
  private var watches: [TradeID: IdleWatch] = [:]
  private var connections: [Connection] = []
  private let observations = LeaseTasks()

  init(leases: LeaseRuntime) { self.leases = leases }

  func warnedEndMs(of sale: Sale) -> Timestamp? {
    sale.terms.buyer == leases.own ? watches[rentalID(of: sale)]?.warnedEndMs : nil
  }

  func noteConnection(_ channel: any Channel, to lease: String, isBackground: Bool) {
    let sales = leases.leases(reachedAs: LeaseDocument.digits(of: lease).lowercased())
    connections += sales.map { Connection(rental: rentalID(of: $0), channel: channel, isBackground: isBackground) }
  }

  /// Looks at each rented machine.
  func observeAll() {
    let now = leases.clock.now
    if !watches.isEmpty {
      let live = Set(leases.ledger.core.liveSales.map(rentalID))
      watches = watches.filter { live.contains($0.key) }
    }
    for lease in leases.core.rentedMachines(now: now) {
      let limitMs = lease.idleLimitMilliseconds ?? limitInSetup(of: lease)
      let rental = rentalID(of: lease.sale)
      if watches[rental]?.limitMs != limitMs {
        watches[rental] = limitMs.map { IdleWatch(limitMs: $0, now: now) }
      }
      observations.start(for: rental) { await self.endIfFinished(lease) }
    }
    connections.removeAll { !$0.channel.isActive && watches[$0.rental] == nil }
  }

  /// Looks at a sold machine, once for each reading that its renter is not there to sign.
  func observeForAbsentRenter(_ sale: Sale) async {
    guard let lease = leases.core.lease(sale.trade), let limitMs = limitInSetup(of: lease) else { return }
    let rental = rentalID(of: sale)
    if watches[rental]?.limitMs != limitMs {
      let intervalMs = max(IdleWatch.intervalMs, leases.core.rules.readingMilliseconds)
      watches[rental] = IdleWatch(limitMs: limitMs, intervalMs: intervalMs, now: leases.clock.now)
    }
    if await isDue(lease) { leases.handle(.done(sale.trade, note: IdleLimit.endNote)) }
  }

  private func endIfFinished(_ lease: LeaseView) async {
    let trade = lease.sale.trade
    let isDone = await isMarkedAsDone(lease)
    let isIdle = watches[rentalID(of: lease.sale)] != nil ? await isDue(lease) : false
    guard isDone || isIdle, !leases.ender.isEnding(trade) else { return }
    let note = isDone ? "its work was done" : IdleLimit.endNote
    leases.logger.notice("ending a lease", metadata: ["lease": "\(trade.short())", "why": "\(note)"])
    await leases.ender.end(trade, as: LeaseNote(note: note))
  }

  /// A job leaves the same mark for its provider, and decides itself while this node runs.
  private func isMarkedAsDone(_ lease: LeaseView) async -> Bool {
    guard lease.state(now: leases.clock.now) == .ready,
      (try? await leases.ask(.done, of: lease.sale, for: Bool.self)) == true
    else { return false }
    let isJobs = try? await NIOThreadPool.singleton.runIfActive { [directory = leases.context.directory] in
      OpenJobs(in: directory).holds(lease.sale.trade)
    }
    return isJobs == false
  }

  /// Makes one observation.
  private func isDue(_ lease: LeaseView) async -> Bool {
    let sale = lease.sale
    let rental = rentalID(of: sale)
    // A machine that does not answer counts as busy, and so does one that waits for its image.
    let loads = (try? await leases.load(of: sale.trade)) ?? []
    let isDownloading = leases.core.lease(sale.trade)?.progress?.download != nil
    let terms = leases.ledger.core.profile(of: sale.trade)?.profile.terms
    let reportsActivity = lease.own == .provider || terms?.traits.contains(.reportsActivity) == true
    let isAsked = reportsActivity && !loads.isEmpty && !isDownloading
    let activity = isAsked ? try? await leases.ask(.activity, of: sale, for: ContainerActivity.self) : nil

    let seen = connections.filter { $0.rental == rental }
    connections.removeAll { $0.rental == rental && !$0.channel.isActive }
    watches[rental]?.observe(
      reportsActivity ? .activity(activity) : .connections(isOpen: seen.contains { !$0.isBackground }),
      loadPercents: isDownloading ? [] : loads.map(\.loadPercent), wasSaving: seen.contains(where: \.isBackground),
      now: leases.clock.now)
    return watches[rental]?.isDue == true
  }

  private func limitInSetup(of lease: LeaseView) -> TimeSpan? {
    lease.record.setup.flatMap { LeaseSetupDocument($0.setup).idleLimitMs }
  }

  private func rentalID(of sale: Sale) -> TradeID { leases.ledger.core.sales(inRentalOf: sale)[0].trade }
}
