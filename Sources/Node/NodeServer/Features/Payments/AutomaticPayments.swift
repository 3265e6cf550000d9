import Coordination
import LightningPayments
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Synchronization

/// Pays ahead of the purchases that need it, with whichever wallet can.
final class AutomaticPayments: NodeFeature {
  /// What has become of the payments for a bid.
  enum Prepayment: Equatable, Sendable {
    /// Nothing had to be paid, or nothing could be.
    case notNeeded
    /// The providers have acknowledged the money.
    case made
    /// A provider has not yet.
    case pending(PlannedPurchase)
    /// No wallet can pay for the best offer.
    case refused(String)
    /// The payment to a provider has failed.
    case failed(NodeID, String)
  }

  /// How long a bid waits for its payments. Clients give up on a request after 30 s.
  private static let timeout = Duration.seconds(20)
  /// How many bids in the book are priced at a time, the newest first.
  private static let maximumRestingBids = 32
  private static let restingBidsPause = Duration.seconds(5)

  let ledger: LedgerRuntime
  private let deposits: WalletRuntime
  private let lightning: LightningRuntime
  private let purchases = Mutex(PlannedPurchases())

  init(deposits: WalletRuntime, lightning: LightningRuntime) async {
    ledger = deposits.ledger
    self.deposits = deposits
    self.lightning = lightning
    await ledger.observe { update in
      if case .traded(let sales) = update { self.noteSales(by: sales.map(\.terms.provider)) }
    }
  }

  var node: NodeRuntime { ledger.node }
  private var now: Timestamp { ledger.clock.now }
  /// A deposit comes first, because the provider cannot take it without a signed reading.
  private var wallets: [any AutomaticWallet] { [deposits, lightning] }
  var isOn: Bool { wallets.contains(where: \.isOn) }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.wallet) { _ in await self.document() }
    WalletRoutes(wallet: deposits, payments: self).addRoutes(to: &routes)
    LightningRoutes(lightning: lightning, payments: self).addRoutes(to: &routes)
  }

  func run() async throws { await Periodic.run(every: Self.restingBidsPause) { await self.coverRestingBids() } }

  /// The wallets after a fresh look at their funds, if that is quick to get.
  func document() async -> WalletDocument {
    await refresh()
    var document = WalletDocument(state: .off)
    for wallet in wallets { await wallet.describe(in: &document) }
    return document
  }

  /// Has the wallets read their funds, and waits a moment for that.
  func refresh() async {
    await withDiscardingTaskGroup { group in
      for wallet in wallets { group.addTask { await wallet.refresh() } }
    }
  }

  // MARK: Paying ahead

  /// Makes the payments without which a bid's providers would not sell, and waits until they count.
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
    if choice.purchases.isEmpty, let refusal = choice.refusal { return .refused(refusal) }

    let ticket = changePurchases { $0.add(choice.purchases, now: now) }
    defer { changePurchases { $0.remove(ticket: ticket) } }
    var state = Prepayment.made
    await ledger.changes.waitUntil(atMost: Self.timeout) {
      state = await progress(of: choice)
      if case .pending = state { return false }
      return true
    }
    return state
  }

  private func progress(of choice: PaymentPlanner.Choice) async -> Prepayment {
    guard let waiting = await uncovered(choice.purchases).first else { return .made }
    let provider = waiting.provider
    if let problem = await documents(for: choice.time.filter { $0.key == provider })[provider]?.problem {
      return .failed(provider, problem)
    }
    purchases.withLock { $0.slowProviders.noteWaiting(for: provider, now: now) }
    return .pending(waiting)
  }

  /// Plans payments for the bids in the book, since offers can appear long after a bid.
  private func coverRestingBids() async {
    // Money that is locked for the best offer of a partial book may never be used.
    guard isOn, await node.read({ core, _ in core.hasWholeBook }) else { return }
    let bids = await node.read { core, now in Array(core.restingBids(now: now).suffix(Self.maximumRestingBids)) }
    var plans: [PlannedPurchases.RestingPlan] = []
    for (bid, isApart) in bids { plans.append((await choose(for: bid, isApart: isApart).purchases, bid.expiry)) }
    guard changePurchases({ $0.replaceResting(with: plans, now: now) }) else { return }
    await ledger.ask(Set(plans.flatMap(\.purchases).map(\.provider)), opens: false)
  }

  private func noteSales(by providers: [NodeID]) {
    let others = providers.filter { $0 != node.own }
    if isOn, !others.isEmpty { changePurchases { $0.noteSales(by: others) } }
  }

  private func changePurchases<Value>(_ change: (inout PlannedPurchases) -> Value) -> Value {
    purchases.withLock { purchases in
      let before = purchases.all
      let value = change(&purchases)
      // Under the lock, so that the wallets get the changes in order.
      if purchases.all != before { for wallet in wallets { wallet.cover(purchases.all) } }
      return value
    }
  }

  // MARK: Planning

  /// What the wallets would lock with each provider, or pay it in advance, for the pieces of a quote.
  func deposits(for pieces: [QuoteDocument.Piece]) async -> [NodeID: DepositDocument] {
    guard isOn else { return [:] }
    let wanted: WantedTime = Dictionary(grouping: pieces, by: \.provider).mapValues { $0.map(UnbilledTime.init) }
    await node.waitForTerms(of: Array(wanted.keys))
    let found = await documents(for: wanted)
    let prepaid = Set(found.filter { $0.value.lightning != nil }.keys)
    let hasProblem = found.values.contains { $0.problem != nil }
    guard hasProblem || !prepaid.isEmpty else { return found }
    // A profile states neither the provider's rate nor whether its wallet can refund.
    await ledger.ask(prepaid, opens: false)
    // The owner may have just sent what was missing.
    if hasProblem { await refresh() }
    return await documents(for: wanted)
  }

  private func documents(for wanted: WantedTime) async -> [NodeID: DepositDocument] {
    await plan { $0.fundings(for: wanted).mapValues(\.document) }
  }

  private func choose(for bid: Bid, isApart: Bool) async -> PaymentPlanner.Choice {
    let skipped = purchases.withLock { $0.slowProviders.skipped(now: now) }
    var fetched: Set<NodeID> = []
    while true {
      let choice = await plan { $0.choose(for: bid, isApart: isApart, skipping: skipped) }
      let unknown = choice.providersWithoutTerms.subtracting(fetched)
      guard !unknown.isEmpty, fetched.count <= PaymentPlanner.maximumSkipped else { return choice }
      await node.waitForTerms(of: Array(unknown))
      fetched.formUnion(unknown)
    }
  }

  private func plan<Answer: Sendable>(_ question: @escaping @Sendable (PaymentPlanner) -> Answer) async -> Answer {
    var methods: [any AutomaticPayment] = []
    for wallet in wallets {
      if let planner = await wallet.planner() { methods.append(planner) }
    }
    let accounts = await ledger.snapshot
    return await node.read { [methods] core, now in
      question(PaymentPlanner(methods, in: PaymentSituation(market: core, accounts: accounts, now: now)))
    }
  }

  private func uncovered(_ wanted: [PlannedPurchase]) async -> [PlannedPurchase] {
    guard !wanted.isEmpty else { return [] }
    return await LedgerActor.run { ledger.core.uncovered(wanted, now: now) }
  }
}
