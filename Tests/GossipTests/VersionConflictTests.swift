import Market
import NodeCrypto
import Testing
import Wire

@testable import Gossip

@Suite("Peers that are too old")
struct VersionConflictTests {
  private static func hello(protocol number: UInt32, ledger: UInt32?) -> WireHello {
    var hello = Driver.hello
    hello.protocol = number
    hello.agent = "p2pnode 0.3.0"
    if let ledger {
      hello.delivery = .byHand
      hello.ledgerVersion = ledger
    }
    return hello
  }

  @Test(
    "only a peer below a minimum is refused",
    arguments: [
      (GenesisFormat.v3, 4, nil, true), (.v3, 4, 7, false), (.v3, 5, 7, false), (.v3, 5, 0, false),
      (.v3, 3, nil, false),
      (.v3, 6, 9, true), (.v2, 4, nil, false), (.v1, 4, 8, false), (.v2, 5, 8, true), (.v2, 5, nil, true),
    ] as [(GenesisFormat, UInt32, UInt32?, Bool)])
  func minimum(format: GenesisFormat, number: UInt32, ledger: UInt32?, isWelcome: Bool) {
    var driver = Driver(own: node(1), minimumProtocol: format.minimumProtocol)
    driver.connect(1, node(2))
    driver.receive(.hello(Self.hello(protocol: number, ledger: ledger)), on: 1)
    #expect(driver.effects.disconnects.map(\.cause) == (isWelcome ? [] : [.versionConflict]))
    #expect(driver.core.versionConflicts.recent(now: driver.now).map(\.agent) == (isWelcome ? [] : ["p2pnode 0.3.0"]))
  }

  @Test("a refused peer is told why, and is welcome as soon as it is upgraded")
  func upgrade() {
    var driver = Driver(own: node(1))
    driver.connect(1, node(2))
    driver.receive(.hello(Self.hello(protocol: 4, ledger: 7)), on: 1)
    #expect(driver.take().sent.last?.message.disconnect.refusal.contains("ledger 8") == true)
    driver.core.disconnected(1, now: driver.now, into: &driver.effects)

    driver.greet(2, node(2))
    #expect(driver.take().disconnects.isEmpty && driver.core.peers.connection(to: node(2)) == 2)
    #expect(driver.core.versionConflicts.recent(now: driver.now).isEmpty)
  }

  @Test("a node that is refused keeps the reason, as harmless text, and not for ever")
  func refused() {
    var driver = Driver(own: node(1))
    driver.greet(1, node(2))
    driver.receive(.disconnect(.with { $0.refusal = "ledger 9\u{1B}[2J" }), on: 1)
    #expect(driver.core.versionConflicts.recent(now: driver.now).map(\.refusal) == ["ledger 9[2J"])
    #expect(driver.core.versionConflicts.recent(now: driver.now + 86_400_000).isEmpty)
  }
}
