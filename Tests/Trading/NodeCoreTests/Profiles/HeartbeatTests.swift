import Gossip
import Market
import NodeCrypto
import Profiles
import Simulator
import Testing

@testable import NodeCore

@Suite("heartbeats")
struct HeartbeatTests {
  let network: VirtualNetwork
  let witness: VirtualNode
  let provider: VirtualNode
  let offer: OrderID

  init() throws {
    network = VirtualNetwork(genesis: SimulatedMarket.genesis(), seed: 65)
    witness = network.addNode()
    provider = network.addNode()
    network.settleIn()
    offer = try network.place(network.genesis.offer(8, at: 2, until: 86_400), on: provider)
  }

  private var silence: TimeSpan { network.genesis.liveness.silenceMilliseconds }

  private func isSilent(at reader: VirtualNode) -> Bool {
    reader.ask { $0.isSilent(provider.nodeID, now: reader.time) }
  }

  private func bid(at dollars: Double = 2) -> OrderBody {
    network.genesis.bid(1, at: dollars, from: network.seconds + 60, until: network.seconds + 660)
  }

  @Test("an idle provider stays on sale for an hour, and nobody stores anything")
  func idle() throws {
    network.run(for: 1000)
    var writes = 0
    witness.onEffect = { effect in
      switch effect {
      case .persist, .keepBulletin, .dropBulletin, .changeHistory: writes += 1
      default: break
      }
    }
    #expect(!network.run(for: 60 * minute) { isSilent(at: witness) })
    #expect(writes == 0 && provider.written.count == 1)
  }

  @Test("a provider that has died falls silent, and is back as soon as it runs again")
  func death() throws {
    network.run(for: 10 * minute)
    provider.crash(commitSurvives: true, isSilent: true)
    network.run(for: silence + 1000)
    try network.place(bid(), on: witness)
    #expect(isSilent(at: witness) && witness.core?.tradeTable.count == 0)
    provider.start()
    #expect(network.run(for: 20_000) { witness.settled.count == 1 })
  }

  @Test("a node has not caught up until it has the heartbeats")
  func catchingUp() throws {
    network.run(for: 10 * minute)
    let newcomer = network.addNode()
    for _ in 0..<2 {
      var wasSilent: Bool?
      newcomer.onBatch = {
        if wasSilent == nil, newcomer.ask({ $0.hasWholeBook }) { wasSilent = isSilent(at: newcomer) }
      }
      network.run(for: 20_000)
      #expect(wasSilent == false)
      newcomer.onBatch = nil
      newcomer.crash(commitSurvives: true)
      newcomer.start()
    }
  }

  @Test("a heartbeat does not count while entries before it are missing")
  func missingEntries() throws {
    provider.crash(commitSurvives: true)
    network.run(for: silence + 1000)
    for (sequence, expected) in [(2, true), (1, false)] as [(UInt64, Bool)] {
      let heartbeat = Heartbeat(time: network.time, sequence: sequence)
      let signed = heartbeat.signed(by: provider.identity, network: network.genesis.networkID)
      witness.post(.bulletinVerified(.success(signed.bulletin), connection: 0))
      network.run(for: 100)
      #expect(isSilent(at: witness) == expected)
    }
  }

  @Test("a maker that has missed a deadline writes the entry that closes the proposal, and no more")
  func closure() throws {
    network.run(for: 1000)
    provider.crash(commitSurvives: true)
    let bid = try network.place(bid(), on: witness)
    network.run(for: 10_000)
    try network.cancel(bid, on: witness)
    provider.start()
    network.run(for: 5 * minute)
    #expect(witness.core?.tradeTable.sorted.map(\.state) == [.released])
    #expect(provider.written.count == 2)
  }

  @Test("an order that expires costs one entry, so that it leaves a quiet book")
  func expiry() throws {
    try network.place(network.genesis.offer(8, at: 3, until: 300), on: provider)
    network.run(for: 9 * minute)
    #expect(witness.core?.book.count == 1 && provider.written.count == 3)
  }

  @Test(
    "a copy notices an idle original and writes nothing; without the original it takes over", arguments: [true, false])
  func copy(isOriginalRunning: Bool) throws {
    network.run(for: 10 * minute)
    let relay = network.addNode()
    try network.waitUntilCaughtUp([relay])
    if !isOriginalRunning { provider.crash(commitSurvives: true) }
    let copy = network.addNode(identity: provider.identity, bootstrap: [relay.index])
    copy.crash(commitSurvives: false)
    copy.store = provider.store
    copy.storeOrigin = .copied
    // A peer takes only one connection from a key.
    network.disconnect(provider.index, relay.index)
    copy.start()
    network.run(for: 30_000)
    #expect(copy.core?.state == (isOriginalRunning ? .copied : .running))
    #expect(copy.written.isEmpty && !isSilent(at: witness))
    if isOriginalRunning { #expect(provider.core?.state == .running) }
  }

  @Test("a wrong clock is noticed although nobody writes")
  func wrongClock() throws {
    let newcomer = network.addNode()
    newcomer.clockOffset = 3_600_000
    network.run(for: 6000)
    guard case .clock(let ahead)? = newcomer.ask({ $0.obstacle(now: newcomer.time) }) else {
      Issue.record("the node would write with a wrong clock")
      return
    }
    #expect(ahead < -3_590_000 && witness.core?.obstacle(now: witness.time) == nil)
  }
}
