import Accounts
import Channels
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
  /// How many providers a bid passes over in search of one that the wallet can pay.
  private static let maximumSkipped = 8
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
    let hasChanged = purchases.withLock { [planned] purchases in
      for purchase in planned { purchases.patience.noteWaiting(for: purchase.provider, now: clock.now) }
      return exchange(&purchases.resting, with: planned) != planned
    }
    guard hasChanged, !planned.isEmpty else { return }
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
    return await deposits(for: await sellers(of: totals).compactMap(\.purchase))
  }

  private func deposits(for purchases: [Purchase]) async -> [NodeID: DepositDocument] {
    guard let view, !purchases.isEmpty else { return [:] }
    var demand = await ledgerDemand()
    for purchase in purchases { demand.add(purchase) }
    var documents: [NodeID: DepositDocument] = [:]
    for purchase in purchases {
      guard let rental = demand.rentals.first(where: { $0.provider == purchase.provider }) else { continue }
      var document = DepositDocument(noticeMs: purchase.terms.noticeMilliseconds)
      switch view.wallet.plan(for: rental, demand, now: clock.now) {
      case .covered: break
      case .deposit(let micros):
        document.amountMicros = micros
        document.gasMicros = view.wallet.typicalCostMicros
      case .refused(let refusal): document.problem = text(view).sentence(refusal)
      }
      documents[purchase.provider] = document
    }
    return documents
  }

  // MARK: Choosing providers

  /// A provider from which a bid would buy.
  private struct Seller: Sendable {
    let provider: NodeID
    /// Whether it sells to this node without a deposit.
    let givesCredit: Bool
    /// What a deposit would have to cover; nil if the provider takes none from this wallet.
    let purchase: Purchase?
  }

  /// The purchases that need a deposit in the best plan that this node can pay for.
  ///
  /// - Returns: those, and why the wallet cannot pay for a better plan.
  private func choose(for bid: Bid, isApart: Bool) async -> (purchases: [Purchase], refusal: String?) {
    var skipped = purchases.withLock { $0.patience.skipped(now: clock.now) }
    var refusal: String?
    for _ in 0...Self.maximumSkipped {
      let totals = await node.read { [skipped] core, now in
        core.costs(of: core.quote(bid, isApart: isApart, skipping: skipped, now: now).cheapest)
      }
      let strict = await sellers(of: totals).filter { !$0.givesCredit }
      let purchases = strict.compactMap(\.purchase)
      let deposits = await deposits(for: purchases)
      let unpayable = strict.map(\.provider).filter { deposits[$0] == nil || deposits[$0]?.problem != nil }
      guard !unpayable.isEmpty else { return (purchases, refusal) }
      refusal = refusal ?? unpayable.compactMap { deposits[$0]?.problem }.first
      skipped.formUnion(unpayable)
    }
    return ([], refusal)
  }

  /// - Parameter totals: what would be bought from each provider, in micro-units.
  private func sellers(of totals: [NodeID: Int64]) async -> [Seller] {
    guard !totals.isEmpty else { return [] }
    await node.fetchProfiles(of: Array(totals.keys))
    await node.waitForProfiles(of: Array(totals.keys))
    let published = await node.read { core, _ in
      totals.keys.reduce(into: [NodeID: ProfileTerms]()) { $0[$1] = core.profile(of: $1)?.profile.terms }
    }
    let admissions = await ledger.read { accounts in
      totals.keys.reduce(into: [NodeID: SalesTerms.Admission]()) {
        $0[$1] = accounts.conditions(of: $1)?.terms?.admission
      }
    }
    let asset = view?.wallet.asset
    return totals.sorted { $0.key < $1.key }.map { provider, micros in
      let forStrangers: SalesTerms.Admission = published[provider]?.requiresCover == true ? .coveredOnly : .onCredit
      let admission = admissions[provider] ?? forStrangers
      var purchase: Purchase?
      if let terms = published[provider]?.deposits, terms.asset == asset, admission != .refused {
        purchase = Purchase(provider: provider, terms: terms, micros: micros, requiresCover: admission == .coveredOnly)
      }
      return Seller(provider: provider, givesCredit: admission == .onCredit, purchase: purchase)
    }
  }

  /// The purchases whose providers have not acknowledged enough, or have not got the latest voucher.
  private func uncovered(_ wanted: [Purchase]) async -> [Purchase] {
    guard !wanted.isEmpty else { return [] }
    return await LedgerActor.run {
      var demand = ledger.core.walletDemand(now: clock.now)
      for purchase in wanted { demand.add(purchase) }
      let short = demand.rentals.filter { rental in
        rental.owedMicros > 0 || rental.requiredMicros > ledger.core.accounts.depositMicros(with: rental.provider)
      }
      return wanted.filter { purchase in short.contains { $0.provider == purchase.provider } }
    }
  }
}

extension NodeCore {
  /// The own bids that wait in the book, the oldest first.
  fileprivate func restingBids(now: Timestamp) -> [(bid: Bid, isApart: Bool)] {
    book.orders(ownedBy: own).compactMap { state in
      let order = state.order
      guard case .bid(let bid) = order.body, state.isOpen, order.body.expiry > now, !order.body.timeInForce.isImmediate
      else { return nil }
      return (bid, mayLieApart(order.id) ?? false)
    }
  }

  /// What the matches cost with each of their providers, in micro-units.
  fileprivate func costs(of matches: [Match]) -> [NodeID: Int64] {
    var totals: [NodeID: Int64] = [:]
    for match in matches {
      guard let provider = book.order(match.offer)?.owner,
        let total = genesis.total(match.price, gpus: match.gpus, slots: match.slots.count)
      else { continue }
      totals[provider] = [totals[provider] ?? 0, total.micros].sum { $0 }
    }
    return totals
  }
}
