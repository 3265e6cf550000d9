import Gossip
import Market
import MarketData
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement
import Store

/// The trades of some classes in a span of time, for market data.
struct PriceHistory: Sendable {
  let tape: TradeTape
  /// The trades on the tape that must be left out, with their times.
  let withheld: [TradeID: Timestamp]
  /// Whether the tape is the core's own, to whose revisions cached values refer.
  let isLive: Bool
}

/// Questions about what may have left the memory, from any thread.
extension NodeRuntime {
  /// The trades of some classes from `start` up to but not including `end`. The store has those before the last two days.
  nonisolated func prices(of classes: [String], from start: Timestamp, until end: Timestamp) async throws
    -> PriceHistory
  {
    let (live, withheld) = await read { core, _ in
      (core.tradeTable.tape, core.withheldTrades(of: classes, from: start, until: end))
    }
    guard start < live.start else { return PriceHistory(tape: live, withheld: withheld, isLive: true) }
    await waitForStore()
    var tape = TradeTape()
    for name in classes {
      for trade in try store.prices(of: name, from: start, until: end, withheld: withheld.keys) {
        tape.replace(nil, by: trade)
      }
    }
    return PriceHistory(tape: tape, withheld: [:], isLive: false)
  }

  /// The terms of a class's trades from `start` on, with their times, as far as their receipts are kept.
  nonisolated func settledTerms(of gpuClass: String, since start: Timestamp) async throws -> [(Timestamp, Terms)] {
    await waitForStore()
    return try store.receipts(of: gpuClass, since: start).compactMap { time, bytes in
      Self.terms(inReceipt: bytes).map { (time, $0) }
    }
  }

  /// The terms of the sales of some keys, as far as their receipts are kept.
  nonisolated func settledTerms(soldBy keys: [NodeID]) async throws -> [Terms] {
    await waitForStore()
    return try keys.flatMap { try store.receipts(soldBy: $0) }.compactMap(Self.terms)
  }

  private nonisolated static func terms(inReceipt bytes: [UInt8]) -> Terms? {
    Receipt(decoding: bytes).flatMap { try? Terms(decoding: $0.termsBytes) }
  }

  /// The parts of a span whose trades may be missing from these answers; nil if there are none.
  func unknownPeriods(from start: Timestamp, until end: Timestamp) -> [UnknownPeriodDocument]? {
    let parts = core.unknownPeriods.map { $0.clamped(to: start..<max(start, end)) }.filter { !$0.isEmpty }
    return parts.isEmpty ? nil : parts.map(UnknownPeriodDocument.init)
  }

  /// A trade that is in memory, or whose receipt is kept.
  nonisolated func trade(_ id: TradeID) async throws -> Trade? {
    if let trade = await read({ core, _ in core.tradeTable[id] }) { return trade }
    return try store.receipt(of: id).flatMap { Trade(verifying: $0, network: genesis.networkID) }
  }

  /// Keeps the receipts of other people's trades for ever, as far as this node has them.
  func pinReceipts(of trades: [TradeID]) {
    let rows = trades.map { id -> StoredHistory in
      guard let price = core.tradeTable[id]?.settlement, let receipt = core.tradeTable[id]?.receipt else {
        return .pinReceipt(id)
      }
      return .receipt(price, bytes: receipt.encoded(), expiry: nil, isRecovered: false)
    }
    keepEntries()
    writer.keep([], history: rows, isDue: true)
  }

  /// Brings a node's feed back from the archive if it is there, so that its record is complete for a minute.
  nonisolated func recall(_ node: NodeID) async {
    guard await read({ core, _ in core.mayBeArchived(node) }) else { return }
    post(.recall(node))
    await waitUntil(atMost: .seconds(10)) { !$0.mayBeArchived(node) }
  }

  /// The proofs of fraud, archived ones too: the earliest of each author, ascending by author.
  nonisolated func allFraudProofs() async throws -> [FraudProof] {
    let live = await read { core, _ in core.fraudProofs }
    await waitForStore()
    let archived = try store.proofs(areArchived: true).compactMap {
      FraudProof(stored: $0, maximumEntryBytes: genesis.limits.entryBytes)
    }
    let byAuthor = Dictionary((live + archived).map { ($0.author, $0) }) { $0.sequence <= $1.sequence ? $0 : $1 }
    return byAuthor.values.sorted { $0.author < $1.author }
  }

  nonisolated func waitForStore() async {
    await withCheckedContinuation { continuation in writer.afterCommits { _ in continuation.resume() } }
  }
}
