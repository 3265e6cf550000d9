import Gossip
import Logging
import NIOCore
import NodeCrypto
import Synchronization
import Transport
import Wire

/// A peer that claims to hold the feeds and profiles of some keys, and serves what the node asks for.
///
/// Pushing them would not work, because a node verifies only 200 pushed entries of a peer in a second.
final class AttackKeyPeer: TransportDelegate {
  /// The most keys. A node answers 16 messages of one comparison, and closes a connection that has 4 MiB queued.
  static let maximumKeys = 4000

  private static let claimsPerMessage = 512
  private static let bytesPerAnswer = 32_000
  /// Proofs are held back while this much waits to be sent, which leaves room for the answers.
  private static let queueLimit = 256 << 10
  /// How long the peer stays after the node's last request.
  private static let idleTimeout = TimeAmount.seconds(2)

  private struct State {
    var connection: Connection?
    var hasEnded = false
    var hasPong = false
    var lastRequest = NIODeadline.now()
    var fetched: Set<NodeID> = []
  }

  private let state = Mutex(State())
  private let keys: [AttackKey]
  /// The keys by the first three bytes of their ids, which is the least that a request names.
  private let keysByPrefix: [UInt64: [AttackKey]]
  private let profiles: [Bulletin.Name: Bulletin]

  init(keys: [AttackKey]) {
    precondition(keys.count <= Self.maximumKeys)
    self.keys = keys
    keysByPrefix = Dictionary(grouping: keys) { $0.author.word0 >> 40 }
    profiles = Dictionary(uniqueKeysWithValues: keys.compactMap(\.profile).map { ($0.name, $0) })
  }

  /// The keys whose entries the node has asked for.
  var fetched: Set<NodeID> { state.withLock { $0.fetched } }

  /// Connects, offers everything, and leaves when the node has stopped asking.
  func visit(for attacker: Attacker) async throws {
    guard let target = PeerAddress(attacker.address) else {
      throw TimeoutError(description: "\(attacker.address) is no address")
    }
    let transport = Transport(
      identity: .generate(), network: attacker.network, eventLoopGroup: attacker.group,
      logger: Logger(label: "peer") { _ in SwiftLogNoOpLogHandler() }, delegate: self)
    do {
      let connection = try await transport.dial(host: target.host, port: Int(target.port))
      try await offer(on: connection) { attacker.isStopped || state.withLock { $0.hasEnded } }
    } catch {
      await transport.shutdown()
      throw error
    }
    await transport.shutdown()
  }

  private func offer(on connection: Connection, isOver: () -> Bool) async throws {
    try await eventually("the peer has greeted the node") { isOver() || state.withLock { $0.connection != nil } }
    for start in stride(from: 0, to: keys.count, by: Self.claimsPerMessage) {
      send(Self.claim(keys[start...].prefix(Self.claimsPerMessage)), on: connection)
    }
    send(.bulletins(.with { $0.announcement.values = profiles.keys.sorted() }), on: connection)
    for proof in keys.compactMap(\.proof) {
      try await eventually("the node reads") { isOver() || connection.queuedByteCount < Self.queueLimit }
      var part = WireFraudProofPart()
      part.count = 1
      part.chunk = .init(proof.encoded())
      send(.fraudProofPart(part), on: connection)
    }
    // A busy node asks late, so its silence counts only once it has read everything.
    send(HandMadePeer.ping(1), on: connection)
    try await eventually("the node has read everything") { isOver() || state.withLock { $0.hasPong } }
    state.withLock { $0.lastRequest = .now() }
    try await eventually("the node stops asking") {
      let isIdle = state.withLock { $0.lastRequest } + Self.idleTimeout < .now()
      return isOver() || (isIdle && connection.queuedByteCount == 0)
    }
  }

  private func send(_ message: HandMadePeer.Message, on connection: Connection) {
    connection.send(HandMadePeer.encoded(message), priority: .urgent)
  }

  /// A message of a comparison that names these feeds, each with one entry. See "Compare" in spec/MESSAGES.md.
  private static func claim(_ keys: ArraySlice<AttackKey>) -> HandMadePeer.Message {
    let headsOfAllAuthors: UInt8 = 0xC0
    let unlisted: UInt8 = 1
    var parts = [headsOfAllAuthors]
    parts.append(varint: UInt64(2 * keys.count))
    for key in keys {
      parts.append(unlisted)
      parts += key.author.bytes
      parts.append(varint: 1)
    }
    var compare = WireCompare()
    // With one salt, all messages belong to one comparison. A node answers only one in five seconds.
    compare.salt = 1
    compare.parts = .init(parts)
    return .compare(compare)
  }

  // MARK: Answering

  /// The keys that a request names, in full or by their first bits. See "Fetch" in spec/MESSAGES.md.
  private func keys(in fetch: WireFetch) -> [AttackKey] {
    func matches(_ prefix: UInt64, bits: UInt32) -> [AttackKey] {
      let shift = 64 - UInt64(bits)
      let candidates = keysByPrefix[(prefix << shift) >> 40] ?? []
      return candidates.filter { $0.author.word0 >> shift == prefix }
    }
    var found = fetch.ranges.compactMap { NodeID(bytes: $0.author) }.flatMap { matches($0.word0, bits: 64) }
    let ranges = Array(fetch.shortRanges)
    var position = 0
    var prefix: UInt64 = 0
    while let step = ranges.varint(at: &position) {
      prefix += step
      found += matches(prefix, bits: fetch.prefixBits)
      // The first sequence and the length do not matter for a feed of one entry.
      for _ in 0..<2 { _ = ranges.varint(at: &position) }
    }
    return found
  }

  private func answer(_ fetch: WireFetch, on connection: Connection) {
    let requested = keys(in: fetch)
    state.withLock { state in
      state.fetched.formUnion(requested.map(\.author))
      state.lastRequest = .now()
    }
    var answer = WireFetchAnswer()
    answer.id = fetch.id
    var byteCount = 0
    for entry in requested.flatMap(\.entries) {
      answer.entries.append(entry.wire)
      byteCount += entry.bytes.count + entry.signature.bytes.count
      guard byteCount >= Self.bytesPerAnswer else { continue }
      send(.fetchAnswer(answer), on: connection)
      answer.entries = []
      byteCount = 0
    }
    answer.done = true
    send(.fetchAnswer(answer), on: connection)
  }

  private func answer(_ bulletins: WireBulletins, on connection: Connection) {
    guard case .request(let names) = bulletins.message else { return }
    state.withLock { $0.lastRequest = .now() }
    let requested = names.values.compactMap { profiles[$0] }
    send(.bulletins(.with { $0.answer.bulletins = requested.map { .init($0.bytes) } }), on: connection)
  }

  func connected(_ connection: Connection) {
    for message in LivePeer.greeting { send(message, on: connection) }
    state.withLock { $0.connection = connection }
  }

  func received(_ message: ByteBuffer, from connection: Connection) {
    defer { connection.consumed(message.readableBytes) }
    switch (try? WirePeerMessage.decode(Array(buffer: message)))?.message {
    case .ping(let ping): send(HandMadePeer.pong(ping.id), on: connection)
    case .pong: state.withLock { $0.hasPong = true }
    case .fetch(let fetch): answer(fetch, on: connection)
    case .bulletins(let bulletins): answer(bulletins, on: connection)
    default: break
    }
  }

  func writable(_ connection: Connection) {}

  func disconnected(_ connection: Connection, reason: DisconnectReason) { state.withLock { $0.hasEnded = true } }

  func handshakeFailed(_ failure: HandshakeFailure) { state.withLock { $0.hasEnded = true } }
}
