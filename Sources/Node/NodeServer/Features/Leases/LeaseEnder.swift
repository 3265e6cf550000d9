import Accounts
import Keeping
import Leases
import Logging
import Market
import NIOPosix
import NodeAPI
import NodeCrypto
import NodeFiles

/// Carries out an ending: it has the workspace saved, ends the leases, and waits for the other party's signature.
@LedgerActor
final class LeaseEnder {
  /// Shorter than a client's timeout. The ending continues afterwards.
  private static let requestTimeout: Duration = .seconds(20)
  private static let answerTimeout: Duration = .seconds(2)
  private static let keeperPause: Duration = .milliseconds(200)

  private unowned let leases: LeaseRuntime
  /// A lease is listed once for each request.
  private var underWay: [(trade: TradeID, note: String)] = []

  init(leases: LeaseRuntime) { self.leases = leases }

  func isEnding(_ trade: TradeID) -> Bool { underWay.contains { $0.trade == trade } }

  func end(_ trade: TradeID, note: String, keepsExtensions: Bool) async {
    let changes = leases.ledger.changes
    let earlier = underWay.filter { $0.trade == trade }
    // A workspace's keeper completes an ending without knowing its reason.
    let note = note.isEmpty ? earlier.first?.note ?? "" : note
    underWay.append((trade, note))
    Task { [leases] in
      await carryOut(trade, note: note, keepsExtensions: keepsExtensions)
      if let index = underWay.lastIndex(where: { $0.trade == trade }) { underWay.remove(at: index) }
      leases.ledger.changes.signal()
    }
    await changes.waitUntil(atMost: Self.requestTimeout) { @Sendable in
      await self.underWay.count { $0.trade == trade } <= earlier.count
    }
  }

  /// Cancels a purchase that no worker delivers, and waits a moment for its provider's signature.
  func cancelByHand(_ sale: Sale, keepsExtensions: Bool) async {
    let following = leases.ledger.core.sales(inRentalOf: sale).filter { $0.terms.start > sale.terms.start }
    for part in (keepsExtensions ? [] : following) + [sale] {
      // A later part may have been cancelled before.
      try? leases.ledger.perform { _ in ([.cancel(part)], ()) }
    }
    await wait(for: sale.trade, atMost: Self.answerTimeout) { $0.isAgreed == true }
  }

  private func carryOut(_ trade: TradeID, note: String, keepsExtensions: Bool) async {
    do { if !keepsExtensions { try await saveWorkspace(on: trade) } } catch {
      leases.logger.warning("a lease ends before its workspace is saved", metadata: ["why": "\(error)"])
    }
    do {
      for lease in try leases.leasesToEnd(with: trade, keepsExtensions: keepsExtensions) {
        leases.handle(.givenUp(lease, note: note))
      }
    } catch {
      return leases.logger.warning("a lease was not ended", metadata: ["why": "\(error)"])
    }
    // The final bill comes with the other party's signature, which takes a moment if its node is online.
    await wait(for: trade, atMost: Self.answerTimeout) { $0.isAgreed != false }
    if !keepsExtensions, document(of: trade)?.isAgreed == true, let lease = leases.core.lease(trade) {
      leases.relistings.noteEnd(of: lease)
    }
  }

  /// The keeper ends the lease itself once it has saved the files. That request finds it stopping already.
  private func saveWorkspace(on trade: TradeID) async throws {
    guard let sale = leases.sales[trade] else { return }
    let rental = leases.rentalDocument(of: sale)
    // Cancelling an extension stops nothing. And the keeper may not have noticed a handover yet.
    guard rental.current.id == trade.hex else { return }
    let asked = try await NIOThreadPool.singleton.runIfActive { [directory = leases.context.directory] in
      let folder = try WorkspaceFolder.all(in: directory).first {
        $0.document.isActive(in: rental) && !$0.isAsked(to: .stop)
      }
      try folder?.ask(to: .stop)
      return folder
    }
    while asked?.isAsked(to: .stop) == true, !leases.openLeases(from: trade).isEmpty {
      try await Task.sleep(for: Self.keeperPause)
    }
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
