import NodeCrypto
import Wire

/// The first message of a peer, checked.
struct Hello {
  static let minimumLedgerVersion: UInt32 = 8

  private let wire: WireHello

  init(_ hello: WireHello, from peer: Peer, maximumAgentBytes: Int) throws(Misbehaviour) {
    guard hello.agent.utf8.count <= maximumAgentBytes, hello.listenPort <= UInt16.max, !peer.hasGreeted else {
      throw Misbehaviour("a second or oversized hello")
    }
    wire = hello
  }

  /// The name of the peer's software, in printable ASCII.
  var agent: String { wire.agent.printableASCII }

  /// Whether the peer is too old. No other code looks at a peer's versions, so all of it can rely on the minimum.
  ///
  /// A client that only trades names no way of delivering, and needs no ledger.
  func isOutdated(minimumProtocol: UInt32) -> Bool {
    let hasOldLedger = wire.delivery != .unspecified && wire.ledgerVersion < Self.minimumLedgerVersion
    return wire.protocol < minimumProtocol || hasOldLedger
  }

  var delivery: Delivery { Delivery(wire: wire.delivery) }

  var features: PeerFeatures { PeerFeatures(rawValue: wire.features) }

  var isUnsure: Bool { wire.unsure }

  /// Where this node's own feed ends at the peer; nil when the peer holds none of it.
  func ownHead() throws(Misbehaviour) -> (sequence: UInt64, entry: EntryID)? {
    guard wire.yourSequence > 0 else { return nil }
    guard let entry = EntryID(bytes: wire.yourEntry), wire.yourSequence <= SignedEntry.maximumSequence else {
      throw Misbehaviour("an invalid head in its hello")
    }
    return (wire.yourSequence, entry)
  }

  /// Where a peer that has dialled in says that it can be dialled.
  func address(of peer: Peer) throws(Misbehaviour) -> PeerAddress? {
    // The address of a relayed connection is the relay's.
    guard peer.direction == .inbound, peer.relay == nil, wire.listenPort > 0 else { return nil }
    let host = wire.advertise.isEmpty ? peer.address.host : wire.advertise
    let address = PeerAddress(host: host, port: UInt16(wire.listenPort))
    guard PeerAddress(address.description) == address else { throw Misbehaviour("an invalid address in its hello") }
    return address
  }

  /// A peer is believed which port it listens on at the host from which it dials. Another host is believed only after
  /// a dial, or anybody could pose as the nodes there.
  func isAddressBelieved(of peer: Peer) -> Bool { wire.advertise.isEmpty || wire.advertise == peer.address.host }
}

extension GossipCore {
  /// What this node says of itself in its own hello.
  func ownHello(on connection: ConnectionID) -> WireHello {
    var hello = WireHello()
    hello.protocol = Self.protocolVersion
    hello.agent = agent
    hello.listenPort = isResting ? 0 : UInt32(listenPort)
    hello.advertise = advertisedHost ?? ""
    hello.delivery = delivery.wire
    if delivery != .unknown { hello.ledgerVersion = Self.ledgerVersion }
    hello.features = offeredFeatures.rawValue
    hello.unsure = doubt != nil
    // A restored peer must not take a resting node's word for where its feed ends.
    // A node that is turned away is not in `peers`, and is not told either.
    guard !isResting, let peer = peers[connection] else { return hello }
    let head = feeds.head(of: peer.node)
    hello.yourSequence = head.sequence
    if head.sequence > 0 { hello.yourEntry = .init(head.entry.bytes) }
    return hello
  }
}

extension String {
  /// A peer's text, without anything that a terminal or a log would interpret.
  var printableASCII: String { String(unicodeScalars.filter { (0x20...0x7E).contains($0.value) }) }
}
