import Gossip
import Logging
import Market
import NIOCore
import NIOPosix
import NodeCore
import NodeCrypto
import Settlement
import Synchronization
import Transport
import Wire

/// A provider that can write any feed, and send each node different entries, over real connections.
package final class HostileMaker: TransportDelegate {
  package let identity: Identity

  private struct State {
    var connections: [NodeID: Connection] = [:]
    var heard: [EntryID: SignedEntry] = [:]
    var proposals: [Signed<Terms>] = []
  }

  private let state = Mutex(State())
  private let genesis: Genesis
  private let transport = Mutex<Transport?>(nil)

  package init(genesis: Genesis, identity: Identity = .generate()) {
    self.genesis = genesis
    self.identity = identity
  }

  /// Connects to a node, and greets it like an honest newcomer.
  package func connect(to target: PeerAddress) async throws {
    let transport = transport.withLock { held in
      let open =
        held
        ?? Transport(
          identity: identity, network: genesis.networkID, eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
          logger: Logger(label: "maker") { _ in SwiftLogNoOpLogHandler() }, delegate: self)
      held = open
      return open
    }
    try await transport.dial(host: target.host, port: Int(target.port))
  }

  package func shutdown() async { await transport.withLock { $0 }?.shutdown() }

  // MARK: Writing

  /// An offer for one hour, which begins in about ten seconds.
  package func offer(gpus: Int32, of gpuClass: GPUClassIndex, at price: Price) -> Operation {
    let start = genesis.slot(startingFrom: .present + 10_000)
    let window = SlotRange(start: start, end: Slot(start.index + 3_600_000 / genesis.slotMilliseconds))
    let expiry = genesis.start(of: window.end)
    return .place(.offer(Offer(gpuClass: gpuClass, gpus: gpus, window: window, price: price, expiry: expiry)))
  }

  /// Signs the entry that follows `head`.
  package func write(_ operations: [Operation], after head: Head?, at time: Timestamp = .present) -> SignedEntry {
    let codec = OperationCodec(genesis: genesis)
    return SignedEntry(
      after: head ?? .origin(of: genesis.networkID), time: time, payload: operations.flatMap { codec.encode($0) },
      identity: identity, network: genesis.networkID)
  }

  /// Accepts a trade in the entry that follows `head`, dated within the deadline however busy this machine is.
  package func accept(_ signed: Signed<Terms>, after head: Head) -> SignedEntry {
    let time = min(.present, signed.statement.deadline)
    let acceptance = Acceptance(
      trade: Blake2b.hash(signed.bytes), time: time, sequence: head.sequence + 1, previous: head.entry)
    let decision = acceptance.signed(by: identity, network: genesis.networkID)
    return write([.accept(signed, decision)], after: head, at: time)
  }

  /// A checkpoint in the entry that follows `head`, with the order in `first` as if nothing of it had been sold.
  package func restate(_ first: SignedEntry, after head: Head, sold: Int) throws -> SignedEntry {
    var counts = FeedCounts()
    counts.since = first.time
    (counts.accepts, counts.settled) = (sold, sold)
    var items = CheckpointItems()
    for case .place(let body) in try OperationCodec(genesis: genesis).operations(of: first) {
      let position = FeedPosition(sequence: first.sequence, index: UInt32(items.orders.count))
      items.orders.append(
        CheckpointItems.LiveOrder(position: position, time: first.time, priority: position, body: body))
    }
    let totals = CheckpointTotals(rateLeft: 1000, counts: counts)
    let part = CheckpointPart(first: head.sequence + 1, totals: totals, items: items, isLast: true)
    return write([.checkpoint(part)], after: head)
  }

  /// Sends an entry to the given nodes, or to all connected ones.
  package func push(_ entry: SignedEntry, to nodes: [NodeID]? = nil) {
    for node in nodes ?? state.withLock({ $0.connections.keys.sorted() }) {
      send(.push(.with { $0.entries = [entry.wire] }), to: node)
    }
  }

  private func send(_ message: WirePeerMessage.OneOf_Message, to node: NodeID) {
    _ = state.withLock { $0.connections[node] }?.send(OutgoingMessage.encode(message), priority: .urgent)
  }

  // MARK: Listening

  /// The trades that takers have proposed to it, in the order of their arrival.
  package var proposals: [Signed<Terms>] { state.withLock { $0.proposals } }

  package func received(_ message: ByteBuffer, from connection: Connection) {
    defer { connection.consumed(message.readableBytes) }
    switch (try? WirePeerMessage.decode(Array(buffer: message)))?.message {
    case .ping(let ping): send(.pong(.with { $0.id = ping.id }), to: connection.remoteNode)
    case .push(let push): hear(push.entries)
    case .fetchAnswer(let answer): hear(answer.entries)
    default: break
    }
  }

  private func hear(_ entries: [WireSignedEntry]) {
    let codec = OperationCodec(genesis: genesis)
    for wire in entries {
      guard let entry = try? SignedEntry(wire: wire, maximumBytes: genesis.limits.entryBytes),
        let operations = try? codec.operations(of: entry)
      else { continue }
      state.withLock { state in
        guard state.heard.updateValue(entry, forKey: entry.id) == nil else { return }
        for operation in operations {
          let proposed: [Signed<Terms>] =
            switch operation {
            case .propose(let signed): [signed]
            case .purchase(let legs): legs
            default: []
            }
          state.proposals += proposed.filter { $0.statement.maker == identity.nodeID }
        }
      }
    }
  }

  /// The node pings at once, and ends the connection if the answer comes before the hello.
  package func connected(_ connection: Connection) {
    state.withLock { $0.connections[connection.remoteNode] = connection }
    var hello = WireHello()
    hello.protocol = GossipCore.protocolVersion
    hello.features = PeerFeatures.bulletins.rawValue
    send(.hello(hello), to: connection.remoteNode)
    send(.neighbour(.with { $0.kind = .random }), to: connection.remoteNode)
  }

  package func writable(_ connection: Connection) {}

  package func disconnected(_ connection: Connection, reason: DisconnectReason) {
    state.withLock { $0.connections[connection.remoteNode] = nil }
  }

  package func handshakeFailed(_ failure: HandshakeFailure) {}
}
