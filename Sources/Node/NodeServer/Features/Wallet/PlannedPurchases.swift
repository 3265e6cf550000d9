import Channels
import NodeCrypto

/// The hours that bids would buy if their providers had a deposit.
struct PlannedPurchases: Sendable {
  /// Those of the bids in the book.
  var resting: [Purchase] = []
  var patience = ProviderPatience()
  /// Those of the bids that wait to be placed, by a ticket.
  private var waiting: [Int: [Purchase]] = [:]
  private var nextTicket = 0

  var all: [Purchase] { resting + waiting.values.joined() }

  mutating func add(_ purchases: [Purchase]) -> Int {
    nextTicket += 1
    waiting[nextTicket] = purchases
    return nextTicket
  }

  mutating func remove(ticket: Int) { waiting[ticket] = nil }

  /// The ledger counts hours once they are bought, so they must not count here as well.
  mutating func noteSales(by providers: [NodeID]) {
    resting = []
    for provider in providers { patience.noteSale(by: provider) }
  }
}
