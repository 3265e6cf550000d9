import Gossip
import Logging
import Market
import NIOPosix
import NodeCore
import NodeCrypto
import NodeFiles
import Store
import Testing
import Transport

@testable import NodeServer

@Suite("Peers that connect before the node has begun")
struct EarlyPeerTests {
  /// A node in this process, without an API.
  final class Node: Sendable {
    let runtime: NodeRuntime
    let transport: Transport
    let address: PeerAddress
    private let directory: TemporaryDirectory

    init(_ genesis: Genesis, knows others: [PeerAddress]) async throws {
      directory = try TemporaryDirectory()
      let identity = Identity.generate()
      let logger = Logger(label: "early")
      let store = try EntryStore(
        path: directory.file("store.sqlite"), network: genesis.networkID, node: identity.nodeID)
      runtime = await NodeRuntime(
        configuration: NodeConfiguration(
          genesis: genesis, identity: identity, agent: "", listenPort: 0, advertisedHost: nil, bootstrap: others,
          seed: 1),
        store: store, directory: DataDirectory(path: directory.file("")),
        memory: try MachineMemory(of: identity.nodeID),
        clock: NodeClock(), logger: logger, instruments: NodeInstruments())
      try await runtime.restore()
      transport = Transport(
        identity: identity, network: genesis.networkID, eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
        logger: logger, delegate: runtime)
      let endpoint = try await transport.listen(host: "127.0.0.1", port: 0)
      address = PeerAddress(host: endpoint.host, port: UInt16(clamping: endpoint.port))
    }

    func begin() async { await runtime.begin(transport: transport, listenPort: address.port, known: []) }

    var peerCount: Int { get async { await runtime.read { core, _ in core.peers.count } } }
  }

  @Test("messages that arrive before the node has begun wait until then, and the node dials its peers")
  func early() async throws {
    let genesis = try Genesis(file: Array(TestMarket.genesisText(name: "early").utf8))
    let other = try await Node(genesis, knows: [])
    await other.begin()
    let late = try await Node(genesis, knows: [other.address])
    let caller = try await Node(genesis, knows: [late.address])
    await caller.begin()
    // The inbox has the caller's connection and its greeting.
    try await eventually("the caller has greeted") { late.runtime.inbox.withLock { $0.counts.messages > 1 } }
    #expect(await late.peerCount == 0)
    await late.begin()
    try await eventually("both are peers") { await late.peerCount == 2 }
    for node in [other, late, caller] { await node.runtime.stop(seconds: 0) }
  }
}
