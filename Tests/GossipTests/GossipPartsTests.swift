import Market
import NodeCrypto
import Testing
import Wire

@testable import Gossip

/// The parts of the core, each without the others.
@Suite("parts of the gossip core")
struct GossipPartsTests {
  @Test("only the pong to the last ping measures a round trip, and a removed peer is not found by its id")
  func peerTable() {
    var peers = PeerTable()
    var effects: [GossipEffect] = []
    let address = PeerAddress(host: "192.0.2.1", port: 7000)
    peers.add(5, node: node(2), address: address, direction: .outbound, relay: nil, now: at(0))
    peers.ping(5, keepalive: GossipParameters.standard.keepalive, now: at(100), into: &effects)
    #expect(peers.notePong(id: 2, on: 5, now: at(120)) == nil)
    #expect(peers.notePong(id: 1, on: 5, now: at(130)) == at(100))
    #expect(peers[node(2)]?.roundTripMilliseconds == 30)
    #expect(peers.remove(5)?.listens == address)
    #expect(peers[node(2)] == nil)
  }

  @Test("a proof is sent once over a connection, and a request that names nobody is misbehaviour")
  func fraudProofs() throws {
    let author = identity(1)
    let proof = try #require(FraudProof(chain(author, [10])[0], chain(author, [10], payload: [1])[0]))
    var proofs = FraudProofs()
    var effects: [GossipEffect] = []
    proofs.connected(5)
    proofs.add(proof)
    var request = WireFraudRequest()
    request.authors = .init(proof.author.bytes)
    try proofs.answer(request, on: 5, into: &effects)
    try proofs.answer(request, on: 5, into: &effects)
    #expect(effects.count == 1)
    #expect(throws: Misbehaviour("an invalid request for proofs")) {
      try proofs.answer(WireFraudRequest(), on: 5, into: &effects)
    }
  }
}
