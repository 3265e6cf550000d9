import Coordination
import Market
import NodeAPI
import NodeCore
import OrderBook

/// Forward curves. The book is read at least hourly and then folded, so that a price for the night counts in its day.
extension DocumentBuilder {
  var classesWithOrders: [GPUClassIndex] { genesis.gpuClassIndices.filter(hasOrders) }

  func hasOrders(in gpuClass: GPUClassIndex) -> Bool {
    [Side.offer, .bid].contains {
      !core.book.restingOrders(gpuClass: gpuClass, side: $0, expiringAfter: now, limit: 1).isEmpty
    }
  }

  func curves(of classes: [GPUClassIndex], in periods: DeliveryPeriods, pricing gpus: Int64) -> [CurveDocument] {
    let leftOut = core.ownersNotTaken(now: now).union([core.own])
    let grid = periods.grid
    let times = (0..<grid.count).map(grid.slots).map { genesis.start(of: $0.start)..<genesis.start(of: $0.end) }
    return classes.map { gpuClass in
      let offers = core.book.curve(
        gpuClass: gpuClass, side: .offer, on: grid, pricing: gpus, expiringAfter: now, without: leftOut)
      let bids = core.book.curve(
        gpuClass: gpuClass, side: .bid, on: grid, pricing: 1, expiringAfter: now, without: leftOut)
      var remaining = times.indices[...]
      let rows = periods.ranges.map { period in
        remaining = remaining.drop { times[$0].upperBound <= period.lowerBound }
        let points = remaining.prefix { times[$0].lowerBound < period.upperBound }
        let spans = times[points].map { $0.clamped(to: period) }.map { $0.upperBound - $0.lowerBound }
        return CurveDocument.Row(period, spans: spans, offers: offers[points], bids: bids[points], gpus: gpus)
      }
      return CurveDocument(gpuClass: genesis.gpuClass(at: gpuClass).id, gpus: gpus, rows: rows)
    }
  }
}

extension CurveDocument.Row {
  /// - Parameter spans: for how many milliseconds of the period each point stands.
  fileprivate init(
    _ period: Range<Timestamp>, spans: [TimeSpan], offers: ArraySlice<CurvePoint>, bids: ArraySlice<CurvePoint>,
    gpus: Int64
  ) {
    self.init(startMs: period.lowerBound, endMs: period.upperBound)
    freeGpus = offers.map(\.gpus).min() ?? 0
    mostFreeGpus = offers.map(\.gpus).max() ?? 0
    bestOfferMicros = offers.compactMap(\.best).min()?.micros
    limitMicros = offers.compactMap(\.limit).max()?.micros
    wantedGpus = bids.map(\.gpus).max() ?? 0
    bestBidMicros = bids.compactMap(\.best).max()?.micros
    var cost: Int128 = 0
    for (point, span) in zip(offers, spans) where point.limit != nil {
      coveredMs += span
      cost += Int128(point.hourlyMicros) * Int128(span)
    }
    priceMicros = coveredMs == 0 ? nil : Int64(clamping: cost / (Int128(coveredMs) * Int128(gpus)))
  }
}
