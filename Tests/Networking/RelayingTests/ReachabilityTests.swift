import Gossip
import NodeCrypto
import TestIdentifiers
import Testing
import Wire

@testable import Relaying

@Suite("Being reached, and reaching others")
struct ReachabilityTests {
  private let own = PeerAddress(host: "198.51.100.7", port: 4000)

  @Test("three peers are asked, one dial-back outweighs any failures, and the address is published")
  func reachable() {
    var driver = Driver()
    let asked = (1...5).flatMap { driver.connect($0, .outbound) }
    #expect(asked == (1...3).map { .send(.check(port: 4000), to: node($0)) })
    for liar in 1...2 { driver.receive(.checkFailed, from: liar) }
    #expect(driver.core.reachability == .unknown)
    driver.request(.dialBack(host: own.host), from: 3)
    #expect(driver.wait(1000) == [.publish(addresses: [own], relays: [])])
  }

  @Test("a node behind a router learns its public address, but only from peers that it has asked")
  func publicAddress() {
    var driver = Driver()
    for peer in 1...4 { driver.connect(peer, .outbound) }
    driver.receive(.seenAs(own), from: 1)
    driver.receive(.seenAs(PeerAddress(host: "192.168.1.5", port: 4000)), from: 2)
    driver.receive(.seenAs(PeerAddress(host: "203.0.113.9", port: 4000)), from: 4)
    #expect(driver.core.publicHosts == [own.host])
  }

  @Test("a node that has got another port from its router is checked and published at that port")
  func otherPort() {
    var driver = Driver()
    driver.connect(1, .outbound)
    #expect(driver.handle(.portMappingChanged(publicPort: 4001)) == [.send(.check(port: 4001), to: node(1))])
    driver.request(.dialBack(host: own.host), from: 1)
    #expect(driver.wait(1000) == [.publish(addresses: [PeerAddress(host: own.host, port: 4001)], relays: [])])
  }

  @Test("a failure from before the router opened the port does not decide the new check", arguments: [true, false])
  func outdatedFailure(isOpen: Bool) {
    var driver = Driver()
    driver.connect(1, .outbound)
    _ = driver.handle(.portMappingChanged(publicPort: nil))
    driver.receive(.checkFailed, from: 1)
    #expect(driver.core.reachability == .unknown)
    if isOpen {
      driver.request(.dialBack(host: own.host), from: 1)
    } else {
      driver.receive(.checkFailed, from: 1)
    }
    driver.wait(1000)
    #expect(driver.core.reachability == (isOpen ? .reachable(own) : .unreachable))
  }

  @Test("a dial-back that was not asked for counts for nothing")
  func unasked() {
    var driver = Driver()
    driver.meetRelay(1)
    for sender in 1...2 { driver.request(.dialBack(host: own.host), from: sender) }
    driver.wait(1000)
    #expect(driver.core.reachability == .unreachable)
  }

  @Test("a neighbour on the LAN does not make a node reachable from the internet")
  func scopes() {
    var driver = Driver()
    driver.connect(1, .inbound, host: "192.168.1.5")
    #expect(driver.core.reachability == .reachable(nil))
    driver.meetRelay(2)
    #expect(driver.core.reachability == .unreachable)
  }

  @Test("the check is repeated, so a port that is opened later is noticed")
  func recheck() {
    var driver = Driver()
    driver.meetRelay(1)
    #expect(driver.wait(ReachabilityCheck.recheckMilliseconds) == [.send(.check(port: 4000), to: node(1))])
    driver.request(.dialBack(host: own.host), from: 1)
    #expect(driver.wait(1000) == [.keep([]), .publish(addresses: [own], relays: [])])
  }

  @Test("a peer that does not answer is replaced by another")
  func silentWitnesses() {
    var driver = Driver()
    for number in 1...4 { driver.connect(number, .outbound) }
    #expect(driver.wait(15_000) == [.send(.check(port: 4000), to: node(4))])
  }

  @Test(
    "a dial-back confirms an advertised name, and an advertised address only if it went there",
    arguments: [("gpu.example.org", true), ("198.51.100.7", true), ("198.51.100.8", false)])
  func advertised(host: String, isConfirmed: Bool) {
    var driver = Driver(advertisedHost: host)
    driver.connect(1, .outbound)
    driver.request(.dialBack(host: own.host), from: 1)
    driver.wait(1000)
    #expect(driver.core.reachability == (isConfirmed ? .reachable(PeerAddress(host: host, port: 4000)) : .unreachable))
  }

  @Test("an unreachable node keeps three relays, and replaces one that dies or stops relaying")
  func failover() {
    var driver = Driver()
    for number in 1...5 { driver.meetRelay(number) }
    #expect(driver.core.relays == (1...3).map(relay))
    let actions = driver.handle(.disconnected(connection: 2))
    #expect(actions.contains(.publish(addresses: [], relays: driver.core.relays)))
    driver.receive(.available(false), from: 1)
    #expect(driver.core.relays == (3...5).map(relay))
  }

  @Test("relays in one network, or in a private one, give way to others")
  func diversity() {
    var driver = Driver()
    driver.meetRelay(1, host: "10.0.0.1")
    for number in 2...4 { driver.meetRelay(number, host: "99.1.0.\(number)") }
    for number in 5...6 { driver.meetRelay(number) }
    #expect(driver.core.relays.suffix(2) == [relay(5), relay(6)])
    #expect(driver.core.relays.first?.address.scope == .global)
  }

  @Test("a call is accepted only from a relay that this node has dialled, at that address")
  func calls() {
    var driver = Driver()
    driver.meetRelay(1)
    driver.connect(2, .inbound)
    driver.receive(.available(true), from: 2)
    let call = RelayMessage.call(ticket: RequestID(7), caller: node(9))
    #expect(driver.receive(call, from: 1) == [.accept(ticket: RequestID(7), caller: node(9), relay: relay(1))])
    #expect(driver.receive(call, from: 2).isEmpty)
    let flood = (1...100).flatMap { _ in driver.receive(call, from: 1) }
    #expect(flood.count == 63)
  }

  @Test("a direct connection gets a head start, attempts slow down, and a first relay ends the pause")
  func attempts() {
    var driver = Driver()
    #expect(driver.handle(.wanted([node(9)])).isEmpty)
    var seconds: [Int] = []
    for second in 1...100 where driver.wait(1000).contains(.connect(node(9))) {
      seconds.append(second)
      driver.handle(.attemptEnded(node(9)))
    }
    #expect(seconds == [1, 3, 7, 15, 31, 61, 91])
    driver.meetRelay(1)
    #expect(driver.wait(1000) == [.connect(node(9))])
    driver.connect(9, .outbound, through: 1)
    driver.handle(.attemptEnded(node(9)))
    #expect(driver.wait(60_000).isEmpty)
  }

  @Test("shared relays are tried first, failed ones last, and private addresses of a profile not at all")
  func routes() {
    var driver = Driver()
    for number in 1...2 { driver.meetRelay(number) }
    let local = ["127.0.0.1", "169.254.0.9", "::ffff:10.0.0.1"].map {
      NodeAddress(node: node(4), address: PeerAddress(host: $0, port: 80))
    }
    let published = [relay(3), relay(2)] + local
    #expect(driver.core.routes(to: node(9), published: published, now: driver.now) == [2, 3, 1].map(relay))
    driver.handle(.relayFailed(node(2)))
    #expect(driver.core.routes(to: node(9), published: published, now: driver.now) == [3, 1, 2].map(relay))
  }

  @Test("a node without links, such as one that rests, tries its last relays if a profile names none")
  func routesAtRest() {
    var driver = Driver()
    for number in 1...2 { driver.meetRelay(number) }
    for connection: ConnectionID in 1...2 { driver.handle(.disconnected(connection: connection)) }
    #expect(driver.core.routes(to: node(9), published: [], now: driver.now) == [1, 2].map(relay))
  }
}
