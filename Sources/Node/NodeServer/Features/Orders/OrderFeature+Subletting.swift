import Accounts
import Coordination
import Market
import NodeCrypto

extension OrderFeature {
  /// Refuses an offer that says it resells a purchase, unless this node holds those hours.
  func checkSublet(_ body: OrderBody, of id: String) async throws(Problem) {
    guard leases.worker == nil else {
      throw .badOrder("a node with a worker would deliver such an offer itself, so it cannot sell on hours without one")
    }
    let subletting = await LedgerActor.run { [ledger = leases.ledger] in
      TradeID(hex: id).flatMap { ledger.core.sales[$0] }.flatMap { Subletting($0, in: ledger.core) }
    }
    guard case .offer(let offer) = body, let subletting else {
      throw .badRequest("resells is \"\(id.excerpt)\"; allowed: in an offer, the id of a purchase without a worker")
    }
    guard await leases.node.read({ core, now in subletting.covers(offer, in: core, now: now) }) else {
      throw .badOrder("you do not hold all of these hours, or some are resold or on sale already; see `holdings`")
    }
  }
}
