import Files
import Gossip
import Hummingbird
import NodeCore
import NodeFiles

/// Telling a running node of addresses that `join` has added.
extension APIServer {
  /// The request carries no address, so a client of the API cannot make the node dial a host of its choice.
  func addJoiningRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.post("peers/reload") { _, _ in
      let addresses: MarketAddresses
      do throws(FileError) {
        addresses = try MarketAddresses(in: DataDirectory(path: status.operations.directory))
      } catch {
        throw Problem.notNow("Could not read the market's addresses", error.description)
      }
      let others = addresses.joined.filter { $0 != addresses.own }
      for address in others {
        runtime.unreached.add(address)
        runtime.post(.join(through: address))
      }
      return try json(others.map(\.description))
    }
  }
}
