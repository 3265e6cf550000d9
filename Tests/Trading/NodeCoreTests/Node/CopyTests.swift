import Gossip
import Market
import NodeCore
import NodeCrypto
import Simulator
import Testing

/// Backups that are restored and copies that are started: an honest owner is never proven a fraud by them.
@Suite("copies and backups")
struct CopyTests {
  let genesis: Genesis
  let network: VirtualNetwork
  let nodes: [VirtualNode]

  init() throws {
    genesis = try TestMarket.genesis()
    network = VirtualNetwork(genesis: genesis, seed: 11)
    nodes = network.addNodes(3)
    network.settleIn()
  }

  private func expectNoFraud() { #expect(nodes.allSatisfy { $0.core?.fraudProofs.isEmpty == true }) }

  /// Starts a second node with the key and the disk of `original`.
  private func copy(of original: VirtualNode) -> VirtualNode {
    let copy = network.addNode(identity: original.identity)
    copy.crash(commitSurvives: false)
    copy.store = original.store
    copy.storeOrigin = .copied
    copy.start()
    return copy
  }

  @Test("a node that comes back with its key alone waits for a peer that holds its feed, however long that takes")
  func keyAlone() throws {
    let empty = nodes[1].store
    for price in [2.00, 2.10] {
      try network.place(genesis.offer(8, at: price), on: nodes[1])
      network.runUntilQuiet()
    }
    for node in nodes { node.crash(commitSurvives: true) }
    nodes[1].store = empty
    nodes[1].storeOrigin = .copied
    nodes[1].start()
    network.run(for: 60_000)
    #expect(nodes[1].core?.obstacle(now: nodes[1].time) == .feedEnd(last: 0))
    let refused = nodes[1].command(.place(genesis.offer(8, at: 2.20)))
    network.run(for: 100)
    #expect(throws: CommandRefusal.waiting(.feedEnd(last: 0))) { try nodes[1].replies[refused]?.get() }

    // A node that has never heard of it does not help.
    let stranger = network.addNode(bootstrap: [1])
    network.run(for: 60_000)
    #expect(stranger.core?.peers.count == 1 && nodes[1].core?.isFeedEndKnown == false)

    nodes[0].start()
    nodes[2].start()
    network.run(for: 60_000)
    try network.place(genesis.offer(8, at: 2.30), on: nodes[1])
    network.runUntilQuiet()
    network.checkAgreement()
    #expect(nodes[0].core?.book.count == 3)
    expectNoFraud()
  }

  @Test("a copy sees that the original writes, leaves the network and writes nothing")
  func copyOfLiveNode() throws {
    try network.place(genesis.offer(8, at: 2.00), on: nodes[1])
    network.runUntilQuiet()
    let copy = copy(of: nodes[1])
    network.run(for: 60_000)
    #expect(copy.core?.state == .copied && copy.core?.peers.isEmpty == true)
    guard case .otherWriter? = copy.core?.obstacle(now: copy.time) else { return #expect(Bool(false), "no reason") }
    #expect(nodes[1].core?.state == .running)
    try network.place(genesis.offer(8, at: 2.10), on: nodes[1])
    network.run(for: 20_000)
    #expect(nodes[0].core?.book.count == 2)
    expectNoFraud()
  }

  @Test("a node that sees its own feed grow by another hand stops before it writes")
  func originalOfWritingCopy() throws {
    let offer = try network.place(genesis.offer(8, at: 2.00), on: nodes[1])
    nodes[1].command(.cancel(offer))
    network.runUntilQuiet()
    // The original is cut off, so the copy cannot know of it.
    let copy = copy(of: nodes[1])
    network.partition([[nodes[1]], [nodes[0], nodes[2], copy]])
    network.run(for: 60_000)
    try #require(copy.core?.state == .running)
    try network.place(genesis.offer(8, at: 2.10), on: copy)
    network.heal()
    network.run(for: 60_000)
    #expect(nodes[1].core?.state == .copied)
    let refused = nodes[1].command(.place(genesis.offer(8, at: 2.20)))
    network.run(for: 100)
    #expect(throws: CommandRefusal.self) { try nodes[1].replies[refused]?.get() }
    expectNoFraud()
  }

  @Test(
    "a restarted machine's node waits for a peer too, but takes any peer's word after a while",
    arguments: [StoreOrigin.original, .copied])
  func restartedMachine(origin: StoreOrigin) throws {
    try network.place(genesis.offer(8, at: 2.00), on: nodes[1])
    network.runUntilQuiet()
    for node in nodes { node.crash(commitSurvives: true) }
    nodes[1].storeOrigin = origin
    nodes[1].start()
    network.run(for: 60_000)
    #expect(nodes[1].core?.state == .recovering)
    network.addNode(bootstrap: [1])
    network.run(for: 30_000)
    #expect(nodes[1].core?.state == (origin == .original ? .running : .recovering))
    #expect(nodes[1].busyWakes == 0)
  }

  @Test("the owner of an only node can say that its feed ends where the store does")
  func ownersWord() throws {
    var effects: [NodeEffect] = []
    var core = NodeCore(
      NodeConfiguration(
        genesis: genesis, identity: identity(1), agent: "", listenPort: 0, advertisedHost: nil, bootstrap: [], seed: 1,
        store: .copied), now: epoch)
    core.finishRestore(now: epoch, into: &effects)
    core.handle(.timer, now: epoch + 3_600_000, into: &effects)
    #expect(core.state == .recovering && core.obstacle(now: epoch + 3_600_000) == .feedEnd(last: 0))
    #expect(core.refusal(ofTrustingStoreEndingAt: 7) == .otherEnd(0))
    core.handle(.trustStore(endingAt: 7), now: epoch, into: &effects)
    core.handle(.timer, now: epoch + 3_600_000, into: &effects)
    #expect(core.state == .recovering)
    core.handle(.trustStore(endingAt: 0), now: epoch, into: &effects)
    core.handle(.timer, now: epoch + 3_600_000, into: &effects)
    #expect(core.state == .running && core.obstacle(now: epoch + 3_600_000) == nil)
    #expect(core.refusal(ofTrustingStoreEndingAt: 0) == .notWaiting(.running))
  }
}
