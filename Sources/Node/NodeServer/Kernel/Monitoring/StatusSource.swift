import Market
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Synchronization

/// The document of `GET /v1/status`, with what the core does not know.
struct StatusSource: EventSource {
  let runtime: NodeRuntime
  let listen: String?
  let startedAt: Timestamp
  let operations: NodeOperations

  var topics: Set<EventTopic> { [.status] }

  func collect(isTick: Bool) async -> EventBatch { EventBatch(events: [TopicEvent(.status, await document())]) }

  func document() async -> StatusDocument {
    var document = await coreStatus()
    await operations.addStatus(to: &document)
    for feature in operations.features { await feature.addStatus(to: &document) }
    if document.troubles == [] { document.troubles = nil }
    document.trouble = document.troubles?.joined(separator: "; ")
    return document
  }

  @WriterActor private func coreStatus() -> StatusDocument {
    let digest = runtime.bookDigest()
    return runtime.read { core, now in
      let own = core.own
      var document = StatusDocument(
        node: own.hex, network: core.genesis.networkID.hex, networkName: core.genesis.name, version: Version.current,
        state: .init(name: core.state.rawValue), trouble: nil, listen: listen, timeMs: now,
        uptimeMs: now - startedAt, bookDigest: digest?.hex, bookTimeMs: core.feeds.latestTime,
        orders: core.book.openCount(.offer) + core.book.openCount(.bid), feeds: core.feeds.count,
        entries: core.feeds.entryCount, prunedEntries: core.feeds.prunedCount,
        ownSequence: core.feeds.head(of: own).sequence, peers: core.peers.count,
        trades: core.tradeTable.settledCount,
        ownTrades: core.ownKeys.reduce(0) { $0 + core.tradeTable.settledCount(of: $1) },
        undecided: core.undecidedCount,
        frozenFeeds: core.feeds.frozenCount)
      let predecessors = core.ownKeys.dropFirst().map(\.hex)
      if core.peers.isEmpty, core.restState != .resting { document.unreached = runtime.unreached.documents }
      let conflicts = core.versionConflicts.recent(now: now).map(VersionConflictDocument.init)
      document.versionConflicts = conflicts.isEmpty ? nil : conflicts
      document.predecessors = predecessors.isEmpty ? nil : predecessors
      if !core.unknownPeriods.isEmpty { document.unknownPeriods = core.unknownPeriods.map(UnknownPeriodDocument.init) }
      let obstacle = core.obstacle(now: now)
      let worstFirst = [
        core.storeTrouble, obstacle?.description, runtime.clock.trouble,
        operations.configurationTrouble.withLock { $0 },
      ]
      document.troubles = worstFirst.compactMap { $0 }
      document.waitsFor = obstacle?.name
      return document
    }
  }
}
