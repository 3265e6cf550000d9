import Gossip
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Wire

/// An input is what a connected peer sends, each message behind its length in two bytes. A whole node receives it and
/// accepts every signature, since the owner of a key can sign anything. Unless the input begins with a hello, the peer
/// has already sent one and has a link. The input is played in a market of the first format, and in one of the third.
///
/// A message that is read and written again is the same message. The node sends only valid messages, and none to a peer
/// that it has disconnected. In the end it holds the same as a node that restores the same entries.
enum MessageCheck {
  static func run(_ input: [UInt8]) throws(BrokenProperty) -> FuzzTarget.Verdict {
    let parts = parts(of: input[...])
    var verdict = FuzzTarget.Verdict.refused
    for node in isHello(parts.first) ? connected : prepared where try play(parts, to: node) == .accepted {
      verdict = .accepted
    }
    return verdict
  }

  private static func play(_ parts: [ArraySlice<UInt8>], to fresh: FuzzedNode) throws(BrokenProperty)
    -> FuzzTarget.Verdict
  {
    var node = fresh
    var verdict = FuzzTarget.Verdict.refused
    for part in parts {
      let message = Array(part)
      try checkRoundTrip(message)
      try node.receive(message)
      guard node.isPeerConnected else {
        verdict = node.isPeerRefused ? .refused : .accepted
        break
      }
      verdict = .accepted
    }
    for _ in 0..<3 { try node.passTime() }
    try node.checkRestored()
    return verdict
  }

  private static func checkRoundTrip(_ bytes: [UInt8]) throws(BrokenProperty) {
    guard let message = try? WirePeerMessage.decode(bytes) else { return }
    let written = message.encoded()
    let again = try? WirePeerMessage.decode(written)
    try require(again == message, "a message changes when it is written again")
    try require(written.count <= bytes.count, "a message is longer when it is written again")
  }

  private static func isHello(_ bytes: ArraySlice<UInt8>?) -> Bool {
    guard let bytes, case .hello? = (try? WirePeerMessage.decode(Array(bytes)))?.message else { return false }
    return true
  }

  /// In each market, a node with one peer that has not sent anything.
  private static let connected: [FuzzedNode] = [FuzzMarket.genesis, FuzzMarket.extensible].map { genesis in
    var node = FuzzedNode(genesis: genesis)
    do { try node.connect() } catch { preconditionFailure("\(error)") }
    return node
  }

  /// The same with a peer that has said hello and is a neighbour, and an order.
  private static let prepared: [FuzzedNode] = connected.map { connected in
    var node = connected
    do { try node.greet() } catch { preconditionFailure("\(error)") }
    return node
  }
}

/// A node's core with a minimal environment that carries out every effect at once.
private struct FuzzedNode {
  private static let peer: ConnectionID = 1
  /// More effects than any event may cause.
  private static let maximumEffects = 100_000

  private let configuration: NodeConfiguration
  private let codec: OperationCodec
  private var core: NodeCore
  private var now = FuzzMarket.start + 2000
  private var entries: [SignedEntry] = []
  private var proofs: [FraudProof] = []
  private(set) var isPeerConnected = true
  /// Whether the peer was disconnected for what it sent.
  private(set) var isPeerRefused = false

  init(genesis: Genesis) {
    configuration = NodeConfiguration(
      genesis: genesis, identity: FuzzMarket.bystander, agent: "fuzz", listenPort: 0, advertisedHost: nil,
      bootstrap: [], seed: 1)
    codec = OperationCodec(genesis: genesis)
    core = NodeCore(configuration, now: FuzzMarket.start)
  }

  mutating func connect() throws(BrokenProperty) {
    var effects: [NodeEffect] = []
    core.finishRestore(now: now, into: &effects)
    try perform(effects)
    try handle(
      .connected(
        Self.peer, node: FuzzMarket.provider.nodeID, address: PeerAddress(host: "192.0.2.1", port: 47_100),
        direction: .inbound))
  }

  mutating func greet() throws(BrokenProperty) {
    var hello = WirePeerMessage()
    hello.hello.protocol = GossipCore.protocolVersion
    hello.hello.agent = "fuzz"
    hello.hello.features = NodeConfiguration.allFeatures.rawValue
    try receive(hello.encoded())
    var link = WirePeerMessage()
    link.neighbour.kind = .random
    try receive(link.encoded())
    try require(isPeerConnected && core.state == .running, "the node does not take an honest peer")
    try handle(.command(1, .place(Self.offer)))
  }

  mutating func receive(_ message: [UInt8]) throws(BrokenProperty) {
    try handle(.received(Self.peer, PeerMessage(message)))
  }

  /// Lets the next timer fire.
  mutating func passTime() throws(BrokenProperty) {
    now = max(now + 1, core.nextWake)
    try handle(.timer)
  }

  /// Compares the book with that of a node that restores the same entries.
  func checkRestored() throws(BrokenProperty) {
    var running = core
    var restored = NodeCore(configuration, now: now)
    restore(into: &restored)
    try require(restored.feeds.entryCount == running.feeds.entryCount, "a restored node holds other entries")
    try require(restored.bookDigest() == running.bookDigest(), "a restored node has another book")
    try require(restored.tradeTable.settledCount == running.tradeTable.settledCount, "a restored node has other trades")
  }

  private func restore(into core: inout NodeCore) {
    for proof in proofs { core.restore(proof) }
    for entry in entries.sorted(by: { ($0.author, $0.sequence) < ($1.author, $1.sequence) }) {
      _ = core.restore(entry)
    }
  }

  private mutating func handle(_ event: NodeEvent) throws(BrokenProperty) {
    var effects: [NodeEffect] = []
    core.handle(event, now: now, into: &effects)
    try perform(effects)
  }

  private mutating func perform(_ effects: [NodeEffect]) throws(BrokenProperty) {
    var pending = effects
    var count = 0
    while !pending.isEmpty {
      let batch = pending
      pending = []
      for effect in batch { try perform(effect, into: &pending) }
      count += batch.count
      try require(count < Self.maximumEffects, "an event has effects without end")
    }
  }

  private mutating func perform(_ effect: NodeEffect, into effects: inout [NodeEffect]) throws(BrokenProperty) {
    switch effect {
    case .send(_, let message, _):
      try require(isPeerConnected, "something is sent to a peer that was disconnected")
      try require((try? WirePeerMessage.decode(message))?.message != nil, "the node sends an invalid message")
    case .verify(let entry):
      let result: Result<[Operation], EntryFault>
      do { result = .success(try codec.operations(of: entry)) } catch {
        result = .failure(EntryFault(error.description))
      }
      core.handle(.verified(entry, result), now: now, into: &effects)
    case .verifyProof(let proof, let peer):
      core.handle(.proofVerified(proof, from: peer, verdict: codec.verdict(on: proof)), now: now, into: &effects)
    case .collect(let found):
      let stored = found.stored.flatMap { range in
        entries.filter {
          $0.author == range.author && range.from <= $0.sequence && $0.sequence <= range.through
        }.sorted { $0.sequence < $1.sequence }
      }
      guard let proof = found.proof(with: stored), codec.shows(proof) else { return }
      core.handle(.proofFound(proof), now: now, into: &effects)
    case .persist(let entry, _):
      entries.append(entry)
      if entry.author == core.own { core.handle(.durable(sequence: entry.sequence), now: now, into: &effects) }
    case .persistProof(let proof): proofs.append(proof)
    case .prune(let author, let first): entries.removeAll { $0.author == author && $0.sequence < first }
    case .queryHistory(.load(let author)):
      var loaded = LoadedFeed(author: author)
      loaded.entries = entries.filter { $0.author == author }.sorted { $0.sequence < $1.sequence }
      core.handle(.loaded(loaded), now: now, into: &effects)
    case .verifyReceipts(let receipts, let connection):
      let trades = receipts.compactMap { Trade(verifying: $0, network: core.genesis.networkID) }
      core.handle(.receiptsVerified(trades, connection: connection), now: now, into: &effects)
    case .queryHistory, .changeHistory, .commit: break
    case .dial(let address): core.handle(.dialFailed(address, isOwn: false), now: now, into: &effects)
    case .disconnect(_, let cause):
      isPeerConnected = false
      if case .misbehaved = cause { isPeerRefused = true }
    case .verifyBulletin(let bytes, let connection):
      let result = Bulletin.verifying(bytes, network: core.genesis.networkID)
      core.handle(.bulletinVerified(result, connection: connection), now: now, into: &effects)
    case .serve, .places, .lieApart, .greeted, .heard, .reply, .rotated, .keepBulletin, .dropBulletin, .profileRefused,
      .callRoll, .restChanged:
      break
    }
  }

  private static let offer: OrderBody = {
    let genesis = FuzzMarket.genesis
    let window = SlotRange(
      start: genesis.slot(containing: FuzzMarket.start + 60_000),
      end: genesis.slot(containing: FuzzMarket.start + 3_660_000))
    return .offer(
      Offer(
        gpuClass: GPUClassIndex(1), gpus: 8, window: window, price: Price(micros: 2_200_000), minimumGPUs: 1,
        minimumSlots: 1, attributes: Attributes(), expiry: genesis.start(of: window.end)))
  }()
}
