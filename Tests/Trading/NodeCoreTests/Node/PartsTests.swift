import Gossip
import Market
import NodeCrypto
import Profiles
import Testing

@testable import NodeCore

@Suite("parts of the core, each alone")
struct PartsTests {
  private let own = identity(1).nodeID
  private let other = identity(2).nodeID

  @Test("a running node answers the probe of its copy, which then knows of it")
  func probe() {
    var running = Pulse()
    var copy = Pulse()
    let isIntruder = running.hear(copy.makeProbe(now: epoch), isRunning: true)
    #expect(!isIntruder)
    #expect(running.owesAnswer)
    let hasFoundOriginal = copy.hear(running.makeHeartbeat(sequence: 7, now: epoch), isRunning: false)
    #expect(hasFoundOriginal)
    #expect(!running.owesAnswer)
  }

  @Test("a maker that let a proposal pass is ruled out until it accepts one")
  func silentMaker() throws {
    let genesis = try TestMarket.genesis()
    let feeds = Feeds(network: genesis.networkID, limits: genesis.limits)
    var roster = Roster(own: own, genesis: genesis, features: [])
    roster.noteSilence(of: other, at: epoch)
    #expect(roster.ownersRuledOut(in: feeds, now: epoch) == [other])
    let hasMoreToTake = roster.noteAccept(by: other)
    #expect(hasMoreToTake)
    #expect(roster.ownersRuledOut(in: feeds, now: epoch).isEmpty)
  }

  @Test("a node without room for more renters sells only to those that it has")
  func admittedRenters() {
    var gate = CreditGate()
    gate.sellOnly(to: [other])
    #expect(gate.salesLimits.allowance(of: other) == .any)
    #expect(gate.salesLimits.allowance(of: identity(3).nodeID) == .none)
    gate.sellOnly(to: nil)
    #expect(gate.buyerAllowances(slotSeconds: 60) == nil)
  }
}
