import Accounts
import Keeping
import Leases
import Logging
import NIOPosix
import NodeAPI
import NodeCrypto
import NodeFiles

/// Carries out an ending: it ends the leases, waits for the other party's signature, and has the workspace saved.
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

  func end(_ trade: TradeID, as request: LeaseNote) async {
    let changes = leases.ledger.changes
    let earlier = underWay.filter { $0.trade == trade }
    // A workspace's keeper completes an ending without knowing its reason.
    let note = request.note.flatMap { $0.isEmpty ? nil : $0 } ?? earlier.first?.note ?? ""
    underWay.append((trade, note))
    Task { [leases] in
      await carryOut(trade, note: note, keepsExtensions: request.keepsExtensions, savesFirst: request.savesFirst)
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
      try? leases.ledger.perform(.cancel(part))
    }
    await wait(for: sale.trade, atMost: Self.answerTimeout) { $0.isAgreed == true }
  }

  private func carryOut(_ trade: TradeID, note: String, keepsExtensions: Bool, savesFirst: Bool?) async {
    let workspace = keepsExtensions ? nil : await workspace(on: trade)
    do { if let workspace { try await saveBeforeEnd(workspace, on: trade, ifChosen: savesFirst) } } catch {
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
    // Without this, the keeper notices the end a few seconds later.
    if let workspace, document(of: trade)?.isOver == true { try? await askToStop(workspace, on: trade) }
  }

  /// Nil for an extension, whose cancellation stops nothing, and if the workspace is stopping already.
  private func workspace(on trade: TradeID) async -> WorkspaceFolder? {
    guard let rental = leases.sales[trade].map(leases.rentalDocument), rental.current.id == trade,
      rental.current.role == .renter
    else { return nil }
    return try? await NIOThreadPool.singleton.runIfActive { [directory = leases.context.directory] in
      WorkspaceFolder.byRental(in: directory)[rental.id].flatMap { $0.isAsked(to: .stop) ? nil : $0 }
    }
  }

  /// The keeper ends the lease itself once it has saved the files.
  private func saveBeforeEnd(_ workspace: WorkspaceFolder, on trade: TradeID, ifChosen choice: Bool?) async throws {
    guard choice != false, let lease = document(of: trade) else { return }
    if choice == nil, await !workspace.needsSaveBeforeEnd(of: lease) { return }
    try await askToStop(workspace, on: trade)
    while workspace.isAsked(to: .stop), !leases.openLeases(from: trade).isEmpty {
      try await Task.sleep(for: Self.keeperPause)
    }
  }

  /// The request would end a newer rental of the workspace too.
  private func askToStop(_ workspace: WorkspaceFolder, on trade: TradeID) async throws {
    let rental = document(of: trade)?.rental ?? trade
    try await NIOThreadPool.singleton.runIfActive {
      if try workspace.latestRental() == rental { try workspace.ask(to: .stop) }
    }
  }

  private func wait(for trade: TradeID, atMost limit: Duration, until holds: @Sendable (LeaseDocument) -> Bool) async {
    await leases.ledger.changes.waitUntil(atMost: limit) { @Sendable in
      await self.document(of: trade).map(holds) ?? true
    }
  }

  private func document(of trade: TradeID) -> LeaseDocument? { try? leases.document(of: trade) }
}
