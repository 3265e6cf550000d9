import Gossip
import Market
import NodeCrypto

/// Why a market was not joined.
package enum JoinError: Error, Equatable, CustomStringConvertible {
  case notInvitation(String)
  case badID(String)
  case badAddress(String)
  case unreachable(PeerAddress, why: String)
  /// The node at the address is not in the invitation's market.
  case otherMarket(PeerAddress)
  case noFile(PeerAddress, why: String)
  /// The file that the node sent is not that of the invitation's market.
  case wrongFile(PeerAddress, why: String)
  /// The data directory belongs to another market.
  case directoryInUse(path: String, networkName: String)
  /// The data directory has no address to put into an invitation.
  case noAddress(NetworkID)

  package var description: String {
    switch self {
    case .notInvitation(let text):
      "\"\(text.excerpt)\" is not an invitation. Use HOST/ID or HOST:PORT/ID, as printed by `p2pnode network invite`, "
        + "or the path of a network file"
    case .badID(let text):
      "the invitation's id \"\(text.excerpt)\" is not 64 hexadecimal digits. Check that you copied all of it"
    case .badAddress(let text):
      "\"\(text.excerpt)\" is not an address that other nodes can connect to. Use HOST or HOST:PORT, such as "
        + "gpu.example.org"
    case .unreachable(let address, let why):
      "cannot reach \(address): \(why). Check that the node there is running and that TCP port \(address.port) is open"
    case .otherMarket(let address):
      "the node at \(address) is not in the market that the invitation names. Ask for the invitation again"
    case .noFile(let address, let why):
      "the node at \(address) did not send the network file: \(why). It may be busy. "
        + "You can also join with a copy of any member's network.json"
    case .wrongFile(let address, let why):
      "the node at \(address) sent a network file that does not match the invitation: \(why)"
    case .directoryInUse(let path, let name):
      "\(path) already contains a node of another market, \"\(name)\". To join this market too, choose a new directory "
        + "with --data"
    case .noAddress(let network):
      "this node knows no address for this market. The invitation is HOST:PORT/\(network.hex), where HOST:PORT is the "
        + "address of any member"
    }
  }
}
