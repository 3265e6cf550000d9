import Dispatch
import Foundation
import Gossip
import Logging
import Market
import NIOCore
import NIOPosix
import NodeCore
import NodeCrypto
import PlayedMembers
import Profiles
import Synchronization
import Transport
import Wire

/// A peer in this process that has feeds and gives them to whoever asks: the node's gossip core on real connections, its
/// entries in memory, so that giving takes next to nothing of the cores on which taking is measured.
final class FeedSource: TransportDelegate, @unchecked Sendable {
  /// When each pong arrived.
  let pongs = Mutex<[ContinuousClock.Instant]>([])

  private let queue = DispatchQueue(label: "benchmarks.source")
  private let identity = Identity.generate()
  private let network: NetworkID
  private let codec: OperationCodec
  /// The only address that the gossip core knows of the node, and so the only one that it can pass on.
  private let knownAddress: PeerAddress
  private let takesEntries: Bool

  /// Everything below is used on the queue only.
  private var gossip: GossipCore
  private var entries: [NodeID: [SignedEntry]]
  /// Where the node really listens; nil while it is not to be dialled.
  private var target: PeerAddress?
  private var effects: [GossipEffect] = []
  private var connections: [ConnectionID: Connection] = [:]
  /// Answers that are under way, by connection.
  private var answers: [ConnectionID: [Answer]] = [:]
  private var transport: Transport?
  private var timer: (any DispatchSourceTimer)?

  private struct Answer {
    let request: UInt64
    var ranges: ArraySlice<FeedRange>
  }

  /// What one message carries at most besides its envelope, as a node fills it.
  private static let messageBytes = 60_000
  /// The first byte of a pong: field 9 of a message, with a length.
  private static let pongTag: UInt8 = 9 << 3 | 2

  /// A peer that dials `address` and has `feeds`.
  convenience init(_ feeds: SignedFeeds, genesis: Genesis, dialling address: String, seed: UInt64) throws {
    guard let bootstrap = PeerAddress(address) else {
      throw NodeBenchmarkError.wrong(what: "\(address) is no address of a node")
    }
    try self.init(feeds.feeds, genesis: genesis, knownAddress: bootstrap, takesEntries: false, seed: seed)
    target = bootstrap
  }

  /// A peer that has `feeds`, and dials nobody before ``connect(to:)``.
  ///
  /// - Parameters:
  ///   - knownAddress: what it tells others about the node's address.
  ///   - takesEntries: whether it keeps the entries that the node has, without verifying them. A peer that stays for
  ///     long has to, or it would give the node up for leaving its fetches unanswered.
  init(_ feeds: [[SignedEntry]], genesis: Genesis, knownAddress: PeerAddress, takesEntries: Bool, seed: UInt64) throws {
    self.knownAddress = knownAddress
    self.takesEntries = takesEntries
    network = genesis.networkID
    codec = OperationCodec(genesis: genesis)
    entries = Dictionary(uniqueKeysWithValues: feeds.map { ($0[0].author, $0) })
    var parameters = GossipParameters.standard
    parameters.newKeyAllowanceBytes = 1 << 40
    gossip = GossipCore(
      own: identity.nodeID, network: genesis.networkID, minimumProtocol: genesis.format.minimumProtocol,
      limits: genesis.limits,
      agent: "benchmark", listenPort: 0,
      advertisedHost: nil, bootstrap: [knownAddress], seed: seed, now: .present, parameters: parameters)
    gossip.features = .bulletins
    for entry in feeds.joined() where gossip.restore(entry, role: role(of: entry)) != .next {
      throw NodeBenchmarkError.wrong(what: "entry \(entry.sequence) of a feed of our own does not follow")
    }
    transport = Transport(
      identity: identity, network: genesis.networkID, eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
      logger: Logger(label: "benchmark") { _ in SwiftLogNoOpLogHandler() }, delegate: self)
  }

  /// Dials, and answers from now on.
  func start() {
    queue.async {
      let timer = DispatchSource.makeTimerSource(queue: self.queue)
      timer.schedule(deadline: .now(), repeating: .milliseconds(50))
      timer.setEventHandler { [weak self] in self?.handle { $0.timer(now: .present, into: &$1) } }
      timer.resume()
      self.timer = timer
    }
  }

  /// Closes the connection.
  func stop() async {
    let transport = queue.sync {
      timer?.cancel()
      timer = nil
      defer { self.transport = nil }
      return self.transport
    }
    await transport?.shutdown()
  }

  /// The feeds that it holds.
  var feeds: [[SignedEntry]] { queue.sync { Array(entries.values) } }

  /// Dials the node at a new address, or with nil stops dialling it.
  func connect(to address: PeerAddress?) {
    queue.async {
      self.target = address
      self.handle { $0.join(through: self.knownAddress, now: .present, into: &$1) }
    }
  }

  /// Appends entries to their feeds, and pushes them.
  func publish(_ new: [SignedEntry]) {
    queue.async {
      for entry in new where self.gossip.restore(entry, role: self.role(of: entry)) == .next {
        self.entries[entry.author, default: []].append(entry)
      }
    }
    push(new)
  }

  /// Announces a bulletin, and gives it to the peers that ask.
  func publish(_ bulletin: Bulletin) {
    queue.async { self.handle { $0.publish(bulletin, now: .present, into: &$1) } }
  }

  /// Sends entries in one message, without keeping them.
  func push(_ entries: [SignedEntry]) {
    var push = WirePush()
    push.entries = entries.map(\.wire)
    let message = OutgoingMessage.encode(.push(push))
    queue.async {
      for connection in self.connections.values { connection.send(message, priority: .answer) }
    }
  }

  /// Sends a ping besides those of the gossip core.
  func ping() {
    queue.async {
      for connection in self.connections.keys { self.perform(.sendSummary(connection: connection, kind: .ping, id: 0)) }
    }
  }

  private func role(of entry: SignedEntry) -> EntryRole {
    OperationCodec.role(of: (try? codec.operations(of: entry)) ?? [], in: entry)
  }

  private func handle(_ event: (inout GossipCore, inout [GossipEffect]) -> Void) {
    event(&gossip, &effects)
    gossip.proceed(now: .present, into: &effects)
    while !effects.isEmpty {
      let batch = effects
      effects = []
      for effect in batch { perform(effect) }
    }
  }

  private func perform(_ effect: GossipEffect) {
    switch effect {
    case .send(let connection, let message, _): connections[connection]?.send(message, priority: .answer)
    case .sendSummary(let connection, let kind, let id):
      let summary = Summary(
        bookDigest: Blake2b.hash([]), bookTime: .zero, feeds: UInt64(gossip.feeds.count),
        entries: UInt64(gossip.feeds.entryCount), orders: 0)
      // With the priority of all else: the node would ban a peer whose ping overtakes its hello.
      connections[connection]?.send(OutgoingMessage.summary(kind, id: id, summary: summary), priority: .answer)
    case .serve(let connection, let request, let ranges):
      answers[connection, default: []].append(Answer(request: request, ranges: ranges[...]))
      answer(connection)
    case .dial(let address): dial(address)
    case .disconnect(let connection, let cause): connections[connection]?.close(cause.description)
    case .verify(let entry):
      guard takesEntries else { break }
      gossip.verified(entry, role: role(of: entry), refusal: nil, now: .present, into: &effects)
    case .deliver(let entry): entries[entry.author, default: []].append(entry)
    case .jump(let entry): entries[entry.author] = [entry]
    case .verifyProof, .collect, .freeze, .greeted, .heard: break
    case .verifyBulletin(let bytes, let connection):
      // Otherwise it would ask for the same profiles at every comparison.
      let result = Bulletin.verifying(bytes, network: network)
      gossip.bulletinVerified(result, connection: connection, now: .present, into: &effects)
    case .keepBulletin, .dropBulletin: break
    case .lookUp, .load, .discard, .noteNewKey, .heardReceipts: break
    }
  }

  /// Sends of the answers as much as the connection takes.
  private func answer(_ id: ConnectionID) {
    while let connection = connections[id], var answer = answers[id]?.first {
      let (message, isLast) = takeMessage(of: &answer)
      guard connection.send(message, priority: .bulk) != .full else { return }
      if isLast { answers[id]?.removeFirst() } else { answers[id]?[0] = answer }
    }
  }

  private func takeMessage(of answer: inout Answer) -> (message: [UInt8], isLast: Bool) {
    var message: [(bytes: [UInt8], signature: [UInt8])] = []
    var room = Self.messageBytes
    while let range = answer.ranges.first {
      let feed = entries[range.author] ?? []
      let first = feed.first?.sequence ?? 1
      var next = max(range.from, first)
      while next <= range.through, next - first < feed.count {
        let entry = feed[Int(next - first)]
        let size = entry.bytes.count + 80
        guard size <= room || message.isEmpty else {
          answer.ranges[answer.ranges.startIndex] = FeedRange(author: range.author, from: next, through: range.through)
          return (OutgoingMessage.fetchAnswer(id: answer.request, entries: message, done: false), false)
        }
        message.append((entry.bytes, entry.signature.bytes))
        room -= size
        next += 1
      }
      answer.ranges.removeFirst()
    }
    return (OutgoingMessage.fetchAnswer(id: answer.request, entries: message, done: true), true)
  }

  private func dial(_ address: PeerAddress) {
    guard let transport else { return }
    guard address == knownAddress, let target else {
      return gossip.dialFailed(address, isOwn: false, now: .present, into: &effects)
    }
    Task {
      do throws(TransportError) {
        let node = try await transport.dial(host: target.host, port: Int(target.port)).remoteNode
        queue.async { self.handle { core, _ in core.dialed(address, node: node, now: .present) } }
      } catch {
        queue.async { self.handle { $0.dialFailed(address, isOwn: false, now: .present, into: &$1) } }
      }
    }
  }

  // MARK: The transport

  func connected(_ connection: Connection) {
    queue.async {
      let id = connection.id
      self.connections[id] = connection
      let direction: Direction = connection.direction == .inbound ? .inbound : .outbound
      self.handle {
        $0.connected(
          id, node: connection.remoteNode, address: self.knownAddress, direction: direction, now: .present, into: &$1)
      }
    }
  }

  func received(_ message: ByteBuffer, from connection: Connection) {
    if message.readableBytesView.first == Self.pongTag { pongs.withLock { $0.append(.now) } }
    queue.async {
      self.handle {
        $0.received(PeerMessage(Array(buffer: message)), on: connection.id, now: .present, into: &$1)
      }
      connection.consumed(message.readableBytes)
    }
  }

  func writable(_ connection: Connection) { queue.async { self.answer(connection.id) } }

  func disconnected(_ connection: Connection, reason: DisconnectReason) {
    queue.async {
      self.connections[connection.id] = nil
      self.answers[connection.id] = nil
      self.handle { $0.disconnected(connection.id, now: .present, into: &$1) }
    }
  }

  func handshakeFailed(_ failure: HandshakeFailure) {}
}
