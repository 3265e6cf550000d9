import Accounts
import Channels
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Profiles

/// Decides which deposits have to be made ahead of a bid.
package struct DepositPlanner {
  /// The best way to fill a bid that this node can pay for.
  package struct Choice: Sendable {
    /// The purchases that need a deposit.
    package var purchases: [Purchase] = []
    /// Why the wallet cannot pay for a better offer.
    package var refusal: DepositRefusal?
    /// The choice may change once their profiles arrive.
    package var providersWithoutProfile: Set<NodeID> = []
  }

  /// How many providers a bid passes over in search of one that the wallet can pay.
  package static let maximumSkipped = 8

  private let market: NodeCore
  private let accounts: AccountCore
  private let wallet: WalletCore
  private let demand: WalletDemand
  private let time: Timestamp

  /// - Parameter demand: what the ledger needs already.
  package init(market: NodeCore, accounts: AccountCore, wallet: WalletCore, demand: WalletDemand, now: Timestamp) {
    self.market = market
    self.accounts = accounts
    self.wallet = wallet
    self.demand = demand.completed(by: market)
    time = now
  }

  package func choose(for bid: Bid, isApart: Bool, skipping unresponsive: Set<NodeID>) -> Choice {
    var skipped = unresponsive
    var choice = Choice()
    for _ in 0...Self.maximumSkipped {
      let totals = market.costs(of: market.quote(bid, isApart: isApart, skipping: skipped, now: time).cheapest)
      choice.providersWithoutProfile.formUnion(totals.keys.filter { market.board.profile(of: $0) == nil })
      let withoutCredit = totals.filter { admission(by: $0.key) != .onCredit }
      let purchases = purchases(costing: withoutCredit)
      let plans = plans(for: purchases)
      let unpayable = withoutCredit.keys.sorted().filter { plans[$0] == nil || plans[$0]?.refusal != nil }
      if unpayable.isEmpty {
        choice.purchases = purchases
        break
      }
      choice.refusal = choice.refusal ?? unpayable.compactMap { plans[$0]?.refusal }.first
      skipped.formUnion(unpayable)
    }
    return choice
  }

  /// The purchases from those providers that take deposits from this wallet.
  ///
  /// - Parameter totals: what would be bought from each provider, in micro-units.
  package func purchases(costing totals: [NodeID: Int64]) -> [Purchase] {
    totals.sorted { $0.key < $1.key }.compactMap { provider, micros in
      let admission = admission(by: provider)
      let terms = market.profile(of: provider)?.profile.terms?.deposits
      guard let terms, terms.asset == wallet.asset, admission != .refused else { return nil }
      return Purchase(
        provider: provider, terms: terms, micros: micros, requiresCover: admission == .coveredOnly,
        providerPaysGas: accounts.paysGas(provider))
    }
  }

  /// What the wallet would lock with the provider of each purchase.
  ///
  /// - Parameter explain: puts a refusal into words.
  package func documents(for purchases: [Purchase], explain: (DepositRefusal) -> String) -> [NodeID: DepositDocument] {
    let (demand, rentals) = demand(with: purchases)
    var documents: [NodeID: DepositDocument] = [:]
    for rental in rentals {
      let earlier = self.demand.rentals.first { $0.provider == rental.provider }
      let bounds = wallet.bounds(for: rental, after: earlier, demand)
      var document = DepositDocument(noticeMs: rental.terms?.noticeMilliseconds ?? 0)
      document.maximumMicros = bounds.maximumMicros
      document.availableMicros = bounds.availableMicros
      document.returnsAdvances = accounts.returnsAdvances(rental.provider)
      switch wallet.plan(for: rental, demand, now: time) {
      case .covered: break
      case .deposit(let micros):
        document.amountMicros = micros
        document.gasMicros = wallet.needsSponsor ? 0 : wallet.typicalCostMicros
        document.providerPaysGas = wallet.needsSponsor
      case .refused(let refusal): document.problem = explain(refusal)
      }
      documents[rental.provider] = document
    }
    return documents
  }

  /// What the wallet would do for the provider of each purchase.
  private func plans(for purchases: [Purchase]) -> [NodeID: DepositPlan] {
    let (demand, rentals) = demand(with: purchases)
    return Dictionary(uniqueKeysWithValues: rentals.map { ($0.provider, wallet.plan(for: $0, demand, now: time)) })
  }

  /// The demand once the purchases are made, and its rentals with their providers.
  private func demand(with purchases: [Purchase]) -> (WalletDemand, [Rental]) {
    var total = demand
    for purchase in purchases { total.add(purchase) }
    return (total, total.rentals.filter { rental in purchases.contains { $0.provider == rental.provider } })
  }

  private func admission(by provider: NodeID) -> SalesTerms.Admission {
    accounts.conditions(of: provider)?.terms?.admission ?? (market.requiresCover(provider) ? .coveredOnly : .onCredit)
  }
}

extension DepositPlan {
  fileprivate var refusal: DepositRefusal? { if case .refused(let refusal) = self { refusal } else { nil } }
}

extension LedgerCore {
  /// The purchases whose providers have not acknowledged enough, or have not got the latest voucher.
  package func uncovered(_ wanted: [Purchase], now: Timestamp) -> [Purchase] {
    var demand = walletDemand(now: now)
    for purchase in wanted { demand.add(purchase) }
    let short = demand.rentals.filter { rental in
      rental.owedMicros > 0 || rental.requiredMicros > accounts.depositMicros(with: rental.provider)
    }
    return wanted.filter { purchase in short.contains { $0.provider == purchase.provider } }
  }
}

extension WalletDemand {
  /// The same with each provider's terms, and whether it is connected.
  package func completed(by core: NodeCore) -> WalletDemand {
    guard !rentals.isEmpty else { return self }
    let connected = Set(core.peers.map(\.node))
    var demand = self
    for (index, rental) in rentals.enumerated() {
      demand.rentals[index].terms = core.profile(of: rental.provider)?.profile.terms?.deposits ?? rental.terms
      demand.rentals[index].isConnected = connected.contains(rental.provider)
    }
    return demand
  }
}

extension NodeCore {
  /// The own bids that wait in the book, the oldest first.
  package func restingBids(now: Timestamp) -> [(bid: Bid, isApart: Bool)] {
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
