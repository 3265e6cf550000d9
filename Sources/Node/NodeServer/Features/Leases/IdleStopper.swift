import Leases
import Logging
import Market
import NIOCore
import NodeAPI
import NodeCrypto
import Purchasing
import WorkerProtocol

/// Ends the rentals that have been idle for as long as their renter allows.
@LedgerActor
final class IdleStopper {
  private unowned let leases: LeaseRuntime
  private var watches: [TradeID: IdleWatch] = [:]
  /// The logins and tunnels that are open, or that no observation has counted yet.
  private var connections: [(sale: Sale, channel: any Channel)] = []
  private let observations = LeaseTasks()

  init(leases: LeaseRuntime) { self.leases = leases }

  func warnedEndMs(of trade: TradeID) -> Int64? { watches[trade]?.warnedEndMs }

  var warnings: [Notice] {
    watches.filter { $1.warnedEndMs != nil }.keys.sorted().map { trade in
      let message = "Lease \(trade.short()) is idle, and ends within minutes. To keep it: p2pnode ssh \(trade.short())"
      return Notice(.leaseIdle, subject: trade.hex, message, lease: trade)
    }
  }

  func noteConnection(_ channel: any Channel, to lease: String) {
    let sales = leases.sales.matching(LeaseDocument.digits(of: lease).lowercased())
    connections += sales.map { ($0, channel) }
  }

  func observeAll() {
    let now = leases.clock.now
    let watched = leases.core.activeRentals(now: now).filter { $0.idleLimitMilliseconds != nil }
    let former = exchange(&watches, with: [:])
    for lease in watched {
      let trade = lease.sale.trade
      let known = former[trade] ?? lease.record.setup?.setup.continues.flatMap { former[$0] }
      watches[trade] = known ?? lease.idleLimitMilliseconds.map { IdleWatch(limitMs: $0, now: now.milliseconds) }
      observations.start(for: trade) { await self.observe(trade) }
    }
    connections = connections.map { (leases.current($0.sale), $0.channel) }
    connections.removeAll { !$0.channel.isActive && watches[$0.sale.trade] == nil }
  }

  private func observe(_ trade: TradeID) async {
    // A machine that does not answer counts as busy, and so does one that waits for its image.
    let loads = (try? await leases.load(of: trade)) ?? []
    let isDownloading = leases.core.lease(trade)?.progress?.download != nil
    let isConnected = connections.contains { $0.sale.trade == trade }
    connections.removeAll { $0.sale.trade == trade && !$0.channel.isActive }
    watches[trade]?.observe(
      isConnected: isConnected, loadPercents: isDownloading ? [] : loads.map(\.loadPercent),
      now: leases.clock.now.milliseconds)
    guard watches[trade]?.isDue == true, !leases.ender.isEnding(trade) else { return }
    leases.logger.notice("ending an idle lease", metadata: ["lease": "\(trade.short())"])
    await leases.ender.end(trade, note: "it was idle", keepsExtensions: false)
  }
}
