import Dispatch
import Gossip
import Market
import NodeCore
import NodeCrypto
import OrderBook
import Synchronization

/// Feeds of several authors, signed beforehand: offers of which none crosses another order.
struct SignedFeeds: Sendable {
  /// The most authors; fewer where there are not as many entries.
  static let maximumAuthors = 64

  /// By author, each in its order.
  let feeds: [[SignedEntry]]
  /// Orders in each entry.
  let operations: Int

  /// Feeds of at least `orders` orders together, with `operations` of them in each entry.
  ///
  /// - Parameter startSlots: the number of slots over which the offers' starts are spread.
  init(orders: Int, operations: Int, startSlots: Int64 = 1000, in laboratory: Laboratory) {
    let (genesis, start) = (laboratory.genesis, laboratory.start)
    let authors = max(1, min(Self.maximumAuthors, orders / operations))
    let each = max(1, (orders + operations * authors - 1) / (operations * authors))
    let seeds = (0..<authors).map { _ in laboratory.generator.next() }
    let feeds = Mutex([[SignedEntry]](repeating: [], count: authors))
    DispatchQueue.concurrentPerform(iterations: authors) { author in
      var generator = SplitMix64(seed: seeds[author])
      let feed = Self.feed(
        each, operations, genesis: genesis, start: start, startSlots: startSlots, generator: &generator)
      feeds.withLock { $0[author] = feed }
    }
    self.feeds = feeds.withLock { $0 }
    self.operations = operations
  }

  private static func feed(
    _ count: Int, _ operations: Int, genesis: Genesis, start: Timestamp, startSlots: Int64, generator: inout SplitMix64
  ) -> [SignedEntry] {
    let (identity, codec) = (Identity.generate(), OperationCodec(genesis: genesis))
    let firstSlot = genesis.slot(startingFrom: start + 3_600_000)
    var head = Head.origin(of: genesis.networkID)
    var entries: [SignedEntry] = []
    for number in 0..<count {
      var payload: [UInt8] = []
      for _ in 0..<operations {
        let from = firstSlot + Int64.random(in: 0..<startSlots, using: &generator)
        let window = SlotRange(start: from, end: from + Int64.random(in: 60..<1440, using: &generator))
        let offer = Offer(
          gpuClass: Laboratory.gpuClass, gpus: Int32.random(in: 1...8, using: &generator), window: window,
          price: Price(micros: Int64.random(in: 2_000_000..<4_000_000, using: &generator)),
          expiry: genesis.start(of: window.end))
        payload += codec.encode(.place(.offer(offer)))
      }
      let entry = SignedEntry(
        after: head, time: start + TimeSpan(number), payload: payload, identity: identity, network: genesis.networkID)
      head = entry.head
      entries.append(entry)
    }
    return entries
  }

  /// How many entries there are.
  var entryCount: Int { feeds.reduce(0) { $0 + $1.count } }

  /// How many orders they place.
  var orderCount: Int { entryCount * operations }
}
