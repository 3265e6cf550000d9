import Gossip
import NodeCrypto

// What each part of the history may ask the gossip. Unlike a view, a protocol copies nothing for each event.

/// What ``PriceKeeper`` asks.
protocol KeyStanding {
  func isEstablished(_ node: NodeID) -> Bool
}

/// What ``Retention`` asks.
protocol FeedActivity {
  var feeds: Feeds { get }
  func peer(_ node: NodeID) -> Peer?
  func isBusy(with author: NodeID) -> Bool
  func proof(against author: NodeID) -> FraudProof?
}

/// What ``ReceiptFetcher`` asks.
protocol ReceiptSources {
  var own: NodeID { get }
  var feeds: Feeds { get }
  var neighbours: [Peer] { get }
  var isCaughtUp: Bool { get }
  var hasNobodyToAsk: Bool { get }
  func peer(_ node: NodeID) -> Peer?
}

extension GossipCore: KeyStanding, FeedActivity, ReceiptSources {}
