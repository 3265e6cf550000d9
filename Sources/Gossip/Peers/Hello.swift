import Market
import NodeCrypto
import Wire

/// The first message of a peer, checked.
struct Hello {
  /// What this node says of itself in its own hello.
  struct Sender {
    let version: UInt32
    let agent: String
    let listenPort: UInt16
    let advertisedHost: String?
    let delivery: Delivery
    let ledgerVersion: UInt32
    let features: PeerFeatures

    /// - Parameter peerHead: where the peer's feed ends here; nil for a peer that is turned away.
    func wire(peerHead: Head?) -> WireHello {
      var hello = WireHello()
      hello.protocol = version
      hello.agent = agent
      hello.listenPort = UInt32(listenPort)
      hello.advertise = advertisedHost ?? ""
      hello.delivery = delivery.wire
      hello.ledgerVersion = ledgerVersion
      hello.features = features.rawValue
      if let head = peerHead {
        hello.yourSequence = head.sequence
        if head.sequence > 0 { hello.yourEntry = .init(head.entry.bytes) }
      }
      return hello
    }
  }

  private let wire: WireHello

  init(_ hello: WireHello, from peer: Peer, version: UInt32, format: GenesisFormat, maximumAgentBytes: Int)
    throws(Misbehaviour)
  {
    let isLaterVersion = format.isExtensible && hello.protocol > version
    guard hello.protocol == version || isLaterVersion else {
      throw Misbehaviour("protocol \(hello.protocol); allowed: \(version)")
    }
    guard hello.agent.utf8.count <= maximumAgentBytes, hello.listenPort <= UInt16.max, !peer.hasGreeted else {
      throw Misbehaviour("a second or oversized hello")
    }
    wire = hello
  }

  /// The name of the peer's software, in printable ASCII.
  var agent: String { String(wire.agent.unicodeScalars.filter { (0x20...0x7E).contains($0.value) }) }

  var delivery: Delivery { Delivery(wire: wire.delivery) }

  var features: PeerFeatures { PeerFeatures(rawValue: wire.features) }

  var ledgerVersion: UInt32 { wire.ledgerVersion }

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
