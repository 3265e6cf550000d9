import NIOCore
import NIOPosix
import NodeCrypto
import Testing

@testable import Transport

@Suite("Streams between two nodes", .timeLimit(.minutes(8))) struct StreamTests {
  @Test("bytes pass both ways, and each direction ends by itself")
  func bothWays() async throws {
    let pair = try await StreamPair()
    let (opened, accepted) = try await pair.open()
    #expect(pair.acceptor.recorder.now.streams.map(\.node) == [pair.opener.nodeID])
    let (there, back) = (message(1, byteCount: 200_000), message(2, byteCount: 150_001))
    try await opened.send(there)
    #expect(try await accepted.take(there.count) == there)
    try await opened.end()
    #expect(try await accepted.take(1) == [])
    try await accepted.send(back)
    try await accepted.end()
    #expect(try await opened.take(back.count + 1) == back)
    try await opened.channel.closeFuture.get()
    try await accepted.channel.closeFuture.get()
    #expect(pair.acceptor.recorder.now.connected.isEmpty && pair.acceptor.recorder.now.disconnected.isEmpty)
    await pair.shutdown()
  }

  @Test("a connection that breaks does not look like the end of the bytes")
  func broken() async throws {
    let pair = try await StreamPair()
    let (opened, accepted) = try await pair.open()
    try await opened.send([1, 2, 3])
    #expect(try await accepted.take(3) == [1, 2, 3])
    try await opened.channel.close()
    await #expect(throws: DisconnectReason.closedByPeer) { try await accepted.take(1) }
    await pair.shutdown()
  }

  @Test("a reader that does not read stops the writer, and nothing is lost")
  func backpressure() async throws {
    let pair = try await StreamPair()
    let (opened, accepted) = try await pair.open()
    try await opened.fill(accepted, pieces: 1_024)
    await pair.shutdown()
  }

  @Test("messages between the nodes pass while many streams are full")
  func besideGossip() async throws {
    let pair = try await StreamPair()
    let connection = try await pair.opener.transport.dial(host: "127.0.0.1", port: pair.port)
    var streams: [(opened: StreamEnd, accepted: StreamEnd, pieces: Int)] = []
    let piece = message(3, byteCount: 64 << 10)
    for number in 1...16 {
      let (opened, accepted) = try await pair.open(number)
      var pieces = 0
      while try await opened.isWritable() {
        opened.channel.writeAndFlush(ByteBuffer(bytes: piece), promise: nil)
        pieces += 1
      }
      streams.append((opened, accepted, pieces))
    }
    connection.send([1], priority: .entry)
    try await pair.acceptor.recorder.wait { $0.received == [[1]] }
    try await pair.acceptor.recorder.first { $0.connected.first }.send([2], priority: .entry)
    try await pair.opener.recorder.wait { $0.received == [[2]] }
    for stream in streams {
      for _ in 0..<stream.pieces { #expect(try await stream.accepted.brings(piece)) }
    }
    #expect(pair.acceptor.recorder.now.disconnected.isEmpty)
    await pair.shutdown()
  }

  @Test("streams are limited for each node and in all, and make room when they end")
  func limits() async throws {
    let pair = try await StreamPair { ($0.maximumStreams, $0.maximumStreamsPerNode) = (3, 2) }
    let first = try await pair.open(1)
    _ = try await pair.open(2)
    let third = try await pair.openOneEnd()
    await #expect(throws: DisconnectReason.closedByPeer) { try await third.take(1) }
    let other = TestNode(3)
    for _ in 1...2 { _ = try await other.transport.openStream(host: "127.0.0.1", port: pair.port) }
    try await pair.acceptor.recorder.wait { $0.failures.count == 2 }
    let reasons = pair.acceptor.recorder.now.failures.map(\.reason)
    #expect(reasons == [.tooManyStreamsWithNode(limit: 2), .tooManyStreams(limit: 3)])
    #expect(pair.acceptor.transport.streamCount == 3)
    try await first.opened.channel.close()
    await #expect(throws: DisconnectReason.closedByPeer) { try await first.accepted.take(1) }
    try await first.accepted.channel.closeFuture.get()
    let (opened, accepted) = try await pair.open(4)
    try await opened.send([4])
    #expect(try await accepted.take(1) == [4])
    await other.transport.shutdown()
    await pair.shutdown()
  }

  @Test("streams take no places from connections")
  func places() async throws {
    let pair = try await StreamPair { ($0.maximumConnections, $0.reservedForDialing) = (2, 1) }
    for number in 1...3 { _ = try await pair.open(number) }
    let connection = try await pair.opener.transport.dial(host: "127.0.0.1", port: pair.port)
    connection.send([1], priority: .entry)
    try await pair.acceptor.recorder.wait { $0.received == [[1]] }
    let refused = try? await pair.openOneEnd()
    _ = try? await refused?.take(1)
    try await pair.acceptor.recorder.wait { $0.failures.map(\.reason) == [.tooManyConnections(limit: 1)] }
    #expect(pair.acceptor.recorder.now.disconnected.isEmpty)
    await pair.shutdown()
  }

  @Test("another node than the expected one gets no stream")
  func unexpectedNode() async throws {
    let pair = try await StreamPair()
    let expected = makeIdentity(9).nodeID
    await #expect(
      throws: TransportError.handshakeFailed(
        Endpoint(host: "127.0.0.1", port: pair.port),
        .handshakeRefused(.unexpectedPeer(found: pair.acceptor.nodeID, expected: expected)))
    ) {
      try await pair.opener.transport.openStream(host: "127.0.0.1", port: pair.port, expecting: expected)
    }
    #expect(pair.opener.transport.streamCount == 0)
    await pair.shutdown()
  }

  @Test("a host that accepts and says nothing is given up at the handshake's deadline")
  func silentHost() async throws {
    let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .bind(host: "127.0.0.1", port: 0).get()
    let port = try #require(server.localAddress?.port)
    let node = TestNode(1) { $0.handshakeTimeout = .milliseconds(50) }
    await #expect(
      throws: TransportError.handshakeFailed(
        Endpoint(host: "127.0.0.1", port: port), .handshakeTimeout(limitMilliseconds: 50))
    ) {
      try await node.transport.openStream(host: "127.0.0.1", port: port)
    }
    await node.transport.shutdown()
    try await server.close()
  }

  @Test("streams end with their node, and after that none begins")
  func shutdown() async throws {
    let pair = try await StreamPair()
    let (opened, _) = try await pair.open()
    await pair.acceptor.transport.shutdown()
    await #expect(throws: DisconnectReason.closedByPeer) { try await opened.take(1) }
    #expect(pair.acceptor.transport.streamCount == 0)
    await #expect(throws: TransportError.shutDown) {
      try await pair.acceptor.transport.openStream(host: "127.0.0.1", port: pair.port)
    }
    await pair.opener.transport.shutdown()
  }
}
