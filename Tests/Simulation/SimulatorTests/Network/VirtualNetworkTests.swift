import Gossip
import Market
import NodeCrypto
import Testing
import Wire

@testable import Simulator

@Suite("the virtual network")
struct VirtualNetworkTests {
  @Test("events come by time, and those of the same time in the order in which they were scheduled")
  func eventOrder() {
    var queue = EventQueue()
    var chance = SplitMix64(seed: 3)
    var expected: [(Int64, Int32)] = []
    for index in 0..<2000 {
      let time = Int64(chance.next() % 50)
      queue.insert(.wake, at: time, subject: Int32(index))
      expected.append((time, Int32(index)))
    }
    expected.sort { ($0.0, $0.1) < ($1.0, $1.1) }
    for (time, index) in expected {
      let event = queue.popFirst()
      #expect(event?.time == time && event?.subject == index)
    }
    #expect(queue.popFirst() == nil)
  }

  @Test("the latency of a link depends only on the seed and its two ends")
  func latency() {
    var conditions = Conditions()
    conditions.latency = 20...100
    let network = VirtualNetwork(genesis: SimulatedMarket.genesis(), seed: 5, conditions: conditions)
    let other = VirtualNetwork(genesis: SimulatedMarket.genesis(), seed: 6, conditions: conditions)
    var sum: Int64 = 0
    for one in 0..<40 {
      for another in one + 1..<40 {
        let latency = network.latencyMicroseconds(one, another)
        #expect(latency == network.latencyMicroseconds(another, one))
        #expect((20_000...100_000).contains(latency))
        sum += latency
      }
    }
    #expect((58_000...62_000).contains(sum / 780))
    #expect(network.latencyMicroseconds(1, 2) != other.latencyMicroseconds(1, 2))
  }

  @Test("lost packets delay messages and never change their order")
  func loss() {
    var conditions = Conditions()
    conditions.lossPerMille = 300
    conditions.latency = 10...10
    let network = VirtualNetwork(genesis: SimulatedMarket.genesis(), seed: 5, conditions: conditions)
    let (sender, receiver) = (Listener(0), Listener(1))
    _ = network.addParticipant { _ in sender }
    _ = network.addParticipant { _ in receiver }
    let link = network.open(from: 0, to: 1)
    for number in 0..<200 { network.send([UInt8(number)], priority: .entry, over: link, from: 0) }
    network.run(for: 60_000)
    #expect(receiver.messages == (0..<200).map { [UInt8($0)] })
    network.close(link, from: 0)
    network.run(for: 60_000)
    #expect(receiver.isClosed)
  }
}

/// A participant that records received messages.
private final class Listener: Participant {
  let index: Int
  let nodeID: NodeID
  let isListening = true
  var messages: [[UInt8]] = []
  var isClosed = false

  init(_ index: Int) {
    self.index = index
    nodeID = VirtualNetwork.identity(index).nodeID
  }

  func opened(_ link: ConnectionID, peer: NodeID, address: PeerAddress, direction: Direction) {}
  func received(_ link: ConnectionID, _ message: [UInt8]) { messages.append(message) }
  func closed(_ link: ConnectionID) { isClosed = true }
}
