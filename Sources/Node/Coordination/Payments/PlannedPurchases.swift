import Channels
import Market
import NodeCrypto

/// The hours that bids would buy if their providers had a deposit.
package struct PlannedPurchases: Sendable {
  /// Those of the bids in the book.
  private var resting: [Purchase] = []
  package var patience = ProviderPatience()
  /// Those of the bids that wait to be placed, by a ticket.
  private var waiting: [Int: [Purchase]] = [:]
  private var nextTicket = 0

  package init() {}

  package var all: [Purchase] { resting + waiting.sorted { $0.key < $1.key }.flatMap(\.value) }

  package mutating func add(_ purchases: [Purchase]) -> Int {
    nextTicket += 1
    waiting[nextTicket] = purchases
    return nextTicket
  }

  package mutating func remove(ticket: Int) { waiting[ticket] = nil }

  /// - Returns: whether the wallet has something new to cover.
  package mutating func replaceResting(with planned: [Purchase], now: Timestamp) -> Bool {
    for purchase in planned { patience.noteWaiting(for: purchase.provider, now: now) }
    return exchange(&resting, with: planned) != planned && !planned.isEmpty
  }

  /// The ledger counts hours once they are bought, so they must not count here as well.
  package mutating func noteSales(by providers: [NodeID]) {
    resting = []
    for provider in providers { patience.noteSale(by: provider) }
  }
}
