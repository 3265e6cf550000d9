import Gossip
import Market
import NodeCore
import NodeCrypto
import Synchronization
import Transport

/// The runtime's and the core's figures at one moment, for status and metrics.
struct RuntimeFigures: Sendable {
  var inbox: (events: Int, entries: Int, messages: Int)
  var verificationCount: Int
  var store: (entries: Int, byteCount: Int)
  var parkedCount: Int
  var historyCount: Int
  var commandCount: Int
  var connectionCount: Int
  var streamCount: Int
  var sendingBytes: Int
  var traffic: ConnectionTraffic
  var gauges: [Gauge]
  var core: CoreFigures
}

/// The core's figures.
struct CoreFigures: Sendable {
  var state: NodeState
  var storeTrouble: String?
  var obstacle: WriteObstacle?
  var storedEntries: Int64
  var prunedEntries: Int64
  var feedCount: Int
  var frozenCount: Int
  var ownSequence: UInt64
  var latestTime: Timestamp
  var settledCount: Int
  var undecidedCount: Int
  var openOffers: Int
  var openBids: Int
  var ownOfferedGPUs: Int64
  var peerCount: Int
  var agreeingCount: Int
  var hasNobodyToAsk: Bool
  var isResting: Bool
  var catchUp: CatchUp?

  init(_ core: NodeCore, digest: Digest?, now: Timestamp) {
    state = core.state
    storeTrouble = core.storeTrouble
    obstacle = core.obstacle(now: now)
    prunedEntries = core.feeds.prunedCount
    storedEntries = core.feeds.entryCount - prunedEntries
    feedCount = core.feeds.count
    frozenCount = core.feeds.frozenCount
    ownSequence = core.feeds.head(of: core.own).sequence
    latestTime = core.feeds.latestTime
    settledCount = core.tradeTable.settledCount
    undecidedCount = core.undecidedCount
    openOffers = core.book.openCount(.offer)
    openBids = core.book.openCount(.bid)
    ownOfferedGPUs = core.ownOfferedGPUs
    peerCount = core.peers.count
    agreeingCount = core.peers.count { digest != nil && $0.summary?.bookDigest == digest }
    hasNobodyToAsk = core.hasNobodyToAsk
    isResting = core.restState == .resting
    catchUp = core.catchUp
  }
}

extension NodeRuntime {
  /// The present figures.
  func figures() -> RuntimeFigures {
    let digest = bookDigest()
    return RuntimeFigures(
      inbox: inbox.withLock { $0.counts }, verificationCount: pool.waitingCount,
      store: writer.waiting, parkedCount: parked.count, historyCount: server.waitingCount,
      commandCount: commands.count, connectionCount: connections.count,
      streamCount: transport?.streamCount ?? 0,
      sendingBytes: connections.values.reduce(0) { $0 + $1.queuedByteCount },
      traffic: connections.values.reduce(formerTraffic) { $0 + $1.traffic }, gauges: core.gauges,
      core: CoreFigures(core, digest: digest, now: clock.now))
  }
}
