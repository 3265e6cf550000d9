import NIOCore
import NodeCrypto
import Synchronization
import Testing

@testable import Transport

@Suite("Circuits through a relay", .timeLimit(.minutes(8))) struct CircuitTests {
  private let caller = TestNode(1) { $0.relayLegTimeout = .seconds(120) }
  private let callee = TestNode(2) { $0.relayLegTimeout = .seconds(120) }
  private let relay = TestNode(3) { $0.relayLegTimeout = .seconds(120) }

  /// Sets a circuit up, and returns the caller's leg.
  ///
  /// - Parameter announced: the node that the relay names as the caller.
  private func circuit(announced: NodeID? = nil, charge: @escaping CircuitCharge = { _ in .zero }) async throws
    -> RelayLeg
  {
    let port = try await relay.listen()
    let outbound = try await caller.transport.openRelayLeg(host: "127.0.0.1", port: port, expecting: relay.nodeID)
    outbound.send([1])
    let first = try await relay.recorder.first { $0.legs.first }
    #expect(try await first.receive() == [1])
    let inbound = try await callee.transport.openRelayLeg(host: "127.0.0.1", port: port, expecting: relay.nodeID)
    callee.transport.accept(announced ?? caller.nodeID, through: inbound, after: [2])
    let second = try await relay.recorder.first { $0.legs.dropFirst().first }
    #expect(try await second.receive() == [2])
    relay.transport.join(caller: first, callee: second, answer: [], charge: charge)
    #expect(try await outbound.receive() == [])
    return outbound
  }

  private func openStream(charge: @escaping CircuitCharge) async throws -> (StreamEnd, StreamEnd) {
    let opened = try await caller.transport.openStream(to: callee.nodeID, through: circuit(charge: charge))
    let accepted = try await callee.recorder.first { $0.streams.first?.channel }
    return (try await StreamEnd(opened), try await StreamEnd(accepted))
  }

  private func shutdown() async {
    for node in [caller, callee, relay] { await node.transport.shutdown() }
  }

  @Test("a connection between peers runs end to end, knows its relay, and ends with it")
  func connection() async throws {
    let outbound = try await caller.transport.dial(callee.nodeID, through: circuit())
    outbound.send(message(1), priority: .urgent)
    try await callee.recorder.wait { $0.received == [message(1)] }
    let inbound = try #require(callee.recorder.now.connected.first)
    #expect(inbound.remoteNode == caller.nodeID && inbound.relay == relay.nodeID && outbound.relay == relay.nodeID)
    #expect(relay.recorder.now.connected.isEmpty && relay.recorder.now.received.isEmpty)
    await relay.transport.shutdown()
    for end in [caller, callee] { try await end.recorder.wait { $0.disconnected.count == 1 } }
    await shutdown()
  }

  @Test("a relay cannot pass one caller off as another")
  func impostors() async throws {
    let leg = try await circuit(announced: relay.nodeID)
    _ = try? await caller.transport.dial(callee.nodeID, through: leg)
    let failure = try await callee.recorder.first { $0.failures.first }
    #expect(failure.reason == .handshakeRefused(.unexpectedPeer(found: caller.nodeID, expected: relay.nodeID)))
    #expect(callee.recorder.now.connected.isEmpty)
    await shutdown()
  }

  @Test("a stream has backpressure through a relay that pauses it, and every byte is charged")
  func stream() async throws {
    let charged = Mutex(0)
    let (opened, accepted) = try await openStream { byteCount in
      charged.withLock { $0 += byteCount }
      return .microseconds(10)
    }
    try await opened.fill(accepted, pieces: 2_048)
    let byteCount = charged.withLock { $0 }
    #expect(byteCount > 2_048 << 16)
    await shutdown()
  }

  @Test("a circuit that the relay cuts does not look like the end of the bytes")
  func cut() async throws {
    let (opened, accepted) = try await openStream { $0 < 1000 ? .zero : nil }
    try await opened.send(message(1, byteCount: 5000))
    await #expect(throws: DisconnectReason.self) { try await accepted.take(5000) }
    await shutdown()
  }

  @Test("a second message closes a leg")
  func secondMessage() async throws {
    let port = try await relay.listen()
    let leg = try await caller.transport.openRelayLeg(host: "127.0.0.1", port: port, expecting: relay.nodeID)
    leg.send([1])
    leg.send([2])
    await #expect(throws: DisconnectReason.self) { try await leg.receive() }
    await shutdown()
  }
}
