import Market
import NodeCore
import NodeCrypto
import Standing

/// The planning of all machines. It takes long in a large cluster, so it is a value that can run anywhere.
package struct PlanningJob: Sendable {
  /// The next changes, and what they are based on.
  package struct Plan: Sendable {
    let supplies: [MachineName: Supply]
    /// The offers of standing offers that are open or have sold hours to come.
    let shareNumbers: [OrderID: Int]
    let changes: [(machine: MachineName, change: OfferChange)]
  }

  let standing: StandingOffers
  let found: [MachineName: OwnSupply]
  let inputs: SupplyInputs
  let time: Timestamp

  package func run() -> Plan {
    let supplies = standing.supplies(from: found, inputs)
    let isSelling = inputs.availability.state == .selling
    let changes = inputs.situation.changes(to: supplies, at: time).filter { name, change in
      change.withdraws || isSelling && inputs.cluster?[name]?.availability.obstacle == nil
    }
    let shareNumbers = supplies.values.reduce(into: [OrderID: Int]()) { $0.merge($1.shareNumbers) { $1 } }
    return Plan(supplies: supplies, shareNumbers: shareNumbers, changes: changes)
  }
}
