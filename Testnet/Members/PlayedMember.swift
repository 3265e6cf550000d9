import Gossip
import Logging
import Market
import NIOCore
import NIOPosix
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Synchronization
import Transport
import Wire

/// A provider without a worker whose only link is a real server. It keeps none of what it receives, so that one process
/// can play a thousand, and it answers no proposal.
package final class PlayedMember: TransportDelegate {
  /// What it has seen of the server.
  package struct Link: Sendable {
    package var isGranted: Bool = false
    package var isLost: Bool = false
    package var pushedEntries: Int = 0
    /// The last comparison that the server has begun.
    package var opening: WireCompare?
  }

  private struct State {
    var link = Link()
    var head: Head
    var bulletins: [Bulletin.Slot: Bulletin] = [:]
    var transport: Transport?
    var connection: Connection?
  }

  private static let offerMilliseconds: TimeSpan = 2 * 86_400_000
  private static let bulletinsPerRequest: Int = 24

  private let identity: Identity = .generate()
  private let genesis: Genesis
  private let state: Mutex<State>

  package init(genesis: Genesis) {
    self.genesis = genesis
    state = Mutex(State(head: .origin(of: genesis.networkID)))
  }

  package var link: Link { state.withLock { $0.link } }

  /// Returns when the server has granted a link or closed the connection.
  package func join(_ server: PeerAddress) async throws {
    let transport = Transport(
      identity: identity, network: genesis.networkID, eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
      logger: Logger(label: "member") { _ in SwiftLogNoOpLogHandler() }, delegate: self)
    state.withLock { $0.transport = transport }
    try await transport.dial(host: server.host, port: Int(server.port))
    while !link.isGranted, !link.isLost { try await Task.sleep(for: .milliseconds(2)) }
  }

  /// Leaves without a goodbye.
  package func switchOff() async { await state.withLock { $0.transport.take() }?.shutdown() }

  // MARK: Publishing

  /// Offers one GPU for two days, with a profile that looks like a worker's.
  package func sell(_ gpuClass: GPUClassIndex, at price: Price, reach: Reach) {
    let now = Timestamp.present
    let window = SlotRange(
      start: genesis.slot(containing: now), end: genesis.slot(containing: now + Self.offerMilliseconds))
    let offer = Offer(gpuClass: gpuClass, gpus: 1, window: window, price: price, expiry: genesis.start(of: window.end))
    write(OperationCodec(genesis: genesis).encode(.place(.offer(offer))))
    var machine = MachineProfile(gpuClass: genesis.gpuClass(at: gpuClass).id)
    machine.diskMiBPerGPU = 1 << 20
    machine.measured = [.disk]
    var profile = Profile()
    profile.time = now
    profile.machines = [machine]
    profile.reach = reach
    publish(profile.signed(by: identity, network: genesis.networkID).bulletin)
  }

  package func write(_ payload: [UInt8] = []) {
    let head = state.withLock { $0.head }
    let entry = SignedEntry(
      after: head, time: .present, payload: payload, identity: identity, network: genesis.networkID)
    state.withLock { $0.head = entry.head }
    send(.push(.with { $0.entries = [entry.wire] }))
  }

  package func sendHeartbeat() {
    let heartbeat = Heartbeat(time: .present, sequence: state.withLock { $0.head.sequence })
    publish(heartbeat.signed(by: identity, network: genesis.networkID).bulletin)
  }

  package func send(_ message: WirePeerMessage.OneOf_Message) {
    state.withLock { $0.connection }?.send(OutgoingMessage.encode(message), priority: .urgent)
  }

  private func publish(_ bulletin: Bulletin) {
    state.withLock { $0.bulletins[bulletin.slot] = bulletin }
    send(.bulletins(.with { $0.announcement.values = [bulletin.name] }))
  }

  // MARK: The transport

  package func connected(_ connection: Connection) {
    state.withLock { $0.connection = connection }
    var hello = WireHello()
    hello.protocol = GossipCore.protocolVersion
    hello.delivery = .byHand
    hello.ledgerVersion = GossipCore.ledgerVersion
    hello.features = NodeConfiguration.allFeatures.rawValue
    send(.hello(hello))
    var request = WireNeighbour()
    request.kind = .random
    request.urgent = true
    send(.neighbour(request))
  }

  package func received(_ message: ByteBuffer, from connection: Connection) {
    defer { connection.consumed(message.readableBytes) }
    switch try? WirePeerMessage.decode(Array(buffer: message)).message {
    case .neighbourAnswer(let answer): state.withLock { $0.link.isGranted = answer.accepted }
    case .push(let push): state.withLock { $0.link.pushedEntries += push.entries.count }
    case .bulletins(let bulletins): answer(bulletins)
    case .ping(let ping):
      var pong = WirePong()
      pong.id = ping.id
      pong.summary = ping.summary
      send(.pong(pong))
    case .compare(let opening) where !opening.reply:
      state.withLock { $0.link.opening = opening }
      var agreement = WireCompare()
      agreement.salt = opening.salt
      agreement.reply = true
      send(.compare(agreement))
    default: break
    }
  }

  private func answer(_ message: WireBulletins) {
    switch message.message {
    case .request(let names):
      let held = state.withLock { $0.bulletins.values.filter { names.values.contains($0.name) } }
      send(.bulletins(.with { $0.answer.bulletins = held.map { .init($0.bytes) } }))
    case .announcement(let names):
      for start in stride(from: 0, to: names.values.count, by: Self.bulletinsPerRequest) {
        send(.bulletins(.with { $0.request.values = Array(names.values[start...].prefix(Self.bulletinsPerRequest)) }))
      }
    case .digest: send(.bulletins(message))
    case .heartbeatRequest: send(.bulletins(.with { $0.heartbeats = WireWords() }))
    default: break
    }
  }

  package func disconnected(_ connection: Connection, reason: DisconnectReason) {
    state.withLock { $0.link.isLost = true }
  }

  package func writable(_ connection: Connection) {}
  package func handshakeFailed(_ failure: HandshakeFailure) {}
}
