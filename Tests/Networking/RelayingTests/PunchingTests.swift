import Gossip
import Market
import Testing

@testable import Relaying

@Suite("Punching through routers")
struct PunchingTests {
  @Test(
    "a relay cannot direct a dial at this machine, its networks, a well-known port or a name",
    arguments: [
      "127.0.0.1:5000", "192.168.1.1:8080", "169.254.1.1:5000", "198.51.100.7:5000", "203.0.113.9:22",
      "example.com:5000", "[::1]:5000", "[fd00::1]:5000", "[::ffff:10.0.0.1]:5000", "[64:ff9b::a00:1]:5000",
      "[2001:db8:1:2::9]:5000",
    ])
  func forbidden(text: String) throws {
    #expect(!PunchGuard.mayDial(try #require(PeerAddress(text)), ownHosts: ["198.51.100.7", "2001:db8:1::10"]))
  }

  @Test("a public address is dialled, over IPv6 only by a machine that has it")
  func allowed() {
    let overIPv6 = PeerAddress(host: "2001:db8:2::10", port: 40_000)
    #expect(PunchGuard.mayDial(PeerAddress(host: "203.0.113.9", port: 40_000), ownHosts: []))
    #expect(PunchGuard.mayDial(overIPv6, ownHosts: ["2001:db8:1::10"]))
    #expect(!PunchGuard.mayDial(overIPv6, ownHosts: ["fe80::1"]))
  }

  @Test("a relay gets few attempts that fail, strangers half of them, and any number that succeed")
  func attempts() {
    var guardian = PunchGuard()
    func admitted(isCounterparty: Bool, succeeding: Bool) -> Int {
      (1...100).count { number in
        let introduction = Introduction(
          ticket: RequestID(1), caller: node(succeeding ? 0 : number), relay: relay(1), ipv6: nil,
          isCounterparty: isCounterparty)
        guard guardian.admit(introduction, now: start) else { return false }
        if succeeding { guardian.noteSuccess(of: introduction) }
        return true
      }
    }
    #expect(admitted(isCounterparty: false, succeeding: false) == 16)
    #expect(admitted(isCounterparty: true, succeeding: true) == 100)
    #expect(admitted(isCounterparty: true, succeeding: false) == 15)
  }

  @Test("only a relay that the node has dialled can introduce it")
  func strangers() {
    var driver = Driver()
    driver.connect(2, .inbound)
    driver.receive(.available(true), from: 2)
    driver.meetRelay(3)
    let message = RelayMessage.introduction(ticket: RequestID(7), caller: node(9), ipv6: nil)
    #expect(driver.receive(message, from: 2).isEmpty)
    #expect(driver.receive(message, from: 3).contains { if case .meet = $0 { true } else { false } })
  }

  @Test("failed trials come less and less often, and a direct path survives one failed punch")
  func trials() {
    var path = Path()
    let seconds = (0..<Int64(800)).filter { second in
      guard path.beginTrial(now: start + second * 1000) else { return false }
      path.endTrial(foundRelay: true, now: start + second * 1000)
      return true
    }
    #expect(seconds == [0, 2, 10, 42, 170, 470, 770])
    path.notePunched(at: relay(1))
    path.noteFailedPunch()
    #expect(path.rendezvous == relay(1))
    path.noteFailedPunch()
    #expect(path.rendezvous == nil)
  }
}
