import Market
import NodeAPI
import NodeCrypto

/// What holds for a whole search.
package struct SearchBounds: Sendable {
  package let currency: String
  package let slotMs: TimeSpan
  /// How many providers one call reaches at first, and once some have proved to be away.
  package let firstCallWidth: Int
  package let fullCallWidth: Int
  /// How soon a machine has to be free.
  package var withinMs: TimeSpan = .max
  /// What is left of the owner's monthly limit.
  package var spendableMicros: Int64 = .max
  /// They tell who has fetched an image before, and who has interrupted.
  package var ownLeases: [LeaseDocument] = []

  package init(currency: String, slotMs: TimeSpan, firstCallWidth: Int, fullCallWidth: Int) {
    self.currency = currency
    self.slotMs = slotMs
    self.firstCallWidth = firstCallWidth
    self.fullCallWidth = fullCallWidth
  }
}

/// What the node knows at one step of a search.
package struct SearchFacts: Sendable {
  package let nowMs: Timestamp
  /// The providers that are away, or that deliver in a way which the request does not accept.
  package var unusableProviders: Set<NodeID> = []
  /// How many other buyers are about to take one of the best offers.
  package var rivalCount: Int = 0
  /// What is wrong with the node's clock, if anything.
  package var clockProblem: String?

  package init(nowMs: Timestamp) { self.nowMs = nowMs }
}
