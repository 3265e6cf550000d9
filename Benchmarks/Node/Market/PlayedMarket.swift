import Gossip
import Market
import NodeAPI
import NodeCrypto
import PlayedMembers

/// A market with one real node, which is aged by writing to its store. Other real nodes reach it through a slow line.
final class PlayedMarket {
  let scale: MarketScale
  let laboratory: Laboratory
  let node: AgedNode
  let proxy: PacedProxy
  let peer: ProviderPeer
  private let providers: [PlayedProvider]

  /// The provider that every plan should name.
  var cheapest: NodeID { providers[0].identity.nodeID }

  var answering: AnsweringProviders {
    let identities = providers.prefix(AnsweringProviders.count).map(\.identity)
    return AnsweringProviders(identities: identities, network: laboratory.genesis.networkID)
  }

  /// Runs `body` with a market that has no history yet, and whose node is stopped.
  static func playing<Value>(
    _ scale: MarketScale, in laboratory: Laboratory, _ body: (PlayedMarket) async throws -> Value
  ) async throws -> Value {
    let market = try await PlayedMarket(scale, in: laboratory)
    await market.peer.start()
    let result: Result<Value, any Error>
    do {
      result = .success(try await body(market))
    } catch {
      result = .failure(error)
    }
    await market.peer.stop()
    await market.proxy.close()
    return try result.get()
  }

  private init(_ scale: MarketScale, in laboratory: Laboratory) async throws {
    self.scale = scale
    self.laboratory = laboratory
    let genesis = laboratory.genesis
    let subject = try await Self.stoppedNode("aged", in: laboratory)
    let proxy = try await PacedProxy()
    self.proxy = proxy

    laboratory.tell("signing the feeds of \(scale.providers) providers and \(scale.leases) renters")
    let now = Timestamp.present
    let providers = concurrently(scale.providers, using: &laboratory.generator) { number, generator in
      PlayedProvider(number, of: scale.providers, now: now, genesis: genesis, using: &generator)
    }
    self.providers = providers
    let relay = NodeAddress(node: subject.identity.nodeID, address: proxy.address)
    let feeds = try Self.write(providers, leases: scale.leases, at: now, relay: relay, to: subject, in: laboratory)
    let source = try FeedSource(
      feeds.map(\.entries), genesis: genesis, knownAddress: proxy.address, takesEntries: true,
      seed: laboratory.generator.next())
    peer = ProviderPeer(feeds: feeds, source: source)
    node = AgedNode(subject, peer: peer, proxy: proxy, scale: scale)
  }

  /// Adds members who left to the store of the stopped node, starts it, and waits until it is steady.
  ///
  /// - Returns: by how many bytes the store has grown for each member.
  func age(members: Int, trades: Int) async throws -> Double {
    let bytesBefore = try node.diskBytes
    laboratory.tell("signing the feeds of \(members) members who left, with \(trades) trades")
    let history = MarketHistory(
      members: members, trades: trades, providers: providers, genesis: laboratory.genesis)
    try node.subject.withStore(genesis: laboratory.genesis) { try history.write(to: $0, using: &laboratory.generator) }
    laboratory.tell("starting the node")
    try await node.start()
    laboratory.tell("waiting until it is steady")
    let feeds = try await node.waitUntilSteady()
    laboratory.tell("it has \(feeds) feeds in memory")
    return Double(try node.diskBytes - bytesBefore) / Double(members)
  }

  /// Starts a node behind the slow line, and returns the task that keeps the ``answering`` providers connected to it.
  func join(_ subject: Subject) async throws -> Task<Void, Never> {
    try await answer(subject, at: subject.launch(peers: [proxy.address.description]))
  }

  /// Returns that task for a node that is running.
  func answer(_ subject: Subject, at address: String) async throws -> Task<Void, Never> {
    // They serve no feeds, so they must not be the first peers that it asks.
    try await subject.wait("it has begun to fetch feeds", every: .milliseconds(50)) {
      $0.peers > 0 && $0.feeds > 0 && $0.catchUp?.stage != .waitingForPeers ? () : nil
    }
    return answering.call(PeerAddress(address))
  }

  /// A node that has never run.
  func newNode(_ name: String) throws -> Subject { try Self.undialable(laboratory.subject(name)) }

  /// A stopped node whose store has the providers' feeds as they were a week ago.
  func returningNode(_ name: String) async throws -> Subject {
    let subject = try await Self.stoppedNode(name, in: laboratory)
    let relay = NodeAddress(node: node.subject.identity.nodeID, address: proxy.address)
    _ = try Self.write(
      providers, leases: 0, at: .present - 7 * Milliseconds.day, relay: relay, to: subject, in: laboratory)
    return try Self.undialable(subject)
  }

  /// Has a node advertise a loopback address on which it does not listen, so that nobody dials it past the proxy.
  private static func undialable(_ subject: Subject) throws -> Subject {
    try subject.configure("advertise: 127.0.0.2")
    return subject
  }

  /// A node that has created its store.
  private static func stoppedNode(_ name: String, in laboratory: Laboratory) async throws -> Subject {
    let subject = try laboratory.subject(name)
    try await subject.start()
    try await subject.stop()
    return subject
  }

  /// Writes what is live at `time` into the store of a stopped node, and returns the providers' feeds.
  private static func write(
    _ providers: [PlayedProvider], leases: Int, at time: Timestamp, relay: NodeAddress, to subject: Subject,
    in laboratory: Laboratory
  ) throws -> [PlayedFeed] {
    let excerpts = try concurrently(providers.count, using: &laboratory.generator) { number, generator in
      Result {
        try providers[number].excerpt(at: time, leases: leases.share(number, of: providers.count), using: &generator)
      }
    }.map { try $0.get() }
    let feeds = excerpts.map(\.feed)
    let profiles = providers.map { $0.identity.playedProfile(at: time, relay: relay, genesis: laboratory.genesis) }
    try subject.withStore(genesis: laboratory.genesis) { store in
      try store.append(feeds: feeds.map(\.entries) + excerpts.flatMap(\.renters), profiles: profiles)
    }
    return feeds
  }
}
