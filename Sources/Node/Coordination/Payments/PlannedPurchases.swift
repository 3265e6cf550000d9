import Channels
import Market
import NodeCrypto

/// The hours that bids would buy if their providers had been paid.
package struct PlannedPurchases: Sendable {
  /// What a bid in the book would buy.
  package typealias RestingPlan = (purchases: [PlannedPurchase], expiry: Timestamp)

  private var resting: [RestingPlan] = []
  package var slowProviders = SlowProviders()
  /// Those of the bids that wait to be placed, by a ticket.
  private var waiting: [Int: [PlannedPurchase]] = [:]
  private var nextTicket = 0

  package init() {}

  package var all: [PlannedPurchase] {
    resting.flatMap(\.purchases) + waiting.sorted { $0.key < $1.key }.flatMap(\.value)
  }

  package mutating func add(_ purchases: [PlannedPurchase], now: Timestamp) -> Int {
    // The deposit for this bid must not also cover one that has expired since the last look at the book.
    resting.removeAll { $0.expiry <= now }
    nextTicket += 1
    waiting[nextTicket] = purchases
    return nextTicket
  }

  package mutating func remove(ticket: Int) { waiting[ticket] = nil }

  /// - Returns: whether the wallets have something new to cover.
  package mutating func replaceResting(with plans: [RestingPlan], now: Timestamp) -> Bool {
    let planned = plans.flatMap(\.purchases)
    for purchase in planned { slowProviders.noteWaiting(for: purchase.provider, now: now) }
    return exchange(&resting, with: plans).flatMap(\.purchases) != planned && !planned.isEmpty
  }

  /// The ledger counts hours once they are bought, so they must not count here as well.
  package mutating func noteSales(by providers: [NodeID]) {
    resting = []
    for provider in providers { slowProviders.noteSale(by: provider) }
  }
}
