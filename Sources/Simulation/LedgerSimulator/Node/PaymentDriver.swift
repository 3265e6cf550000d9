import Accounts
import Coordination
import LightningPayments
import Market
import NodeAPI
import NodeCrypto

/// Has a node's wallets pay ahead of its bids.
final class PaymentDriver {
  private unowned let node: RunningNode
  private var purchases = PlannedPurchases()
  private var prepayments: WantedTime = [:]

  /// Nil for a node without a wallet.
  init?(_ node: RunningNode) {
    guard node.wallets != nil || node.owner.lightning != nil else { return nil }
    self.node = node
  }

  private var world: World { node.world }
  var planned: [PlannedPurchase] { purchases.all }

  func prepay(for bid: Bid, then place: @escaping () -> Void) {
    let planned = choose(for: bid, isApart: false)
    guard !node.ledger.uncovered(planned, now: world.time).isEmpty else { return place() }
    for purchase in planned { node.ask(purchase.provider) }
    let ticket = purchases.add(planned, now: world.time)
    node.wallets?.wake(after: 1000)
    updatePrepayments()
    node.after(20_000) { [self] in
      purchases.remove(ticket: ticket)
      updatePrepayments()
      place()
    }
  }

  func coverRestingBids() {
    let bids = node.market.ask { $0.restingBids(now: world.time) }
    let plans = bids.map { (purchases: choose(for: $0.bid, isApart: $0.isApart), expiry: $0.bid.expiry) }
    let isNew = purchases.replaceResting(with: plans, now: world.time)
    updatePrepayments()
    guard isNew else { return }
    for purchase in plans.flatMap(\.purchases) { node.ask(purchase.provider) }
    node.wallets?.wake()
  }

  func bought(from provider: NodeID) {
    purchases.noteSales(by: [provider])
    updatePrepayments()
    node.wallets?.wake()
  }

  /// What a wallet would lock or prepay for a purchase; nil if none can pay the provider.
  func deposit(with provider: NodeID, for time: UnbilledTime) -> DepositDocument? {
    plan { $0.fundings(for: [provider: [time]])[provider]?.document }
  }

  private func updatePrepayments() {
    guard exchange(&prepayments, with: planned.prepayments) != prepayments else { return }
    node.owner.lightning?.notePlanned(prepayments)
    node.post(.lightning(.planned(prepayments)))
  }

  private func choose(for bid: Bid, isApart: Bool) -> [PlannedPurchase] {
    plan { $0.choose(for: bid, isApart: isApart, skipping: purchases.slowProviders.skipped(now: world.time)).purchases }
  }

  private func plan<Answer>(_ question: (PaymentPlanner) -> Answer) -> Answer {
    let lightning = node.owner.lightning.map { _ in LightningPlanner { "\($0)" } }
    let methods: [(any AutomaticPayment)?] = [node.wallets?.planner, lightning]
    return node.market.ask { market in
      let situation = PaymentSituation(market: market, accounts: node.accounts, now: world.time)
      return question(PaymentPlanner(methods.compactMap { $0 }, in: situation))
    }
  }
}
