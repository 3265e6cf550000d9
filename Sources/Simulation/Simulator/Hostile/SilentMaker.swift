import Gossip
import Market
import NodeCore
import NodeCrypto
import Wire

/// A provider with a handwritten feed and no core. It undercuts all other offers, replaces its own from time to time
/// and answers no proposals.
final class SilentMaker: Participant {
  let index: Int
  let nodeID: NodeID
  let isListening = false

  private unowned let network: VirtualNetwork
  private var draft: Draft
  private var links: [Int: ConnectionID] = [:]
  private var offers: [OrderID] = []
  private var writesNext = Timestamp.zero

  /// Number of offers in the book at a time.
  private static let offerCount = 12

  init(index: Int, network: VirtualNetwork) {
    self.index = index
    self.network = network
    let identity = VirtualNetwork.identity(32_000 + index)
    nodeID = identity.nodeID
    draft = Draft(identity: identity, genesis: network.genesis)
  }

  /// Called a few times a second: connects to new nodes and extends the feed.
  ///
  /// - Parameter isEnding: whether to add no new offers.
  func act(isEnding: Bool) {
    for node in network.nodes where node.isListening && links[node.index] == nil { connect(to: node) }
    guard network.time >= writesNext else { return }
    writesNext = network.time + network.genesis.limits.tickMilliseconds / 2
    var operations = offers.map { Operation.cancel($0) }
    offers = []
    if !isEnding {
      for _ in 0..<Self.offerCount {
        offers.append(draft.nextOrderID(index: operations.count))
        operations.append(.place(.offer(offer)))
      }
    }
    push(draft.append(operations, at: network.time))
  }

  private var offer: Offer {
    let genesis = network.genesis
    let slot = genesis.slot(containing: network.time)
    let window = SlotRange(start: slot + 2, end: slot + 120)
    return Offer(
      gpuClass: GPUClassIndex(0), gpus: 8, window: window, price: Price(micros: 1_000_000), minimumGPUs: 1,
      minimumSlots: 1, expiry: genesis.start(of: window.end))
  }

  private func connect(to node: VirtualNode) {
    let link = network.connect(index, to: node.index, agent: "silent")
    links[node.index] = link
    for entry in draft.entries { network.push(entry, over: link, from: index) }
  }

  private func push(_ entry: SignedEntry) {
    for (_, link) in links.sorted(by: { $0.key < $1.key }) { network.push(entry, over: link, from: index) }
  }

  func opened(_ link: ConnectionID, peer: NodeID, address: PeerAddress, direction: Direction) {}
  func received(_ link: ConnectionID, _ message: [UInt8]) {}
  func closed(_ link: ConnectionID) { links = links.filter { $0.value != link } }
}
