import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto

extension NodeCore {
  /// What some hours of a provider would fetch. Those of a class that this node does not know have no price.
  package func valuation(
    of hours: Timetable, gpuClass: String, provider: NodeID, offers: [OrderID], holder: NodeID, now: Timestamp
  )
    -> Valuation?
  {
    guard let index = genesis.gpuClass(named: gpuClass) else { return nil }
    let blocks = hours.offerBlocks(slotMilliseconds: genesis.slotMilliseconds)
    let presentKey = succession(from: provider).last ?? provider
    return valuation(of: blocks, gpuClass: index, provider: presentKey, ownOffers: offers, holder: holder, now: now)
  }
}
