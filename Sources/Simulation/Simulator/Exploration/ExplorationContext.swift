import Market
import NodeCrypto

/// What all states of one exploration have in common.
final class ExplorationContext {
  let market: SmallMarket
  let genesis: Genesis
  let registry: EntryRegistry
  let identities: [Identity]
  let ids: [NodeID]
  /// When the nodes start and the makers place their offers.
  let start: Timestamp
  /// Receipts that have been verified.
  var verified: Set<TradeID> = []

  init(_ market: SmallMarket) {
    self.market = market
    genesis = SmallMarket.genesis()
    registry = EntryRegistry(genesis: genesis)
    identities = (0..<market.nodeCount).map { VirtualNetwork.identity($0 + 1) }
    ids = identities.map(\.nodeID)
    start = SmallMarket.epoch - 1000
  }

  func index(of node: NodeID) -> Int? { ids.firstIndex(of: node) }
}
