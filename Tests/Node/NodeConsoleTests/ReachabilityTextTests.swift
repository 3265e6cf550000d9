import NodeAPI
import Testing

@testable import APIFixtures
@testable import NodeConsole

@Suite("Reachability and round trips as text")
struct ReachabilityTextTests {
  private let text = DocumentText(network: network, now: noon, calendar: utc, colours: false)

  private func lines(_ reachability: ReachabilityDocument, _ relaying: RelayingDocument? = nil) -> [String] {
    var status = StatusDocument(
      node: "", network: "", networkName: "", version: "", state: .running, trouble: nil, listen: nil, timeMs: 0,
      uptimeMs: 0, bookDigest: "", bookTimeMs: 0, orders: 0, feeds: 0, entries: 0, ownSequence: 0, peers: 0, trades: 0,
      ownTrades: 0, undecided: 0, frozenFeeds: 0)
    status.reachability = reachability
    status.relaying = relaying
    return text.reachabilityLines(status).map(\.text)
  }

  @Test("a node without relays is warned, and told what to do")
  func unreachable() {
    #expect(
      lines(ReachabilityDocument(state: .unreachable, advice: "open the port")) == [
        "no, and there is no relay: leases work only with nodes that are reachable", "open the port",
      ])
  }

  @Test("a relay's owner sees its load, and learns when the budget stops shells")
  func relaying() {
    let load = RelayingDocument(
      enabled: true, circuits: 3, maximumCircuits: 128, monthBytes: 190_450_000_000, maximumMonthBytes: 200_000_000_000,
      carriesStreams: false)
    let shown = lines(ReachabilityDocument(state: .reachable, address: "192.0.2.1:47100"), load)
    #expect(shown.prefix(2) == ["yes, at 192.0.2.1:47100", "3 of 128 circuits, 190.4 of 200 GB this month"])
    #expect(shown.last?.contains("relay.gb_per_month") == true)
  }

  @Test("a relayed time is marked, and a reason cannot take over the terminal")
  func pings() {
    let shown = text.pings([
      PingDocument(target: "3f2a", node: "9be1", path: .relayed, roundTripMs: 81, relay: "77aa"),
      PingDocument(target: "52c1", node: "52c1", path: .unreachable, problem: "no\u{1B}[2J"),
    ])
    #expect(shown.contains("81ms  relayed through 77aa") && !shown.contains("\u{1B}"))
  }
}
