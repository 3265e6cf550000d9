import Market
import MarketFiles
import OrderBook

/// The forward curve of 90 days, hour by hour. Its floor is one pass over the same offers, which adds up a single slot.
struct CurveWorkload: Workload {
  private static let days: Int64 = 90
  private static let pricedGPUs: Int64 = 16
  /// One offer in so many is partly sold.
  private static let offersPerSale: Int = 4

  let name: String = "curve"
  private var book: OrderBook = OrderBook(seed: 7)
  private var curves: Series = Series()
  private var scans: Series = Series()

  init(_ scale: Scale, seed: UInt64) {
    var market = RectangleMarket(seed: seed &+ 70)
    let lastStart = Self.days * RectangleMarket.day - RectangleMarket.week
    for number in 0..<scale.rectangleOffers {
      market.start = RectangleMarket.firstSlot + market.generator.uniform(in: 0...lastStart)
      let offer = market.offer()
      book.insert(offer)
      guard number.isMultiple(of: Self.offersPerSale) else { continue }
      let window = offer.body.window
      book.take(offer.id, gpus: 1, slots: SlotRange(start: window.start + window.count / 4, end: window.end))
    }
  }

  var rows: [Row] { [Row("curve", curves, "us", floor: scans, goal: .atMost(3))] }

  mutating func run() {
    let first = RectangleMarket.firstSlot
    let grid = CurveGrid(
      from: first, until: first + Self.days * RectangleMarket.day, stepSlots: RectangleMarket.hour, alignedTo: first)
    var start = Stopwatch.processor()
    let points = book.curve(
      gpuClass: RectangleMarket.gpuClass, side: .offer, on: grid, pricing: Self.pricedGPUs,
      expiringAfter: RectangleMarket.time(of: first), without: [])
    curves.append(Double(Stopwatch.processorTime(since: start)) / 1000)

    let middle = grid.count / 2
    start = Stopwatch.processor()
    let levels = book.levels(gpuClass: RectangleMarket.gpuClass, side: .offer, at: grid.slots(ofPoint: middle).start)
    scans.append(Double(Stopwatch.processorTime(since: start)) / 1000)
    precondition(levels.reduce(0) { $0 + $1.gpus } == points[middle].gpus, "the curve and the scan disagree")
  }
}
