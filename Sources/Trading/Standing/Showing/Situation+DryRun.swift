import Market
import NodeAPI
import OrderBook

extension Situation {
  /// A trade of any two nodes.
  package typealias PastTrade = (time: Timestamp, price: Price, sold: SoldGPUs)

  /// How far a dry run looks back.
  package static let pastMilliseconds: TimeSpan = 7 * .day

  /// Changes `supplies` to what the standing offers want, and tries them on past trades.
  ///
  /// They get each trade whose hours they had free at no higher price, at their own price. That is an upper estimate: the
  /// buyer may have had demands that no receipt shows.
  package func dryRun(
    _ supplies: inout [MachineName: Supply], at time: Timestamp, on trades: [PastTrade],
    index: (GPUClassIndex, Timestamp) -> Price?
  ) -> DryRunDocument {
    var generator = SplitMix64(seed: 0)
    for name in supplies.keys { supplies[name]?.forgetChanges() }
    settle(&supplies, at: time, using: &generator)
    let standing = supplies.sorted { $0.key < $1.key }.flatMap { _, supply in
      supply.offers.filter { supply.shareNumbers[$0.id] != nil }
    }
    let offers = standing.map { _, offer in
      var planned = PlannedOfferDocument(
        gpuClass: genesis.gpuClass(at: offer.gpuClass).id, gpus: Int64(offer.gpus),
        startMs: max(time, genesis.start(of: offer.window.start)),
        endMs: genesis.start(of: offer.window.end), priceMicros: offer.price.micros)
      planned.interruptible = offer.tier == .interruptible
      return planned
    }
    let classes = soldClasses
    let trades = trades.filter { classes.contains($0.sold.gpuClass) }.sorted { $0.time < $1.time }
    var result = DryRunDocument(
      offers: offers.sorted { ($0.gpuClass, $0.startMs) < ($1.gpuClass, $1.startMs) }, marketTrades: trades.count,
      trades: 0,
      gpuSeconds: 0, earnedMicros: 0)
    var past = self
    (past.followed, past.shedUntil) = ([:], .zero)
    var taken: [Share.ID: StepCalendar] = [:]
    for (_, trades) in Dictionary(grouping: trades, by: { $0.time.roundedDown(to: .hour) }).sorted(by: {
      $0.key < $1.key
    }
    ) {
      past.follow(at: trades[0].time) { index($0, trades[0].time) }
      let runs = past.runs(at: trades[0].time).flatMap { share, runs in runs.map { (share, $0) } }
      for (time, price, sold) in trades {
        let fitting = runs.filter { share, run in
          share.id.gpuClass == sold.gpuClass && run.slots.contains(sold.slots) && run.price <= price
            && sold.slots.count >= share.offer.shortestSlots
            && genesis.start(of: sold.slots.end) - time <= share.offer.aheadMilliseconds
            && (taken[share.id]?.mostUsed(in: sold.slots) ?? 0) + sold.gpus <= run.gpus
        }
        guard let (share, run) = fitting.min(by: { $0.1.price < $1.1.price }) else { continue }
        taken[share.id, default: StepCalendar()].add(sold.gpus, sold.slots)
        let seconds = sold.slots.count * genesis.slotMilliseconds.seconds
        result.trades += 1
        result.gpuSeconds += sold.gpus * seconds
        result.earnedMicros += run.price.total(gpus: sold.gpus, seconds: seconds)?.micros ?? 0
      }
    }
    return result
  }
}
