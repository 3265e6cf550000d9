import Market
import NodeCrypto
import Testing
import Wire

@testable import Gossip

@Suite("links through a relay")
struct RelayedLinkTests {
  private let relayAddress = Driver.address(50)

  private func connectThroughRelay(_ driver: inout Driver, _ connection: ConnectionID, _ direction: Direction) {
    driver.core.connected(
      connection, node: node(9), address: relayAddress, direction: direction, relay: node(50), now: driver.now,
      into: &driver.effects)
    var hello = Driver.hello
    hello.listenPort = 4000
    driver.receive(.hello(hello), on: connection)
  }

  @Test("the relay's address is not taken for the peer's", arguments: [Direction.inbound, .outbound])
  func noAddress(direction: Direction) {
    var driver = Driver(own: node(1))
    connectThroughRelay(&driver, 1, direction)
    #expect(driver.core.peer(node(9))?.relay == node(50))
    #expect(driver.core.address(of: node(9)) == nil)
    #expect(driver.core.membership.book.isEmpty && driver.core.keptAddresses.isEmpty)
  }

  @Test("it never becomes a link of the overlay, even for a node that has no other")
  func noOverlay() {
    var driver = MembershipDriver()
    driver.membership.want([node(9)], now: driver.now, into: &driver.actions)
    driver.membership.connected(
      node(9), direction: .outbound, address: relayAddress, isRelayed: true, now: driver.now, into: &driver.actions)
    let rumour = NodeAddress(node: node(3), address: MembershipDriver.address(3))
    driver.receive(.neighbourAnswer(isAccepted: true, addresses: [rumour]), from: 9)
    driver.receive(.forwardJoin(rumour, steps: 0), from: 9)
    #expect(driver.take().sent(to: 9) == [.neighbour(.direct, isUrgent: false, roundTripMilliseconds: 0)])
    driver.receive(.neighbour(.random, isUrgent: true, roundTripMilliseconds: 0), from: 9)
    #expect(driver.kind(9) == .direct && driver.membership.degree == 0 && driver.membership.book.isEmpty)
  }

  @Test(
    "a direct connection replaces a relayed one, and not the other way round",
    arguments: [Direction.inbound, .outbound])
  func directWins(direction: Direction) {
    var driver = Driver(own: node(1))
    connectThroughRelay(&driver, 1, .outbound)
    driver.connect(2, node(9), direction)
    connectThroughRelay(&driver, 3, .outbound)
    #expect(driver.take().disconnects.map(\.connection) == [1, 3])
    #expect(driver.core.peer(node(9))?.connection == 2)
  }

  @Test("a counterparty is still dialled while it is linked through a relay")
  func upgrade() {
    var driver = MembershipDriver()
    driver.link(2)
    driver.membership.connected(
      node(9), direction: .inbound, address: relayAddress, isRelayed: true, now: driver.now, into: &driver.actions)
    driver.membership.book.reached(MembershipDriver.address(9), node: node(9), now: driver.now)
    _ = driver.take()
    driver.membership.want([node(9)], now: driver.now, into: &driver.actions)
    #expect(driver.take().dials == [MembershipDriver.address(9)])
  }

  @Test("relays do not take the places of counterparties")
  func places() {
    var driver = MembershipDriver()
    driver.membership.want((10..<40).map { node($0) }, now: driver.now, into: &driver.actions)
    driver.membership.keep(relays: [node(50)], now: driver.now, into: &driver.actions)
    #expect(driver.membership.direct.wanted == ((10..<26).map { node($0) } + [node(50)]).sorted())
  }

  @Test("relay messages go only to peers that announce the feature", arguments: [PeerFeatures(), .relay])
  func feature(features: PeerFeatures) {
    var driver = Driver(own: node(1))
    driver.connect(1, node(9))
    var hello = Driver.hello
    hello.delivery = .byHand
    hello.ledgerVersion = GossipCore.ledgerVersion
    hello.features = features.rawValue
    driver.receive(.hello(hello), on: 1)
    _ = driver.take()
    driver.core.send(.relay([8, 1]), to: node(9), into: &driver.effects)
    #expect(driver.take().sent.count == (features.isEmpty ? 0 : 1))
  }

  @Test("a node without neighbours dials its bootstrap address every few seconds, however long it has been down")
  func isolated() throws {
    var driver = MembershipDriver()
    let server = MembershipDriver.address(2)
    driver.membership.learn(server, isBootstrap: true, now: driver.now)
    driver.plan()
    for _ in 1...50 {
      try #require(driver.take().dials == [server])
      driver.membership.dialFailed(server, isOwn: false, now: driver.now, into: &driver.actions)
      driver.now = driver.now + 5000
      driver.plan()
    }
  }

  @Test("a node that loses its last neighbour does not sit out a long pause of another bootstrap address")
  func lastNeighbour() {
    var driver = MembershipDriver()
    let spare = MembershipDriver.address(3)
    driver.link(2)
    driver.membership.learn(spare, isBootstrap: true, now: driver.now)
    for _ in 1...10 { driver.membership.dialFailed(spare, isOwn: false, now: driver.now, into: &driver.actions) }
    driver.membership.disconnected(node(2), now: driver.now, into: &driver.actions)
    _ = driver.take()
    driver.now = driver.now + 1000
    driver.plan()
    #expect(driver.take().dials == [spare])
  }

  @Test(
    "the scope of an address",
    arguments: [
      ("127.0.0.1", AddressScope.loopback), ("0.0.0.0", .loopback), ("::1", .loopback), ("localhost", .loopback),
      ("192.168.1.1", .privateNetwork), ("100.64.0.1", .privateNetwork), ("fd00::1", .privateNetwork),
      ("::ffff:10.0.0.1", .privateNetwork), ("172.32.0.1", .global), ("2001:db8::1", .global), ("cafe", .global),
    ])
  func scope(host: String, scope: AddressScope) {
    #expect(PeerAddress(host: host, port: 1).scope == scope)
  }
}
