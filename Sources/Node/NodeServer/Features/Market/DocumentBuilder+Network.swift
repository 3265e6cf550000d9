import Coordination
import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// The network and the peers.
extension DocumentBuilder {
  func network() -> NetworkDocument {
    var document = NetworkDocument(
      id: genesis.networkID.hex, name: genesis.name, currency: genesis.currency, slotMs: genesis.slotMilliseconds,
      gpuClasses: genesis.gpuClasses.map(NetworkDocument.GPUClassDocument.init),
      priceTickMicros: genesis.limits.priceTickMicros, lotGpus: Int64(genesis.limits.lotGPUs))
    document.hasCatalogue = genesis.format.hasCatalogue
    document.format = genesis.format.rawValue
    document.horizonMs = genesis.limits.horizonMilliseconds
    return document
  }

  /// How many GPU classes have open orders although this version does not know them; nil if there are none.
  func unknownClasses() -> Int? {
    let count = genesis.unknownClassIndices.count(where: hasOrders)
    return count == 0 ? nil : count
  }

  /// The part of the market that needs a later version; nil if there is none.
  func unknownOrders() -> UnknownOrdersDocument? {
    let unknown = core.unknownOrders(now: now)
    return unknown.ownerCount == 0 ? nil : UnknownOrdersDocument(orders: unknown.orderCount, owners: unknown.ownerCount)
  }

  func peers(bookDigest: Digest?) -> [PeerDocument] {
    let mayLackEntries = !core.hasWholeBook || core.catchUp != nil || core.newKeyUsage.isFull
    return core.peers.map { peer in
      var document = PeerDocument(
        node: peer.node.hex, address: peer.address.description,
        direction: peer.direction == .inbound ? "inbound" : "outbound", agent: peer.agent,
        bookDigest: peer.summary?.bookDigest.hex,
        agrees: bookDigest.flatMap { agrees(peer, $0, mayLackEntries: mayLackEntries) },
        entries: peer.summary.map { Int64(clamping: $0.entries) }, roundTripMs: peer.roundTripMilliseconds,
        connectedMs: now - peer.connectedAt)
      document.relay = peer.relay?.hex
      document.record = record(of: peer.node)
      return document
    }
  }

  /// Whether a peer has the same book; nil when the books differ because one side has seen entries that the other has
  /// not yet, as a peer that is catching up has.
  ///
  /// - Parameter mayLackEntries: whether this node is catching up or turns new keys away. Equal numbers of entries may
  ///   then be different entries.
  private func agrees(_ peer: Peer, _ digest: Digest, mayLackEntries: Bool) -> Bool? {
    guard let summary = peer.summary else { return nil }
    if summary.bookDigest == digest { return true }
    // A later version lists orders that an earlier one cannot.
    if mayLackEntries || core.hasLaterAuthors { return nil }
    if !peer.features.contains(.interruptible) { return nil }
    let hasSameEntries =
      summary.entries == UInt64(core.feeds.entryCount) && summary.bookTime == core.feeds.latestTime
    return hasSameEntries ? false : nil
  }
}
