import Market
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles

/// The document of `GET /v1/status`, with what the core does not know.
struct StatusSource: Sendable {
  let networkName: String
  let listen: String?
  let startedAt: Timestamp
  let operations: NodeOperations

  func document(_ runtime: NodeRuntime) async -> StatusDocument {
    let figures = await operations.statusFigures()
    let rates = operations.rates
    let trouble = operations.configurationTrouble.text
    let ledger = await runtime.leases?.ledger.read { $0.statusDocument(now: NodeRuntime.now) }
    let notices = await operations.notices.troubles()
    let reachability = runtime.relays?.reachability
    let relaying = runtime.relays?.relaying
    return await runtime.read { core, now in
      let own = core.own
      let troubles = Self.troubles(of: core, now: now, configuration: trouble) + notices
      var document = StatusDocument(
        node: own.hex, network: core.genesis.networkID.hex, networkName: networkName, version: Version.current,
        state: core.state.rawValue, trouble: troubles.isEmpty ? nil : troubles.joined(separator: "; "),
        listen: listen, timeMs: now.milliseconds,
        uptimeMs: now - startedAt, bookDigest: core.bookDigest().hex, bookTimeMs: core.feeds.latestTime.milliseconds,
        orders: core.book.openCount(.offer) + core.book.openCount(.bid), feeds: core.feeds.count,
        entries: core.feeds.entryCount, prunedEntries: core.feeds.prunedCount,
        ownSequence: core.feeds.head(of: own).sequence, peers: core.peers.count,
        trades: core.ledger.settledCount, ownTrades: core.ownKeys.reduce(0) { $0 + core.ledger.settledCount(of: $1) },
        undecided: core.undecidedCount,
        frozenFeeds: core.feeds.frozenCount)
      let predecessors = core.ownKeys.dropFirst().map(\.hex)
      if core.peers.isEmpty { document.unreached = runtime.unreached.documents }
      document.predecessors = predecessors.isEmpty ? nil : predecessors
      document.troubles = troubles.isEmpty ? nil : troubles
      document.waitsFor = core.obstacle(now: now)?.name
      document.unknownClasses = DocumentBuilder(core: core, now: now).unknownClasses()
      document.ledger = ledger
      document.reachability = reachability
      document.relaying = relaying
      document.queues = figures.queues
      document.rates = rates
      document.disk = figures.disk
      document.residentBytes = figures.residentBytes
      return document
    }
  }

  /// The node's own present problems, the worst first.
  private static func troubles(of core: NodeCore, now: Timestamp, configuration: String?) -> [String] {
    [core.storeTrouble, core.obstacle(now: now)?.description, NodeClock.trouble, configuration].compactMap { $0 }
  }
}
