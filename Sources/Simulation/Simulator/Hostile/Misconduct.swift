import Gossip
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Wire

/// Alters the effects of a hostile node's core according to its ``Behaviour``, and adds actions of its own.
///
/// It treats messages as bytes as far as possible, so that it keeps working when the protocol changes.
public final class Misconduct {
  public let behaviour: Behaviour
  private var chance: SplitMix64
  /// Received messages, for the replayer.
  private var memory: [[UInt8]] = []
  private var links: [ConnectionID] = []
  private static let remembered = 64
  /// The hostile buyer, for behaviours that need one.
  private(set) var buyer: CrookedBuyer?
  /// Whether to start no new purchases.
  var isEnding = false

  init(_ behaviour: Behaviour, seed: UInt64) {
    self.behaviour = behaviour
    chance = SplitMix64(seed: seed)
    if Behaviour.crookedBuyers.contains(behaviour) { buyer = CrookedBuyer(behaviour, seed: seed) }
  }

  private func percent(_ percent: UInt64) -> Bool { chance.next() % 100 < percent }

  // MARK: Bent effects

  /// Returns whether an effect is carried out, and may replace the message in it.
  func allows(_ effect: inout NodeEffect, at node: VirtualNode) -> Bool {
    switch (behaviour, effect) {
    case (.mute, .send): return false
    case (.withholder, .serve): return false
    case (.withholder, .send(_, let message, _)):
      return MessageProbe.entries(in: message) == 0 || message.contains(node.nodeID)
    case (.selective, .serve(let link, let request, let ranges)):
      effect = .serve(connection: link, request: request, ranges: ranges.filter { !isWithheld($0.author) })
    case (.selective, .send(_, let message, _)):
      let others = node.network.nodes.map(\.nodeID).filter { isWithheld($0) && $0 != node.nodeID }
      return MessageProbe.entries(in: message) == 0 || !others.contains { message.contains($0) }
    case (.trickler, .send(let link, let message, let priority)):
      let wait = TimeSpan(chance.next() % 8000)
      node.network.schedule(after: wait) { [unowned node] in
        node.network.send(message, priority: priority, over: link, from: node.index)
      }
      return false
    case (.corrupter, .send(let link, var message, let priority)):
      if percent(10) { flipBit(&message, in: message.indices) }
      effect = .send(connection: link, message: message, priority: priority)
    case (.forger, .send(let link, var message, let priority)):
      if MessageProbe.entries(in: message) > 0, percent(50) { flipBit(&message, in: message.indices.suffix(64)) }
      effect = .send(connection: link, message: message, priority: priority)
    default: break
    }
    return true
  }

  /// Whether a selective node withholds this author's entries, which it does for about half of the authors.
  private func isWithheld(_ author: NodeID) -> Bool { author.word0 & 1 == 1 }

  private func flipBit(_ message: inout [UInt8], in indices: Range<Int>) {
    guard let index = indices.randomElement(using: &chance) else { return }
    message[index] ^= 1 << UInt8(chance.next() % 8)
  }

  // MARK: On its own

  func opened(_ link: ConnectionID) { links.append(link) }

  func closed(_ link: ConnectionID) { links.removeAll { $0 == link } }

  func received(_ message: [UInt8]) {
    guard behaviour == .replayer else { return }
    if memory.count < Self.remembered {
      memory.append(message)
    } else {
      memory[Int(chance.next() % UInt64(Self.remembered))] = message
    }
  }

  /// Called a few times a second while the node runs.
  func act(at node: VirtualNode) {
    buyer?.act(at: node, over: links, isEnding: isEnding)
    guard let link = links.randomElement(using: &chance) else { return }
    switch behaviour {
    case .garbler: send(garbage(), over: link, at: node)
    case .replayer: if let message = memory.randomElement(using: &chance) { send(message, over: link, at: node) }
    case .amplifier: for _ in 0..<8 { send(fetchOfEverything(of: node), over: link, at: node) }
    case .poisoner:
      send(deadAddresses(), over: link, at: node)
      send(announcement(of: (0..<1000).map { _ in chance.next() }), over: link, at: node)
    case .flooder:
      for _ in 0..<4 { flood(node) }
      pushProfile(by: percent(50) ? node.identity : VirtualNetwork.identity(40_000), over: link, at: node)
    default: break
    }
  }

  private func send(_ message: [UInt8], over link: ConnectionID, at node: VirtualNode) {
    node.network.send(message, priority: .urgent, over: link, from: node.index)
  }

  private func garbage() -> [UInt8] {
    let count = percent(10) ? 65_000 : Int(chance.next() % 200)
    return (0..<count).map { _ in UInt8(truncatingIfNeeded: chance.next()) }
  }

  /// `Fetch { id, ranges { author, from, through } }` for the whole feed of a peer.
  private func fetchOfEverything(of node: VirtualNode) -> [UInt8] {
    let author =
      links.isEmpty ? node.nodeID : (node.network.peer(of: node.index, over: links[0])?.nodeID ?? node.nodeID)
    let range = Proto.field(1, author.bytes) + Proto.number(2, 1) + Proto.number(3, 1 << 40)
    return Proto.field(4, Proto.number(1, chance.next() >> 1) + Proto.field(2, range))
  }

  /// `ShuffleRequest { id, ttl, addresses { node, host, port } }` with the last hop's time to live.
  private func deadAddresses() -> [UInt8] {
    var list: [UInt8] = []
    for _ in 0..<20 {
      let node = (0..<32).map { _ in UInt8(truncatingIfNeeded: chance.next()) }
      let host = "203.0.\(chance.next() % 256).\(chance.next() % 256)"
      list += Proto.field(
        3, Proto.field(1, node) + Proto.field(2, Array(host.utf8)) + Proto.number(3, 1 + chance.next() % 65_000))
    }
    return Proto.field(24, Proto.number(1, chance.next()) + Proto.number(2, 1) + list)
  }

  /// `Bulletins { announcement { values } }`.
  private func announcement(of names: [Bulletin.Name]) -> [UInt8] {
    let packed = names.flatMap { name in (0..<8).map { UInt8(truncatingIfNeeded: name >> (8 * $0)) } }
    return Proto.field(34, Proto.field(1, Proto.field(1, packed)))
  }

  /// Announces a new profile, whatever the rate allows, and answers the request for it in advance.
  private func pushProfile(by author: Identity, over link: ConnectionID, at node: VirtualNode) {
    var profile = Profile.sample(version: 0)
    profile.time = node.time
    let bulletin = profile.signed(by: author, network: node.network.genesis.networkID).bulletin
    send(announcement(of: [bulletin.name]), over: link, at: node)
    send(Proto.field(34, Proto.field(3, Proto.field(1, bulletin.bytes))), over: link, at: node)
  }

  private func flood(_ node: VirtualNode) {
    let slot = node.network.genesis.slot(containing: node.network.time)
    node.command(
      .place(
        .offer(
          Offer(
            gpuClass: GPUClassIndex(0), gpus: 1, window: SlotRange(start: slot + 90, end: slot + 95),
            price: Price(micros: 9_000_000), expiry: node.network.genesis.start(of: slot + 95)))))
  }
}

/// Encodes Protocol Buffers fields by hand, because hostile nodes also send what the generated code cannot produce.
enum Proto {
  static func field(_ number: UInt64, _ bytes: [UInt8]) -> [UInt8] {
    varint(number << 3 | 2) + varint(UInt64(bytes.count)) + bytes
  }

  static func number(_ number: UInt64, _ value: UInt64) -> [UInt8] { varint(number << 3) + varint(value) }

  private static func varint(_ value: UInt64) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.append(varint: value)
    return bytes
  }
}

extension [UInt8] {
  /// Whether the bytes of an identifier occur in these bytes.
  func contains<Tag>(_ identifier: Identifier<Tag>) -> Bool { identifier.withBytes { contains(run: $0) } }

  /// Whether a signature occurs in these bytes.
  func contains(_ signature: Signature) -> Bool { signature.withBytes { contains(run: $0) } }

  private func contains(run: UnsafeRawBufferPointer) -> Bool {
    withUnsafeBytes { bytes in
      guard bytes.count >= run.count, let first = run.first else { return false }
      return (0...(bytes.count - run.count)).contains { start in
        bytes[start] == first && bytes[start..<start + run.count].elementsEqual(run)
      }
    }
  }
}

/// One of many identities on one machine, each of which only holds a connection open.
final class Sybil: Participant {
  let index: Int
  let nodeID: NodeID
  let isListening = false

  init(index: Int, identity: Identity) {
    self.index = index
    nodeID = identity.nodeID
  }

  func opened(_ link: ConnectionID, peer: NodeID, address: PeerAddress, direction: Direction) {}
  func received(_ link: ConnectionID, _ message: [UInt8]) {}
  func closed(_ link: ConnectionID) {}
}
