import Accounts
import Claims
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// What the owner signs about claims. Each method answers once that is on disk, and waits a moment for the provider.
extension Portfolio {
  /// How long a request waits for the provider's answer. The claim stays in the account if none comes.
  private static let timeout = Duration.seconds(8)

  func grant(_ draft: ClaimDraft, isDryRun: Bool) async throws -> ClaimDocument {
    _ = await ledger.wait(atMost: Self.timeout) { $0.isFeedRecovering ? nil : true }
    let file = try await onLedger { core, effects throws(ClaimRefusal) in
      isDryRun
        ? try core.preview(draft, now: clock.now) : try core.grant(draft, now: clock.now, into: &effects)
    }
    guard !isDryRun else { return try await document(of: file) }
    try await ledger.whenStored("the \(file.claim.kind)") { $0.isStored(file) ? true : nil }
    let status = await ledger.wait(atMost: Self.timeout) { accounts -> ClaimStatus? in
      guard let status = accounts.claims[file.id]?.status else { return nil }
      let awaitsOffer = status.stage == .active && status.offers.isEmpty && status.note.isEmpty
      return file.claim.kind == .resale && awaitsOffer ? nil : status
    }
    await waitForPaidCharge(of: file)
    if let status, status.outcome == .refused {
      throw Problem.notNow(
        "The provider declined", "the provider declined the \(file.claim.kind): \(status.note)")
    }
    if let offer = status?.offers.first { await node.waitUntil(atMost: Self.timeout) { $0.book.order(offer) != nil } }
    return try await document(of: file)
  }

  func perform(_ action: ClaimAction, on file: ClaimFile, ask: Price?, transferee: NodeID?) async throws
    -> ClaimDocument
  {
    try await onLedger { core, effects throws(ClaimRefusal) in
      try core.perform(action, on: file.id, ask: ask, transferee: transferee, now: clock.now, into: &effects)
    }
    try await ledger.whenStored("the instruction") { $0.isStored(file) ? true : nil }
    let answer = await ledger.wait(atMost: Self.timeout) { accounts -> ClaimStatus? in
      guard let status = accounts.claims[file.id]?.status, status.stage != .closing else { return nil }
      return status != file.status || (action == .reprice && status.ask == ask) ? status : nil
    }
    if answer != nil { await waitForPaidCharge(of: file) }
    if action == .reprice, let offers = answer?.offers {
      await node.waitUntil(atMost: Self.timeout) { core in
        offers.allSatisfy { core.book.state(of: $0).map { !$0.isOpen || $0.price == ask } ?? true }
      }
    }
    var document = try await document(of: file)
    guard answer == nil else { return document }
    let warning =
      document.state == .closing
      ? "The provider is taking the hours off sale. An unanswered bid for them can delay that by a minute or two."
      : "The provider has not answered yet. Nothing changes until it does, so keep your node running."
    document.warnings.append(warning)
    return document
  }

  /// The provider first posts a charge and then finds it paid. The owner should not be asked to pay in between.
  private func waitForPaidCharge(of file: ClaimFile) async {
    _ = await ledger.wait(atMost: Self.timeout) { [clock] accounts -> Bool? in
      guard let latest = accounts.claims[file.id] else { return true }
      return accounts.isAboutToAdvance(latest, now: clock.now) ? nil : true
    }
  }

  private func onLedger<Value: Sendable>(
    _ body: @Sendable (inout LedgerCore, inout [LedgerEffect]) throws(ClaimRefusal) -> Value
  ) async throws -> Value {
    do {
      return try await ledger.change(body)
    } catch {
      throw Problem.notNow("The claim was rejected", "\(error)")
    }
  }
}
