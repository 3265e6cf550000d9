import Gossip
import NodeCrypto
import Testing

@testable import Relaying

@Suite("Nodes that have not traded")
struct StrangerTests {
  private var driver = Driver { $0.circuitsPerNode = 4 }

  private mutating func call(from caller: Int, origin: Int) -> Result<RequestID, RelayRefusal> {
    driver.connect(2, .inbound)
    let facts = TradeFacts(beforeFirstTradeOf: [node(caller), node(2)], now: driver.now)
    return driver.call(2, from: caller, origin: origin, for: .link, facts)
  }

  @Test("new keys at one address get no new allowance")
  mutating func allowance() throws {
    for key in 10...11 {
      let ticket = try call(from: key, origin: 1).get()
      driver.request(.accept(ticket), from: 2)
      #expect(driver.charge(Int(PairAllowances.bytesPerDay), to: ticket) != nil)
      driver.handle(.closed(ticket))
    }
    #expect(call(from: 12, origin: 1).refusal == .budgetSpent)
    #expect(call(from: 12, origin: 3).refusal == nil)
  }

  @Test("they leave circuits to the leases at their address")
  mutating func circuits() {
    let refusals = (10...12).map { call(from: $0, origin: 1).refusal }
    #expect(refusals == [nil, nil, .tooManyCircuits])
    #expect(driver.call(2, from: 1, driver.trade(1, 2)).refusal == nil)
  }

  @Test("a roll call names the nodes that the relay could call")
  mutating func rollCall() throws {
    driver.connect(2, .inbound)
    driver.connect(3, .outbound)
    var dialled = RelayPeer(
      node: node(4), connection: 4, address: address(4), direction: .outbound, relay: nil, speaksRelay: true,
      connectedAt: start)
    dialled.hasWorker = true
    dialled.listens = address(4)
    driver.handle(.connected(dialled))
    let request = try RelayRequest(decoding: RelayRequest.rollCall((2...5).map(node)).encoded())
    let roll: [Attendance] = [.withoutWorker, .absent, .withWorker, .absent]
    #expect(driver.request(request, from: 1) == [.report(roll, to: RequestID(1))])
    #expect(try RelayAnswer(decoding: RelayAnswer(roll: roll).encoded()).roll == roll)
  }

  @Test("a neighbour on the LAN does not let profiles direct a node into that LAN")
  mutating func scanning() {
    driver.connect(1, .outbound)
    driver.connect(2, .outbound, host: "192.168.1.11")
    driver.handle(.disconnected(connection: 1))
    #expect(!driver.core.mayDial(PeerAddress(host: "192.168.1.1", port: 80)))
  }
}
