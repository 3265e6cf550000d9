import Keeping
import Leases
import Logging
import Market
import NIOPosix
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import OrderBook

/// Carries out an ending: it has the workspace saved, ends the leases, and sees their hours back on sale.
@LedgerActor
final class LeaseEnder {
  /// Shorter than a client's timeout. The ending continues afterwards.
  private static let requestTimeout: Duration = .seconds(20)
  private static let answerTimeout: Duration = .seconds(2)
  /// Providers of earlier versions review their offers only every five seconds.
  private static let relistingTimeout: Duration = .seconds(6)
  private static let keeperPause: Duration = .milliseconds(200)

  private unowned let leases: LeaseRuntime
  /// A lease is listed once for each request.
  private var underWay: [TradeID] = []

  init(leases: LeaseRuntime) { self.leases = leases }

  func isEnding(_ trade: TradeID) -> Bool { underWay.contains(trade) }

  func end(_ trade: TradeID, note: String, keepsExtensions: Bool) async {
    let changes = leases.ledger.changes
    let earlierCount = underWay.count { $0 == trade }
    underWay.append(trade)
    Task { [leases] in
      await carryOut(trade, note: note, keepsExtensions: keepsExtensions)
      if let index = underWay.firstIndex(of: trade) { underWay.remove(at: index) }
      leases.ledger.changes.signal()
    }
    await changes.waitUntil(atMost: Self.requestTimeout) { @Sendable in
      await self.underWay.count { $0 == trade } <= earlierCount
    }
  }

  private func carryOut(_ trade: TradeID, note: String, keepsExtensions: Bool) async {
    do { if !keepsExtensions { try await saveWorkspace(on: trade) } } catch {
      leases.logger.warning("a lease ends before its workspace is saved", metadata: ["why": "\(error)"])
    }
    do {
      for link in try leases.checkEnd(of: trade, keepsExtensions: keepsExtensions) {
        leases.handle(.givenUp(link, note: note))
      }
    } catch .over {
      // The keeper has ended it.
    } catch {
      return leases.logger.warning("a lease was not ended", metadata: ["why": "\(error)"])
    }
    // A job ends its leases one by one, and must not wait for any while it pays for another.
    if !keepsExtensions, let untilMs = document(of: trade)?.endWaitsUntilMs {
      let waitMs = untilMs - leases.clock.now.milliseconds
      guard waitMs <= LeaseDocument.readyTimeoutMs else { return }
      await wait(for: trade, atMost: .milliseconds(waitMs) + Self.answerTimeout) { $0.isOver }
    }
    // The final bill comes with the other party's signature, which takes a moment if its node is online.
    await wait(for: trade, atMost: Self.answerTimeout) { $0.isAgreed != false }
    if !keepsExtensions { await waitForRelisting(of: trade) }
  }

  /// The keeper ends the lease itself once it has saved the files. That request finds it stopping already.
  private func saveWorkspace(on trade: TradeID) async throws {
    let asked = try await NIOThreadPool.singleton.runIfActive { [directory = leases.context.directory] in
      let folder = try WorkspaceFolder.all(in: directory).first {
        $0.document.lease == trade.hex && !$0.isAsked(to: .stop)
      }
      try folder?.ask(to: .stop)
      return folder
    }
    while asked?.isAsked(to: .stop) == true, document(of: trade)?.isOver == false {
      try await Task.sleep(for: Self.keeperPause)
    }
  }

  /// Until then the machine looks busy to the next purchase.
  private func waitForRelisting(of trade: TradeID) async {
    guard let lease = leases.core.lease(trade), lease.own == .renter, let endTime = lease.endTime,
      let ended = document(of: trade), ended.isAgreed == true, lease.encumbrance == Encumbrance(),
      let sold = leases.node.genesis.sold(by: lease.sale.terms)
    else { return }
    let terms = lease.sale.terms
    // The very next slot may be too near to be sold.
    let slot = max(
      sold.slots.start, leases.node.genesis.slot(startingFrom: endTime + leases.core.rules.immediateMilliseconds))
    guard slot < sold.slots.end else { return }
    let hours = SlotRange(start: slot, end: slot + 1)
    @Sendable func isOnSale(in core: NodeCore, since time: Timestamp) -> Bool {
      core.book.orders(ownedBy: terms.provider).contains { state in
        guard case .offer(let offer) = state.order.body, state.order.priority.time >= time else { return false }
        let hasHours = offer.gpuClass == sold.gpuClass && offer.tier == terms.tier && offer.window.contains(hours)
        return hasHours && state.calendar?.minimumFree(in: hours) ?? 0 >= sold.gpus
      }
    }
    // An offer that has other GPUs to spare is about to be replaced.
    await leases.node.waitUntil(atMost: Self.answerTimeout) { isOnSale(in: $0, since: endTime) }
    await leases.node.waitUntil(atMost: Self.relistingTimeout) { isOnSale(in: $0, since: .zero) }
  }

  private func wait(for trade: TradeID, atMost limit: Duration, until holds: @Sendable (LeaseDocument) -> Bool) async {
    await leases.ledger.changes.waitUntil(atMost: limit) { @Sendable in
      await self.document(of: trade).map(holds) ?? true
    }
  }

  private func document(of trade: TradeID) -> LeaseDocument? {
    leases.sales[trade].map { leases.document($0, now: leases.clock.now) }
  }
}
