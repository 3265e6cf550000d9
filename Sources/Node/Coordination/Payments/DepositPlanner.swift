import Accounts
import Channels
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles

/// Plans the deposits that purchases need.
package struct DepositPlanner: AutomaticPayment {
  private let wallet: WalletCore
  private let demand: WalletDemand
  private let explain: @Sendable (DepositRefusal) -> String

  /// - Parameters:
  ///   - demand: what the ledger needs already.
  ///   - explain: puts a refusal into words.
  package init(wallet: WalletCore, demand: WalletDemand, explain: @escaping @Sendable (DepositRefusal) -> String) {
    self.wallet = wallet
    self.demand = demand
    self.explain = explain
  }

  package func fundings(for wanted: WantedTime, in situation: PaymentSituation) -> [NodeID: Funding] {
    let purchases = wanted.sorted { $0.key < $1.key }.compactMap { provider, time -> DepositedHours? in
      let terms = situation.market.profile(of: provider)?.profile.terms?.deposits
      guard let terms, terms.asset == wallet.asset, !situation.accounts.lightningStatus.isPaying(provider) else {
        return nil
      }
      return DepositedHours(
        provider: provider, terms: terms, micros: time.sum(\.micros),
        requiresCover: situation.admission(by: provider) == .coveredOnly,
        providerPaysGas: situation.accounts.paysGas(provider))
    }
    let before = demand.completed(by: situation.market)
    var after = before
    for purchase in purchases { after.add(purchase) }
    var fundings: [NodeID: Funding] = [:]
    for purchase in purchases {
      guard let rental = after.rentals.first(where: { $0.provider == purchase.provider }) else { continue }
      let earlier = before.rentals.first { $0.provider == purchase.provider }
      fundings[purchase.provider] = Funding(
        purchase: .deposit(purchase), document: document(for: rental, after: earlier, after, in: situation),
        precedesBid: purchase.requiresCover)
    }
    return fundings
  }

  private func document(
    for rental: ProviderDues, after earlier: ProviderDues?, _ demand: WalletDemand, in situation: PaymentSituation
  ) -> DepositDocument {
    let bounds = wallet.bounds(for: rental, after: earlier, demand)
    var document = DepositDocument(noticeMs: rental.terms?.noticeMilliseconds ?? 0)
    document.maximumMicros = bounds.maximumMicros
    document.availableMicros = bounds.availableMicros
    document.returnsAdvances = true
    switch wallet.plan(for: rental, demand, now: situation.time) {
    case .covered: break
    case .deposit(let micros):
      document.amountMicros = micros
      document.gasMicros = wallet.needsSponsor ? 0 : wallet.typicalCostMicros
      document.providerPaysGas = wallet.needsSponsor
    case .refused(let refusal): document.problem = explain(refusal)
    }
    return document
  }
}

extension LedgerCore {
  /// The providers that have not acknowledged enough for some purchases, or have not got the latest voucher.
  func providersLackingDeposits(for purchases: [DepositedHours], now: Timestamp) -> Set<NodeID> {
    guard !purchases.isEmpty else { return [] }
    var demand = walletDemand(now: now)
    for purchase in purchases { demand.add(purchase) }
    let short = demand.rentals.filter { rental in
      rental.owedMicros > 0 || rental.requiredMicros > accounts.depositMicros(with: rental.provider)
    }
    return Set(short.map(\.provider))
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
