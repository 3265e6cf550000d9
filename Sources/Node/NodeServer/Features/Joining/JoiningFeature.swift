import Files
import Gossip
import Hummingbird
import NodeAPI
import NodeCore
import NodeFiles

/// Telling a running node of addresses that `join` has added.
struct JoiningFeature: NodeFeature {
  let node: NodeRuntime
  let directory: DataDirectory

  /// The request carries no address, so a client of the API cannot make the node dial a host of its choice.
  func addRoutes(to routes: inout Routes) {
    routes.add(API.reloadPeers) { _ in
      let addresses: MarketAddresses
      do throws(FileError) {
        addresses = try MarketAddresses(in: directory)
      } catch {
        throw Problem.notNow("Could not read the market's addresses", error.description)
      }
      let others = addresses.joined.filter { $0 != addresses.own }
      for address in others {
        node.unreached.add(address)
        node.post(.join(through: address))
      }
      return others.map(\.description)
    }
  }
}
