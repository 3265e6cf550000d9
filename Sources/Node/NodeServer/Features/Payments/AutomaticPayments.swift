import Accounts
import Channels
import Coordination
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Profiles

/// Making deposits ahead of the purchases that need them.
nonisolated extension WalletRuntime {
  /// What has become of the deposits for a bid.
  enum Prepayment: Equatable, Sendable {
    /// Nothing had to be deposited, or nothing could be.
    case notNeeded
    /// The providers have acknowledged the deposits.
    case made
    /// A provider has not yet.
    case pending(NodeID)
    /// The wallet cannot make the deposit for the best offer.
    case refused(String)
  }

  /// How long a bid waits for its deposits. Clients give up on a request after 30 s.
  private static let patience = Duration.seconds(20)
  /// How many bids in the book are priced at a time, the newest first.
  private static let maximumRestingBids = 32

  /// Makes the deposits without which a bid's providers would not sell, and waits until they count.
  ///
  /// Call this before placing the bid, which would otherwise skip these providers and buy a more expensive offer.
  func prepay(for bid: Bid, isApart: Bool) async -> Prepayment {
    var choice = await choose(for: bid, isApart: isApart)
    guard await !uncovered(choice.purchases).isEmpty else {
      return choice.refusal.map(Prepayment.refused) ?? .notNeeded
    }
    // A provider may give this node the credit that it denies to strangers, or refuse it altogether.
    let providers = Set(choice.purchases.map(\.provider))
    await ledger.outlooks(of: providers)
    await ledger.ask(providers, opens: false)
    choice = await choose(for: bid, isApart: isApart)

    let ticket = purchases.withLock { [planned = choice.purchases] in $0.add(planned) }
    defer { purchases.withLock { $0.remove(ticket: ticket) } }
    wake()
    var state = Prepayment.made
    await ledger.changes.waitUntil(atMost: Self.patience) {
      state = await progress(of: choice.purchases)
      if case .pending = state { return false }
      return true
    }
    return state
  }

  private func progress(of planned: [Purchase]) async -> Prepayment {
    guard let waiting = await uncovered(planned).first else { return .made }
    if let problem = await deposits(for: [waiting])[waiting.provider]?.problem { return .refused(problem) }
    purchases.withLock { $0.patience.noteWaiting(for: waiting.provider, now: clock.now) }
    return .pending(waiting.provider)
  }

  /// Plans deposits for the bids in the book, since offers can appear long after a bid.
  func coverRestingBids() async {
    guard view != nil else { return }
    let bids = await node.read { core, now in Array(core.restingBids(now: now).suffix(Self.maximumRestingBids)) }
    var planned: [Purchase] = []
    for (bid, isApart) in bids { planned += await choose(for: bid, isApart: isApart).purchases }
    guard purchases.withLock({ [planned] in $0.replaceResting(with: planned, now: clock.now) }) else { return }
    await ledger.ask(Set(planned.map(\.provider)), opens: false)
    wake()
  }

  /// What the wallet would lock with each provider for the pieces of a quote.
  func deposits(for pieces: [QuoteDocument.Piece]) async -> [NodeID: DepositDocument] {
    guard view != nil else { return [:] }
    var totals: [NodeID: Int64] = [:]
    for piece in pieces {
      guard let provider = NodeID(hex: piece.provider) else { continue }
      totals[provider] = [totals[provider] ?? 0, piece.totalMicros].sum { $0 }
    }
    await fetchProfiles(of: Array(totals.keys))
    let purchases = await plan { [totals] in $0.purchases(costing: totals) } ?? []
    let documents = await deposits(for: purchases)
    guard documents.values.contains(where: { $0.problem != nil }) else { return documents }
    // The owner may have just sent what was missing.
    await refresh()
    return await deposits(for: purchases)
  }

  private func deposits(for purchases: [Purchase]) async -> [NodeID: DepositDocument] {
    guard let view, !purchases.isEmpty else { return [:] }
    let words = text(view)
    return await plan { $0.documents(for: purchases, explain: words.sentence) } ?? [:]
  }

  // MARK: Choosing providers

  private func choose(for bid: Bid, isApart: Bool) async -> (purchases: [Purchase], refusal: String?) {
    let skipped = purchases.withLock { $0.patience.skipped(now: clock.now) }
    var fetched: Set<NodeID> = []
    while let view, let choice = await plan({ $0.choose(for: bid, isApart: isApart, skipping: skipped) }) {
      let unknown = choice.providersWithoutProfile.subtracting(fetched)
      guard !unknown.isEmpty, fetched.count <= DepositPlanner.maximumSkipped else {
        return (choice.purchases, choice.refusal.map { text(view).sentence($0) })
      }
      await fetchProfiles(of: Array(unknown))
      fetched.formUnion(unknown)
    }
    return ([], nil)
  }

  private func fetchProfiles(of providers: [NodeID]) async {
    await node.fetchProfiles(of: providers)
    await node.waitForProfiles(of: providers)
  }

  /// Nil without a wallet.
  private func plan<Answer: Sendable>(_ question: @escaping @Sendable (DepositPlanner) -> Answer) async -> Answer? {
    guard let wallet = view?.wallet else { return nil }
    let (accounts, demand) = await LedgerActor.run { (ledger.core.accounts, ledger.core.walletDemand(now: clock.now)) }
    return await node.read { core, now in
      question(DepositPlanner(market: core, accounts: accounts, wallet: wallet, demand: demand, now: now))
    }
  }

  private func uncovered(_ wanted: [Purchase]) async -> [Purchase] {
    guard !wanted.isEmpty else { return [] }
    return await LedgerActor.run { ledger.core.uncovered(wanted, now: clock.now) }
  }
}
