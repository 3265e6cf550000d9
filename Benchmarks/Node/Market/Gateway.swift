import Gossip
import Market
import NodeCrypto
import Simulator
import Wire

/// Brings what played members publish into a simulated overlay, each member's through the same node.
final class Gateway: Participant {
  let index: Int
  let nodeID = VirtualNetwork.identity(1).nodeID
  let isListening = false
  /// One to each node. They are direct links, so they take no place in the overlay.
  private(set) var links: [ConnectionID] = []
  private unowned let network: VirtualNetwork
  private let nodes: [VirtualNode]

  init(index: Int, network: VirtualNetwork, nodes: [VirtualNode]) {
    self.index = index
    self.network = network
    self.nodes = nodes
  }

  func publish(_ news: BusyMarket.News) {
    if links.isEmpty { links = nodes.map { network.connect(index, to: $0.index, agent: "gateway", as: .direct) } }
    switch news {
    case .entry(let entry):
      let link = links[place(of: entry.author)]
      network.schedule(after: max(0, entry.time - network.time)) { [self] in
        network.push(entry, over: link, from: index)
      }
    case .heartbeat(let bulletin):
      let place = place(of: bulletin.subject)
      nodes[place].post(.bulletinVerified(.success(bulletin), connection: links[place]))
    }
  }

  private func place(of author: NodeID) -> Int { Int(author.word0 % UInt64(nodes.count)) }

  func received(_ link: ConnectionID, _ message: [UInt8]) {
    guard case .ping(let ping)? = (try? WirePeerMessage.decode(message))?.message else { return }
    var answer = WirePeerMessage()
    answer.pong.id = ping.id
    network.send(answer.encoded(), priority: .urgent, over: link, from: index)
  }

  func opened(_ link: ConnectionID, peer: NodeID, address: PeerAddress, direction: Direction) {}
  func closed(_ link: ConnectionID) { preconditionFailure("a node has dropped the gateway") }
}
