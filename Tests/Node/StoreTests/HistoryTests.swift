import Market
import MarketData
import NodeCrypto
import Store
import TestFiles
import Testing

@Suite("the market's history on disk")
struct HistoryTests {
  private let now = Timestamp(milliseconds: 1_000_000)

  private func archive(_ author: UInt64, first: UInt64 = 1, head: UInt64 = 1, worth: Int) -> StoredHistory {
    return .archive(
      StoredArchive(
        author: node(author), first: first, head: head, worth: worth, bulletins: [[4, 5]]))
  }

  private func trade(_ number: UInt64, of gpuClass: String = "h100", buyer: UInt64 = 8, at time: Int64) throws
    -> SettledTrade
  {
    try #require(
      SettledTrade(
        id: TradeID(word0: number, word1: 0, word2: 0, word3: 0), gpuClass: gpuClass, provider: node(7),
        buyer: node(buyer), price: Price(micros: 5), gpuTime: GPUTime(gpuSeconds: 60),
        time: Timestamp(milliseconds: time)))
  }

  @Test("an archived feed is not restored, and comes back whole from its first kept entry on")
  func roundTrip() throws {
    try inTemporaryDirectory { directory in
      let store = try EntryStore(in: directory)
      let proof = StoredProof(kind: 1, entries: [entry(7, 6), entry(7, 6, [9])])
      try store.append(
        (1...5).map { entry(7, $0) } + [entry(8, 1)], proofs: [proof], bases: [StoredBase(author: node(7), first: 2)],
        history: [.newKey(node(7), since: .zero), archive(7, first: 4, head: 5, worth: 1)])
      #expect(try store.allEntries() == [entry(8, 1)] && store.hasArchive() && store.newKeys().isEmpty)
      #expect(try store.proofs().isEmpty && store.proofs(areArchived: true) == [proof])
      #expect(try store.archivedHeads(of: [node(7), node(8)]).mapValues(\.head) == [node(7): 5])

      let feed = try store.load(node(7), now: now)
      #expect(feed.entries == [entry(7, 4), entry(7, 5)] && feed.proofs == [proof] && feed.bulletins == [[4, 5]])
      #expect(try !feed.isEstablished && store.newKeys().map(\.since) == [now])
      #expect(try store.allEntries() == feed.entries + [entry(8, 1)] && !store.hasArchive())
    }
  }

  @Test("the archive drops the feeds of least worth first, and never those of established keys")
  func trimming() throws {
    try inTemporaryDirectory { directory in
      let store = try EntryStore(in: directory)
      let authors: [UInt64] = [10, 11, 12, 13]
      try store.append(authors.map { entry($0, 1) }, history: authors.map { archive($0, worth: Int($0) - 10) })
      func archived() throws -> [NodeID] { try store.archivedAuthors(from: node(0), limit: 10) }
      #expect(try store.trimArchive(to: 10_000, maximum: 10) == 0)
      #expect(try store.trimArchive(to: 300, maximum: 10) == 2 && archived() == [node(12), node(13)])
      #expect(try store.trimArchive(to: 0, maximum: 10) == 1 && archived() == [node(13)])
    }
  }

  @Test("a price outlasts its receipt, and a pinned receipt never expires")
  func expiry() throws {
    try inTemporaryDirectory { directory in
      let store = try EntryStore(in: directory)
      let trades = try [trade(1, at: 10), trade(2, at: 20), trade(3, at: 30)]
      let kept = trades.flatMap {
        [StoredHistory.price($0), .receipt($0, bytes: [1], expiry: now, isRecovered: false)]
      }
      try store.append([], history: kept + kept + [.pinReceipt(trades[0].id), .dropTrade(trades[2])])
      #expect(try store.deleteExpiredReceipts(now: now - 1, maximum: 10) == 0)
      #expect(try store.deleteExpiredReceipts(now: now, maximum: 10) == 1)
      #expect(try store.recentTrades(since: .zero) == [trades[0]])
      #expect(try store.prices(of: "h100", from: .zero, until: now, withheld: []) == [trades[0], trades[1]])
      #expect(try store.prices(of: "h100", from: .zero, until: now, withheld: [trades[0].id]) == [trades[1]])
    }
  }

  @Test("receipts come in pages by time and trade, of everybody or of one party")
  func pages() throws {
    try inTemporaryDirectory { directory in
      let store = try EntryStore(in: directory)
      let trades = try [trade(3, at: 10), trade(1, buyer: 9, at: 20), trade(2, at: 20), trade(4, buyer: 9, at: 30)]
      let receipts = trades.enumerated().map {
        StoredHistory.receipt($1, bytes: [UInt8($0)], expiry: nil, isRecovered: $0 == 1)
      }
      try store.append([], history: receipts.reversed())
      #expect(try store.receipts(after: .zero, trades[0].id, of: nil, limit: 3) == [[0], [1], [2]])
      #expect(try store.receipts(after: trades[1].time, trades[1].id, of: nil, limit: 3) == [[2], [3]])
      #expect(try store.receipts(after: .zero, trades[0].id, of: node(9), limit: 3) == [[1], [3]])
      #expect(try store.recoveredReceipts() == [[1]])
    }
  }

  @Test("receipts of interruptible hours are served like others")
  func tiers() throws {
    try inTemporaryDirectory { directory in
      let store = try EntryStore(in: directory)
      let trades = try [trade(1, of: "h100" + SettledTrade.interruptibleSuffix, at: 10), trade(2, at: 20)]
      let receipts = trades.enumerated().map {
        StoredHistory.receipt($1, bytes: [UInt8($0)], expiry: nil, isRecovered: false)
      }
      try store.append([], history: receipts)
      #expect(try store.receipts(after: .zero, trades[0].id, of: nil, limit: 2) == [[0], [1]])
    }
  }
}
