import Gossip
import Logging
import Market
import NIOCore
import NIOPosix
import NodeAPI
import NodeCore
import NodeCrypto
import Synchronization
import Testing
import Transport
import Wire

extension MeasuredNodeTests {
  @Suite("A peer that reads slowly", .timeLimit(.minutes(5)))
  struct SlowPeerTests {
    @Test("gets only some of the new entries, stays connected, and learns what it missed when it reads again")
    func shedding() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let slow = Sluggard(network: market.genesis.networkID, group: .singleton)
        try await slow.connect(to: try await node.address())
        try await eventually("the slow peer has its link") { slow.counts.messages > 0 }
        slow.stopReading()
        // The kernel decides how much the sockets' buffers hold, up to some 36 MB.
        var sent = 0
        repeat {
          try #require(sent < 8 * Self.entriesAtOnce, "nothing was shed")
          sent += Self.entriesAtOnce
          try await Self.push(to: node, of: market.genesis, untilItHolds: sent)
        } while try !Self.hasShedEntries(node)
        #expect(slow.isConnected)
        slow.readAgain()
        try await eventually("the node compares what both hold", within: .seconds(60)) { slow.counts.comparisons > 0 }
        let counts = slow.counts
        #expect(slow.isConnected && counts.entries > 0 && counts.entries < sent, "\(counts)")
        #expect(try await node.client.call(API.peers).count == 1)
        await slow.shutdown()
      }
    }

    /// Less than one peer may push at once.
    private static let entriesAtOnce = 900

    /// Lets a new peer push a new feed.
    private static func push(to node: TestNode, of genesis: Genesis, untilItHolds count: Int) async throws {
      let source = LivePeer(network: genesis.networkID, group: .singleton)
      try await source.connect(to: try await node.address())
      for entry in longEntries(entriesAtOnce, of: genesis) {
        // This side's queue is limited too.
        try await eventually("the node takes what is sent") { source.queuedByteCount < 1 << 20 }
        source.send(HandMadePeer.push([entry]))
      }
      try await eventually("the node holds all entries", within: .seconds(120)) {
        try await node.client.call(API.status).entries >= Int64(count)
      }
      #expect(try await node.client.call(API.peers).count == 2)
      await source.shutdown()
      try await eventually("the node has the slow peer alone") { try await node.client.call(API.peers).count == 1 }
    }

    private static func hasShedEntries(_ node: TestNode) throws -> Bool {
      try RawRequest.get("/metrics", from: node).body.contains(/p2pnode_messages_shed_total\{priority="entry"\} [1-9]/)
    }

    /// Valid entries of nine kilobytes without an effect.
    private static func longEntries(_ count: Int, of genesis: Genesis) -> [SignedEntry] {
      let identity = Identity.generate()
      let codec = OperationCodec(genesis: genesis)
      let nothing = OrderID(word0: 1, word1: 2, word2: 3, word3: 4)
      let cancels = Array(repeating: codec.encode(.cancel(nothing)), count: genesis.limits.operationsPerEntry)
      let (payload, time) = (cancels.flatMap { $0 }, Timestamp.machine)
      var head = Head.origin(of: genesis.networkID)
      return (0..<count).map { _ in
        let entry = SignedEntry(
          after: head, time: time, payload: payload, identity: identity, network: genesis.networkID)
        head = entry.head
        return entry
      }
    }
  }
}

/// A peer that counts what it receives and can stop reading.
private final class Sluggard: TransportDelegate {
  struct Counts: Sendable {
    var messages = 0
    var entries = 0
    var comparisons = 0
  }

  private struct State {
    var connection: Connection?
    var isReading = true
    var withheld: [Int] = []
    var counts = Counts()
    var hasEnded = false
  }

  private let state = Mutex(State())
  private let transport = Mutex<Transport?>(nil)
  private let network: NetworkID
  private let group: MultiThreadedEventLoopGroup

  init(network: NetworkID, group: MultiThreadedEventLoopGroup) {
    self.network = network
    self.group = group
  }

  func connect(to address: String) async throws {
    guard let target = PeerAddress(address) else { throw TimeoutError(description: "\(address) is no address") }
    let transport = Transport(
      identity: .generate(), network: network, eventLoopGroup: group,
      logger: Logger(label: "slow") { _ in SwiftLogNoOpLogHandler() }, delegate: self)
    self.transport.withLock { $0 = transport }
    let connection = try await transport.dial(host: target.host, port: Int(target.port))
    state.withLock { $0.connection = connection }
    for message in LivePeer.greeting { connection.send(HandMadePeer.encoded(message), priority: .urgent) }
  }

  func shutdown() async { await transport.withLock { $0 }?.shutdown() }

  var counts: Counts { state.withLock { $0.counts } }

  var isConnected: Bool { state.withLock { $0.connection != nil && !$0.hasEnded } }

  /// Returns no more credit, so that the window fills up.
  func stopReading() { state.withLock { $0.isReading = false } }

  func readAgain() {
    let (connection, withheld) = state.withLock { state in
      defer { state.withheld = [] }
      state.isReading = true
      return (state.connection, state.withheld)
    }
    for count in withheld { connection?.consumed(count) }
  }

  func received(_ message: ByteBuffer, from connection: Connection) {
    let kind = (try? WirePeerMessage.decode(Array(buffer: message)))?.message
    let mayConsume = state.withLock { state in
      state.counts.messages += 1
      switch kind {
      case .push(let push): state.counts.entries += push.entries.count
      case .compare: state.counts.comparisons += state.isReading ? 1 : 0
      default: break
      }
      if !state.isReading { state.withheld.append(message.readableBytes) }
      return state.isReading
    }
    if case .ping(let ping) = kind {
      connection.send(HandMadePeer.encoded(HandMadePeer.pong(ping.id)), priority: .urgent)
    }
    if mayConsume { connection.consumed(message.readableBytes) }
  }

  func connected(_ connection: Connection) {}

  func writable(_ connection: Connection) {}

  func disconnected(_ connection: Connection, reason: DisconnectReason) { state.withLock { $0.hasEnded = true } }

  func handshakeFailed(_ failure: HandshakeFailure) {}
}
