import Gossip
import Testing

@testable import NodeServer

@Suite("Where a node listens")
struct ListenPlanTests {
  private func plan(listen: String? = nil, own: String? = nil, bootstrap: [String] = []) -> [String] {
    ListenPlan(
      listen: listen.flatMap { HostPort($0) }, own: own.flatMap { PeerAddress($0) },
      bootstrap: bootstrap.compactMap { PeerAddress($0) }, isThisMachine: { $0 == "here.example.org" }
    ).candidates.map(\.description)
  }

  @Test("the setting wins, and has no fallback")
  func explicit() {
    #expect(plan(listen: "127.0.0.1:9", own: "gpu.example.org:5000") == ["127.0.0.1:9"])
  }

  @Test("a node with a public address listens on its port, although the address is on no interface")
  func server() {
    #expect(plan(own: "gpu.example.org:5000", bootstrap: ["old.example.org:1"]) == ["0.0.0.0:5000"])
    #expect(plan(own: "[2001:db8::1]:47100") == ["[::]:47100"])
    #expect(plan(own: "127.0.0.1:5000") == ["127.0.0.1:5000"])
  }

  @Test("a member of a public market takes the default port, or its own bootstrap port, and falls back")
  func member() {
    let ports = plan(bootstrap: ["gpu.example.org:5000"])
    #expect(ports.prefix(2) == ["0.0.0.0:47100", "0.0.0.0:47101"] && ports.last == "0.0.0.0:0")
    #expect(plan(bootstrap: ["gpu.example.org:5000", "here.example.org:6000"]) == ["0.0.0.0:6000"] + ports)
  }

  @Test("a market on one machine stays on it")
  func loopback() {
    #expect(plan(bootstrap: ["127.0.0.1:47100"]) == ["127.0.0.1:47100", "127.0.0.1:0"])
    #expect(plan() == ["127.0.0.1:0"])
  }

  @Test("an address of an interface is this machine's, and another is not")
  func localHost() {
    #expect(LocalHost.contains("127.0.0.1") && !LocalHost.contains("203.0.113.77"))
  }
}
