import Accounts
import Leases
import Market
import NodeAPI
import NodeCrypto

/// Promises 4 and 8, for a machine with several leases: it has one bill, and any of its names ends it.
///
/// Which leases belong together is worked out from the signed setups alone.
struct RentalAudit {
  let world: World

  /// Checks a renter's node right after it has ended a rental under a lease's name.
  ///
  /// - Parameter openBefore: the renter's leases that were open until then.
  func checkEnding(under named: Deal, openBefore: [Deal]) {
    guard let leases = named.renter.node?.ledger.leases else { return }
    func history(of deal: Deal) -> [Deal] { self.history(of: deal) { leases.lease($0)?.record } }
    for deal in openBefore where history(of: deal).last === history(of: named).last {
      let isEnded = named.renter.openLease(deal) == nil
      let detail = "\(deal) is \(isEnded ? "ended" : "still open") after `end` with the name of \(named)"
      if history(of: deal).contains(where: { $0 === named }) {
        world.require(isEnded, .rentalEnds, detail)
      } else if deal.terms.start < named.terms.start {
        world.require(!isEnded, .rentalEnds, detail)
      }
    }
  }

  /// Checks the cost that each party shows for each rental, under each of its names.
  func checkBills(_ papers: Papers) {
    for (renter, provider) in world.honestAccounts {
      let deals = world.deals(from: provider, to: renter)
      for owner in [renter, provider] {
        guard let node = owner.node else { preconditionFailure("a node is down") }
        // A restore can lose the setups of leases that are over. What is left of the rental must still add up.
        let known = owner.restoredAt == nil ? papers : papersOnDisk(of: owner)
        let firsts = deals.map { history(of: $0) { known.leases[$0] }.last }
        for (deal, first) in zip(deals, firsts) {
          let rental = node.purchases.rental(of: deal)
          // Without a worker there are no setups, and adjacent trades are one rental.
          let members = zip(deals, firsts).filter {
            provider.machine == nil ? $0 === deal || rental.leases.contains($0.trade) : $1 === first
          }.map(\.0)
          checkBill(of: rental, as: members, papers, shownBy: owner)
        }
      }
    }
  }

  private func papersOnDisk(of owner: Owner) -> Papers {
    var papers = Papers()
    for row in owner.disk.rows { papers.read(row, now: world.time) { _ in } }
    return papers
  }

  private func checkBill(of rental: RentalDocument, as members: [Deal], _ papers: Papers, shownBy owner: Owner) {
    let charged = members.sum(papers.cost(of:))
    let agreed = rental.billedMicros - rental.claimedMicros
    let name = "\(owner) shows for the rental of \(members[0])"
    world.require(agreed == charged, .rentalCost, "\(name) a charge of \(money(agreed)), not \(money(charged))")
    guard rental.isCostFinal, members.allSatisfy({ owner.node?.ledger.leases.lease($0.trade) != nil }) else {
      return
    }
    world.require(
      rental.costMicros == rental.billedMicros, .rentalCost,
      "\(name) a cost of \(money(rental.costMicros)), but has billed \(money(rental.billedMicros))")
  }

  /// A lease, followed by those that it continues.
  private func history(of deal: Deal, record: (TradeID) -> LeaseRecord?) -> [Deal] {
    var history = [deal]
    while let latest = history.last, let former = record(latest.trade)?.setup?.setup.continues.flatMap(world.deal),
      former.sale.canContinue(in: latest.sale)
    {
      history.append(former)
    }
    return history
  }
}
