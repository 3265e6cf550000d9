import Market
import Testing

@testable import Gossip

@Suite("Bootstrap addresses")
struct BootstrapTests {
  private let server = PeerAddress(host: "gpu.example.org", port: 47100)

  /// Fails every dial for a span of time, and returns when the dials were made.
  private func failDials(_ driver: inout MembershipDriver, for span: TimeSpan) -> [Timestamp] {
    var times: [Timestamp] = []
    let end = driver.now + span
    while driver.membership.nextPlan <= end {
      driver.now = max(driver.now, driver.membership.nextPlan)
      driver.plan()
      for case .dial(let address) in driver.take() {
        times.append(driver.now)
        driver.membership.dialFailed(address, isOwn: false, now: driver.now, into: &driver.actions)
      }
    }
    return times
  }

  @Test("a node that has lost its only peer keeps dialling the bootstrap name, at least every 5 s")
  func retries() throws {
    var driver = MembershipDriver()
    driver.membership.learn(server, isBootstrap: true, now: driver.now)
    driver.membership.connected(node(2), direction: .outbound, address: server, now: driver.now, into: &driver.actions)
    driver.receive(.neighbourAnswer(isAccepted: true, addresses: []), from: 2)
    driver.membership.disconnected(node(2), now: driver.now, into: &driver.actions)
    let start = driver.now
    let times = failDials(&driver, for: 3_600_000).suffix(20)
    #expect(try #require(times.last) >= start + 3_500_000)
    #expect(zip(times, times.dropFirst()).allSatisfy { (2000...5100).contains($1 - $0) })
  }

  @Test("an address from the owner is dialled at once, also one that has been failing", arguments: [true, false])
  func join(isKnown: Bool) {
    var driver = MembershipDriver()
    if isKnown {
      driver.membership.learn(server, isBootstrap: false, now: driver.now)
      #expect(!failDials(&driver, for: 2000).isEmpty)
    }
    driver.membership.join(through: server, now: driver.now, into: &driver.actions)
    var dialled: [PeerAddress] = []
    for case .dial(let address) in driver.take() { dialled.append(address) }
    #expect(dialled == [server])
    driver.membership.dialFailed(server, isOwn: false, now: driver.now, into: &driver.actions)
    #expect(failDials(&driver, for: 3_600_000).count >= 60)
  }
}
