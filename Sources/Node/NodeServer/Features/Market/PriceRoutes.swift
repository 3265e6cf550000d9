import Hummingbird
import Market
import MarketData
import NIOCore
import NodeAPI

/// What receipts say of prices: the spot index and candles.
struct PriceRoutes: Sendable {
  let node: NodeRuntime
  let spotIndex: SpotIndexSource

  func addRoutes(to routes: inout Routes) {
    routes.addResponse(API.index) { request in
      let range = try intervals(request, step: SpotIndex.stepMilliseconds)
      guard let name = request.query("gpu_class") else { return try await Response.json(indexes()) }
      try node.genesis.requireClass(named: name)
      return try await Response.json(index(of: name, range))
    }
    routes.add(API.candles) { request in
      let name = try request.requiredQuery("gpu_class")
      try node.genesis.requireClass(named: name)
      return try await candles(of: name, intervals(request, step: 1))
    }
  }

  private func indexes() async throws -> [IndexDocument] {
    let time = SpotIndex.moment(atOrBefore: node.clock.now)
    let start = time - SpotIndex.windowMilliseconds
    let names = node.genesis.gpuClasses.map(\.id)
    let history = try await node.prices(of: names, from: start, until: time)
    return names.flatMap { name in
      spotIndex.points(of: name, at: [time], in: history).map { point in
        var document = IndexDocument(
          gpuClass: name, valueMicros: point.price?.micros, windowMs: SpotIndex.windowMilliseconds,
          gpuSeconds: point.volume.gpuSeconds, receipts: point.receipts, identities: point.identities,
          timeMs: time)
        let trades = history.tape.trades(of: name, from: start, until: time)
        document.lastPriceMicros = trades.last { history.withheld[$0.id] == nil }?.price.micros
        return document
      }
    }
  }

  private func index(of name: String, _ range: IntervalRange) async throws -> [IndexPointDocument] {
    let last = node.clock.now.roundedDown(to: range.intervalMs)
    let times = (0..<range.count).reversed().map { last - Int64($0) * range.intervalMs }
    let start = times[0] - SpotIndex.windowMilliseconds
    let history = try await node.prices(of: [name], from: start, until: last)
    return spotIndex.points(of: name, at: times, in: history).map {
      IndexPointDocument(
        timeMs: $0.time, valueMicros: $0.price?.micros, gpuSeconds: $0.volume.gpuSeconds,
        receipts: $0.receipts)
    }
  }

  private func candles(of name: String, _ range: IntervalRange) async throws -> [CandleDocument] {
    let end = node.clock.now.roundedDown(to: range.intervalMs) + range.intervalMs
    let start = end - Int64(range.count) * range.intervalMs
    let history = try await node.prices(of: [name], from: start, until: end)
    let trades = history.tape.trades(of: name, from: start, until: end).filter { history.withheld[$0.id] == nil }
    return Candle.candles(of: trades, intervalMilliseconds: range.intervalMs).map {
      CandleDocument(
        startMs: $0.start, endMs: $0.end, openMicros: $0.open.micros,
        highMicros: $0.high.micros, lowMicros: $0.low.micros, closeMicros: $0.close.micros,
        gpuSeconds: $0.volume.gpuSeconds, trades: $0.trades)
    }
  }

  /// The intervals that a request asks for, whose length is a multiple of `step`.
  private func intervals(_ request: RouteRequest<some Any>, step: TimeSpan) throws -> IntervalRange {
    let allowed = IntervalRange.intervals
    let lengths = Int(max(allowed.lowerBound, step))...Int(allowed.upperBound)
    let interval = try request.number("interval_ms", allowed: lengths).map { TimeSpan($0) }
    let length = interval ?? IntervalRange.defaultIntervalMs
    guard length % step == 0 else {
      throw Problem.badRequest("interval_ms is \"\(length)\"; allowed: multiples of \(step)")
    }
    let count = try request.number("count", allowed: 1...IntervalRange.maximumCount) ?? IntervalRange.defaultCount
    guard let range = IntervalRange(spanMs: Int64(count) * length, intervalMs: length) else {
      preconditionFailure("as many intervals as are allowed are too many")
    }
    return range
  }
}
