import Gossip
import Market
import NodeCrypto
import TestLength
import Testing

@testable import Relaying

@Suite("Relays in a simulated network")
struct RelaySimulationTests {
  private static let seeds: ClosedRange<UInt64> = TestLength.isFull ? 1...200 : 1...6

  @Test(
    "counterparties find each other again after relays die, nodes restart and strangers interfere", arguments: seeds)
  func recovery(seed: UInt64) throws {
    var network = RelayNetwork(seed: seed)
    for _ in 1...150 {
      network.injectFault()
      network.advanceOneSecond()
    }
    for _ in 1...120 { network.advanceOneSecond() }

    for trader in RelayNetwork.traders {
      let partner = RelayNetwork.partner(of: trader)
      let link = try #require(network.link(between: trader, partner), "\(trader) and \(partner) are not linked")
      let relay = try #require(network.links[link]?.circuit?.relay)
      #expect(network.hosts[relay]?.conduct != .cutting)
      let core = try #require(network.hosts[trader]?.core)
      #expect(core.reachability == .unreachable && core.relays.count == 3)
      #expect(core.relays.allSatisfy { network.servers.map(node).contains($0.node) })
    }
    for server in network.servers {
      let carried = network.links.values.count { $0.circuit?.relay == server }
      #expect(network.hosts[server]?.core.circuitCount == carried, "a circuit has leaked")
    }
  }
}

extension RelayNetwork {
  fileprivate mutating func injectFault() {
    guard let server = servers.randomElement(using: &generator), let conduct = hosts[server]?.conduct else { return }
    let trader = Int.random(in: Self.traders, using: &generator)
    switch Int.random(in: 0..<30, using: &generator) {
    case 0:
      kill(server)
      addServer(conduct)
    case 1: boot(server, isPublic: true)
    case 2: boot(trader, isPublic: false)
    case 3, 4: if let id = links.keys.sorted().randomElement(using: &generator) { cut(id) }
    case 5, 6: _ = request(from: Self.stranger, to: trader, through: server, for: .stream)
    case 7:
      let guess = RequestID(UInt64.random(in: 0..<2000, using: &generator))
      deliver(.requested(.accept(guess), requester(Self.stranger)), to: server)
    case 8: deliver(.received(.check(port: 22), from: node(Self.stranger)), to: server)
    case 9: deliver(.received(.call(ticket: RequestID(0), caller: node(Self.stranger)), from: node(server)), to: trader)
    case 10: hoardCircuits(of: trader, at: server)
    default: break
    }
  }

  /// A trader takes all the circuits that it can get.
  private mutating func hoardCircuits(of trader: Int, at server: Int) {
    let taken = (1...10).compactMap { _ in
      request(from: trader, to: Self.partner(of: trader), through: server, for: .stream)
    }
    #expect(taken.count <= Self.limits.circuitsPerNode)
    for id in taken { deliver(.closed(id), to: server) }
  }
}
