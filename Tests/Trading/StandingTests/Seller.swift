import Market
import NodeAPI
import NodeCrypto

@testable import Standing

/// A machine with eight H100 and its standing offers. Its time begins on a Monday at midnight.
struct Seller {
  static let h100 = GPUClassIndex(0)
  static let monday = Timestamp(milliseconds: 1_797_811_200_000)
  static let firstFormat = """
    {"format": "p2pnode-network-v1", "name": "test", "currency": "USD", "slot_seconds": 900, "bootstrap": [],
     "gpu_classes": [{"id": "h100", "vendor": "NVIDIA", "model": "H100", "interface": "SXM", "vram_mib": 81559,
       "board_power_watts": 700}],
     "limits": {"skew_ms": 2000, "tick_ms": 1000, "proposal_ms": 3000, "retry_ms": 1000, "operations_per_entry": 256,
       "entry_bytes": 32000, "entries_per_second": 1000, "entry_burst": 5000, "open_orders_per_author": 50000,
       "gpus_per_order": 64, "lot_gpus": 1, "price_micros": 1000000000, "price_tick_micros": 100, "horizon_ms": 2592000000}}
    """

  var situation: Situation
  var supply = Supply()
  var time = monday
  var generator = SplitMix64(seed: 1)

  init(_ lines: String..., power: String? = nil, gpuClass: String = "h100", network: String = firstFormat) throws {
    let network = network.replacing("h100", with: gpuClass)
    situation = Situation(genesis: try Genesis(file: Array(network.utf8)), calendar: .utc)
    situation.machine = [Self.h100: 8]
    situation.tariff = power.flatMap { Tariff($0) }
    try go(by: lines)
  }

  var genesis: Genesis { situation.genesis }

  mutating func go(by lines: [String]) throws {
    situation.offers = try lines.map { try StandingOffer(StandingOfferDocument(line: $0), genesis: genesis) }
  }

  @discardableResult
  mutating func settle() -> [OfferChange] {
    var changes: [OfferChange] = []
    situation.settle(&supply, at: time, using: &generator) { changes.append($1) }
    return changes
  }

  /// The open offers after all changes, with their windows in hours since Monday.
  mutating func book() -> [String] {
    settle()
    func hour(_ slot: Slot) -> Int64 { (genesis.start(of: slot) - Self.monday) / .hour }
    func hours(_ slots: SlotRange) -> String { "\(hour(slots.start))-\(hour(slots.end))" }
    return supply.offers.filter { $0.offer.expiry > time }.map { id, offer in
      let cutouts = supply.cutouts.filter { $0.offer == id }.map { " less \($0.gpus) \(hours($0.slots))" }
      return "\(offer.gpus) at \(offer.price.micros.decimal) \(hours(offer.window))" + cutouts.joined()
    }
  }

  func sold(_ gpus: Int64, _ hours: Range<Int64>, by offer: OrderID = OrderID(word0: 1, word1: 0, word2: 0, word3: 0))
    -> SoldGPUs
  {
    let first = genesis.slot(containing: Self.monday)
    return SoldGPUs(
      offer: offer, gpuClass: Self.h100, gpus: gpus,
      slots: SlotRange(start: first + 4 * hours.lowerBound, end: first + 4 * hours.upperBound))
  }
}
