import Gossip
import Market
import NodeCore
import NodeCrypto
import PlayedMembers
import Wire

/// Many ``LightRenter``s of one provider. They all get the provider's entries, which are read once for all of them.
actor Crowd {
  private let genesis: Genesis
  private var renters: [LightRenter] = []
  private var rentersByID: [NodeID: LightRenter] = [:]
  private var providerHead: Head
  private var rejection: String?

  init(genesis: Genesis) {
    self.genesis = genesis
    providerHead = .origin(of: genesis.networkID)
  }

  func connect(_ count: Int, to provider: NodeID, at address: PeerAddress) async throws {
    for index in 0..<count {
      let renter = LightRenter(of: provider, at: address, genesis: genesis)
      renters.append(renter)
      rentersByID[renter.identity.nodeID] = renter
      try await renter.start { if index == 0 { try await self.read($0) } }
    }
  }

  /// Has one renter buy leases of two hours, from the first slot that is far enough away.
  func buy(_ count: Int, of offer: OrderID, at price: Price, by renter: Int) async throws {
    let start = genesis.slot(startingFrom: .present + 2 * genesis.limits.proposalMilliseconds)
    let slots = SlotRange(start: start, end: start + 2 * 3_600_000 / genesis.slotMilliseconds)
    try await renters[renter].buy(count, of: offer, slots: slots, at: price, providerHead: providerHead)
  }

  /// The leases that run, and are not behind with their readings. Throws if a renter has failed.
  func soundLeases() async throws -> Int {
    if let rejection { throw NodeBenchmarkError.wrong(what: rejection) }
    var count = 0
    for renter in renters {
      if let failure = await renter.failure { throw NodeBenchmarkError.wrong(what: failure) }
      count += await renter.soundLeases
    }
    return count
  }

  func stop() async {
    for renter in renters { await renter.stop() }
  }

  private func read(_ entries: [WireSignedEntry]) async throws {
    for wire in entries {
      let entry = try SignedEntry(wire: wire, maximumBytes: genesis.limits.entryBytes)
      providerHead = entry.head
      for operation in try OperationCodec(genesis: genesis).operations(of: entry) {
        switch operation {
        case .accept(let terms, let acceptance): await rentersByID[terms.statement.buyer]?.settle(terms, acceptance)
        case .reject(_, let reason, _): rejection = "the provider rejected a proposal: \(reason)"
        default: break
        }
      }
    }
  }
}
