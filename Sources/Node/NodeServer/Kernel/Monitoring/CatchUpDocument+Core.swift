import Gossip
import NodeAPI

extension CatchUpDocument {
  init(of catchUp: CatchUp) {
    switch catchUp {
    case .waitingForPeers: self.init(.waitingForPeers)
    case .fetchingFeeds(let fetched, let total): self.init(.fetchingFeeds, fetchedFeeds: fetched, totalFeeds: total)
    case .fetchingPrices: self.init(.fetchingPrices)
    }
  }
}
