import Market

/// A small market that is explored completely: its orders, the moments that clocks show, and the possible faults.
public struct SmallMarket: Sendable {
  /// An order. Makers place theirs before the exploration, takers at its start.
  public struct Placing: Sendable {
    let gpus: Int32
    /// Price in micro-units per GPU-hour.
    let price: Int64
    /// The smallest part of a bid that one offer may fill; equal to `gpus` when the bid cannot be split.
    let minimumGPUs: Int32
    let isWhole: Bool
  }

  /// Its name on the command line.
  public let name: String
  let makers: [Placing]
  let takers: [Placing]
  /// The times that a clock can show, in milliseconds after the takers place their bids, ascending.
  let moments: [TimeSpan]
  /// By how many moments one clock may be ahead of another.
  let clockLead: Int
  /// Maximum number of crashes.
  let crashes: Int
  /// Maximum number of own entries that a crash loses, as when a node restarts from a backup.
  let lostOnDisk: Int
  /// Whether an entry may overtake the one before it.
  let hasOvertaking: Bool

  var nodeCount: Int { makers.count + takers.count }

  func isTaker(_ node: Int) -> Bool { node >= makers.count }

  /// The time at which takers place their bids, which is also the start of a slot.
  static let epoch = Timestamp(milliseconds: 1_800_000_000_000)

  /// The genesis. Its limits are those of the local testnet, except that ticks come after every deadline.
  static func genesis() -> Genesis {
    let text = """
      {"format": "p2pnode-network-v3", "name": "explored", "currency": "USD", "slot_seconds": 10,
       \(SimulatedMarket.nonce),
       "limits": {"skew_ms": 2000, "tick_ms": 7001, "proposal_ms": 6000, "retry_ms": 60000,
         "operations_per_entry": 256, "entry_bytes": 32000, "entries_per_second": 1000, "entry_burst": 5000,
         "open_orders_per_author": 200, "newcomer_trades": 0, "gpus_per_order": 64, "lot_gpus": 1,
         "price_micros": 1000000000, "price_tick_micros": 1, "horizon_ms": 2592000000},
       "bootstrap": []}
      """
    guard let genesis = try? Genesis(file: Array(text.utf8)) else { preconditionFailure("a genesis of our own") }
    return genesis
  }

  /// The order that a node places. All orders share one window, so that capacity is limited.
  func body(of node: Int, genesis: Genesis) -> OrderBody {
    let expiry = Self.epoch + 180_000
    let window = SlotRange(
      start: genesis.slot(containing: Self.epoch + 120_000), end: genesis.slot(containing: expiry))
    if isTaker(node) {
      let placing = takers[node - makers.count]
      return .bid(
        Bid(
          gpuClasses: [GPUClassIndex(0)], gpus: placing.gpus, durationSlots: 6, window: window,
          price: Price(micros: placing.price), minimumGPUs: placing.minimumGPUs, expiry: expiry,
          isWhole: placing.isWhole))
    }
    let placing = makers[node]
    return .offer(
      Offer(
        gpuClass: GPUClassIndex(0), gpus: placing.gpus, window: window, price: Price(micros: placing.price),
        minimumGPUs: 1, minimumSlots: 1, expiry: expiry))
  }

  /// A copy with some properties changed.
  func with(
    name: String, moments: [TimeSpan]? = nil, crashes: Int? = nil, hasOvertaking: Bool? = nil, lostOnDisk: Int? = nil,
    clockLead: Int? = nil
  ) -> SmallMarket {
    SmallMarket(
      name: name, makers: makers, takers: takers, moments: moments ?? self.moments,
      clockLead: clockLead ?? self.clockLead, crashes: crashes ?? self.crashes,
      lostOnDisk: lostOnDisk ?? self.lostOnDisk, hasOvertaking: hasOvertaking ?? self.hasOvertaking)
  }
}

extension SmallMarket {
  private static func offer(_ gpus: Int32, at dollars: Int64) -> Placing {
    Placing(gpus: gpus, price: dollars * 1_000_000, minimumGPUs: 1, isWhole: false)
  }

  private static func bid(_ gpus: Int32) -> Placing {
    Placing(gpus: gpus, price: 9_000_000, minimumGPUs: gpus, isWhole: false)
  }

  private static func splitBid(_ gpus: Int32) -> Placing {
    Placing(gpus: gpus, price: 9_000_000, minimumGPUs: 1, isWhole: true)
  }

  /// Moments around the deadline of a first proposal and of a later one.
  private static let single: [TimeSpan] = [0, 6000, 6001, 13_002, 20_003]
  /// Moments around both deadlines of a purchase.
  private static let double: [TimeSpan] = [0, 6000, 6001, 12_000, 12_001, 19_002]

  /// Two takers, and one offer that is large enough for one of them.
  static let rivals = SmallMarket(
    name: "rivals", makers: [offer(4, at: 2)], takers: [bid(3), bid(2)], moments: single, clockLead: 2, crashes: 1,
    lostOnDisk: 0, hasOvertaking: false)

  /// One taker, one maker, and enough moments for a late answer.
  static let silence = SmallMarket(
    name: "silence", makers: [offer(4, at: 2)], takers: [bid(4)], moments: single, clockLead: 3, crashes: 1,
    lostOnDisk: 0, hasOvertaking: false)

  /// One taker with a second offer to fall back on when the first maker is silent or declines.
  static let fallback = SmallMarket(
    name: "fallback", makers: [offer(4, at: 2), offer(4, at: 3)], takers: [bid(4)], moments: single, clockLead: 2,
    crashes: 1, lostOnDisk: 1, hasOvertaking: false)

  /// One purchase from two makers.
  static let purchase = SmallMarket(
    name: "purchase", makers: [offer(4, at: 2), offer(4, at: 3)], takers: [splitBid(6)], moments: double, clockLead: 2,
    crashes: 1, lostOnDisk: 0, hasOvertaking: false)

  /// One purchase from two makers, and a taker that competes for one of them.
  static let rival = SmallMarket(
    name: "rival", makers: [offer(4, at: 2), offer(4, at: 3)], takers: [splitBid(6), bid(3)], moments: double,
    clockLead: 1, crashes: 0, lostOnDisk: 0, hasOvertaking: false)

  /// Two purchases from the same two makers, of which one can succeed.
  static let competing = SmallMarket(
    name: "competing", makers: [offer(4, at: 2), offer(4, at: 3)], takers: [splitBid(6), splitBid(5)], moments: double,
    clockLead: 1, crashes: 0, lostOnDisk: 0, hasOvertaking: false)

  /// The markets that the tests explore.
  public static let quick: [SmallMarket] = [
    silence, rivals.with(name: "rivals", moments: [0, 6000, 6001]),
    fallback.with(name: "fallback", moments: [0, 6000, 6001], clockLead: 1),
    purchase.with(name: "purchase", moments: [0, 6000, 6001], clockLead: 1),
    purchase.with(name: "purchase-late", moments: [0, 12_001], crashes: 0, clockLead: 1),
    purchase.with(name: "purchase-ticks", moments: [0, 8000, 15_002], crashes: 0, clockLead: 1),
    competing.with(name: "competing", moments: [0]),
  ]

  /// Larger markets, which take minutes to hours.
  public static let deep: [SmallMarket] = [
    rivals, fallback, purchase, rival, competing,
    fallback.with(name: "fallback-overtaking", crashes: 0, hasOvertaking: true, lostOnDisk: 0),
    purchase.with(name: "purchase-overtaking", crashes: 0, hasOvertaking: true),
  ]
}
