import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import PlayedMembers
import Settlement
import Store

/// Makes a provider sell the same hours to two renters.
///
/// `p2pnode` never does that. So the provider's node is killed, and this program continues its feed with its key.
struct DoubleSale: Sendable {
  /// More than half of the offer's hour, so that the two leases have to overlap.
  private static let leaseMs: TimeSpan = 40 * 60_000
  private static let timeout: Duration = .seconds(30)

  let fleet: Fleet
  let genesis: Genesis
  let passphrase: String

  func play(by provider: TestnetNode, say: (String) -> Void) async throws {
    let witnesses = fleet.nodes.filter { $0 !== provider && $0.isHonest && $0.exit == nil }
    // The console's own node comes first among the renters, and buys only if nobody else can.
    let buyers = Array(witnesses.suffix(2))
    guard provider.role == .provider, let machine = fleet.offers[provider.number - 1].first?.machine,
      let gpuClass = genesis.gpuClass(named: machine.gpuClass)
    else { throw TestnetError.command("the node \(provider.name) is not a provider") }
    guard provider.isHonest else { throw TestnetError.command("\(provider.name) has already been caught") }
    guard provider.exit == nil else { throw TestnetError.command("start \(provider.name) first") }
    guard fleet.partition.side.isEmpty else { throw TestnetError.command("heal the partition first") }
    guard buyers.count == 2 else { throw TestnetError.command("that takes two other nodes that are running") }

    // Without a goodbye, its peers do not notice the change of author.
    await provider.kill()
    let (identity, head) = try keyAndFeedEnd(of: provider)
    let maker = HostileMaker(genesis: genesis, identity: identity)
    var failure: (any Error)?
    do {
      for node in witnesses { try await maker.connect(to: node.peerAddress) }
      let tick = genesis.limits.priceTickMicros
      let price = Price(micros: max(tick, machine.priceMicros / 2 / tick * tick))
      let offer = maker.write([maker.offer(gpus: 1, of: gpuClass, at: price)], after: head)
      maker.push(offer)
      say("\(provider.name) offers 1 x \(machine.gpuClass) for the next hour at half price.")
      var bid = OrderRequest(side: .bid, gpuClasses: [machine.gpuClass], gpus: 1, priceMicros: price.micros)
      bid.durationMs = Self.leaseMs
      bid.withinMs = 2 * Self.leaseMs
      try await sellTwice(offer, by: maker, to: buyers, bidding: bid)
      say("\(buyers[0].name) and \(buyers[1].name) both bid for it, and \(provider.name) signs both sales.")
      try await awaitProofs(against: provider, at: witnesses, say: say)
    } catch {
      failure = error
    }
    await maker.shutdown()
    try await fleet.restart(provider)
    if let failure { throw failure }
    say("Nobody trades with \(provider.name) any more. To see the proof: proofs")
  }

  private func keyAndFeedEnd(of provider: TestnetNode) throws -> (Identity, Head?) {
    let secret = SecretBytes(copying: Array(passphrase.utf8))
    let identity = try IdentityFile.load(fromDirectory: provider.directory, passphrase: secret)
    let path = DataDirectory(path: provider.directory).storeFile
    let store = try EntryStore(path: path, network: genesis.networkID, node: identity.nodeID)
    let last = try store.lastEntry(of: identity.nodeID)
    try store.close()
    let entry = try last.map {
      try SignedEntry(bytes: $0.bytes, signature: $0.signature, maximumBytes: genesis.limits.entryBytes)
    }
    return (identity, entry?.head)
  }

  private func sellTwice(
    _ offer: SignedEntry, by maker: HostileMaker, to buyers: [TestnetNode], bidding bid: OrderRequest
  ) async throws {
    for buyer in buyers {
      try await wait("\(buyer.name) did not see the offer") {
        try await buyer.client.call(API.orders, query: ["scope": "all"]).contains {
          $0.owner == maker.identity.nodeID && $0.priceMicros == bid.priceMicros
        }
      }
    }
    for buyer in buyers { _ = try await buyer.client.place(bid) }
    var proposals: [Signed<Terms>] = []
    try await wait("the two renters did not both propose a trade") {
      let forOffer = maker.proposals.filter { $0.statement.price.micros == bid.priceMicros }
      proposals = buyers.compactMap { buyer in forOffer.last { $0.statement.taker.hex == buyer.id } }
      return proposals.count == buyers.count
    }
    let first = maker.accept(proposals[0], after: offer.head)
    maker.push(first)
    // Only to its renter, since a node that has the proof takes no more of this feed.
    maker.push(maker.accept(proposals[1], after: first.head), to: [proposals[1].statement.taker])
  }

  private func awaitProofs(against provider: TestnetNode, at witnesses: [TestnetNode], say: (String) -> Void)
    async throws
  {
    for node in witnesses.reversed() {
      try await wait("\(node.name) did not get a proof") {
        try await node.client.call(API.proofs).contains { $0.decoded.author == provider.id }
      }
      provider.isHonest = false
      say("  \(node.name): has the proof, and has dropped the orders of \(provider.name)")
    }
  }

  private func wait(_ failure: String, until isDone: () async throws -> Bool) async throws {
    let deadline = ContinuousClock.now + Self.timeout
    while try await !isDone() {
      guard ContinuousClock.now < deadline else { throw TestnetError.command(failure) }
      try await Task.sleep(for: .milliseconds(50))
    }
  }
}
