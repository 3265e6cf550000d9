import Market

/// Hours in a row that a share sells at one price.
struct Run {
  var slots: SlotRange
  let gpus: Int64
  let price: Price
}

/// The price of each hour.
extension Situation {
  /// What has set a price.
  enum Reason { case basis, least, cost, idleWork, minimum }

  /// Why an hour has no price.
  enum Obstacle: String, Error {
    case shed = "withdrawn for the power event"
    case noCost = "the electricity price is unknown; set power.price"
    case noIndex = "too few nodes are trading to form an index; set a minimum price to sell until there is one"
    case noFloor = "this class has no reference price; set a minimum price with `least` to follow the index"
    case notOffered = "not on sale"
    case noWorker = "interruptible hours need a worker"
    case tooDear = "the price would exceed the market's maximum"
  }

  /// The highest of the share's own price and its floors, rounded up to the market's tick.
  func price(of share: Share, in period: Period, tier: Tier = .firm) throws(Obstacle) -> (micros: Int64, reason: Reason)
  {
    if period.isShed { throw .shed }
    let (offer, gpuClass) = (share.offer, share.id.gpuClass)
    let cost = cost(of: gpuClass, in: period)
    if offer.coversCost, cost == nil { throw .noCost }
    var price = (micros: Int64(1), reason: Reason.basis)
    func raise(to micros: Int64?, _ reason: Reason) {
      if let micros, micros > price.micros { price = (micros, reason) }
    }
    switch tier {
    case .firm:
      raise(to: try firmMicros(of: share, cost: cost), .basis)
      raise(to: offer.leastMicros, .least)
    case .interruptible:
      raise(to: try interruptibleMicros(of: share, in: period), .basis)
    }
    raise(to: offer.coversCost ? cost : nil, .cost)
    raise(to: idleEarnings[gpuClass], .idleWork)
    raise(to: minimumPrices[gpuClass]?.micros, .minimum)
    let tick = genesis.limits.priceTickMicros
    guard price.micros <= genesis.limits.priceMicros / tick * tick else { throw .tooDear }
    return ((price.micros + tick - 1) / tick * tick, price.reason)
  }

  /// Nil if the minimum price applies because there is no index.
  private func firmMicros(of share: Share, cost: Int64?) throws(Obstacle) -> Int64? {
    switch share.offer.basis {
    case nil: throw .notOffered
    case .fixed(let micros): return micros
    case .cost(let factor):
      guard let cost else { throw .noCost }
      return cost.scaled(by: factor)
    case .index(let factor):
      guard let limits = IndexLimits(of: share, factor: factor, in: self) else { throw .noFloor }
      let micros = followed[share.priceName].map { limits.clamp($0.micros) }
      guard micros != nil || share.offer.leastMicros != nil else { throw .noIndex }
      return micros
    }
  }

  private func interruptibleMicros(of share: Share, in period: Period) throws(Obstacle) -> Int64 {
    guard let terms = share.offer.interruptible else { throw .notOffered }
    guard machine != nil else { throw .noWorker }
    switch terms.basis {
    case .fixed(let micros): return micros
    case .firmPrice(let factor): return try price(of: share, in: period).micros.scaled(by: factor)
    }
  }

  /// The runs of each share from the start of the day on, so that they do not shift as the hours pass.
  func runs(at time: Timestamp, tier: Tier = .firm) -> [(share: Share, runs: [Run])] {
    guard tier == .firm || offers.contains(where: { $0.interruptible != nil }) else { return [] }
    let start = time.roundedDown(to: .day)
    let periods = periods(in: start..<start + (offers.map(\.aheadMilliseconds).max() ?? 0) + 2 * .day)
    return Dictionary(grouping: shares, by: \.id.gpuClass).sorted { $0.key < $1.key }.flatMap { _, shares in
      let gpus = periods.map { self.gpus(of: shares, in: $0) }
      return shares.enumerated().map { rank, share in
        (share, runs(of: share, in: periods, gpus: gpus.map { $0[rank] }, tier: tier))
      }
    }
  }

  /// A lease lies within one offer. So hours whose prices are within a tenth of each other make one run at the highest
  /// of them, and so do hours that would be too few for the shortest lease.
  private func runs(of share: Share, in periods: [Period], gpus: [Int64], tier: Tier) -> [Run] {
    typealias Stretch = (start: Timestamp, end: Timestamp, gpus: Int64, low: Int64, high: Int64)
    func join(_ stretches: [Stretch], if belong: (Stretch, Stretch) -> Bool) -> [Stretch] {
      stretches.reduce(into: []) { joined, next in
        guard let last = joined.last, last.end == next.start, last.gpus == next.gpus, belong(last, next) else {
          return joined.append(next)
        }
        joined[joined.count - 1] = (last.start, next.end, last.gpus, min(last.low, next.low), max(last.high, next.high))
      }
    }
    let shortest = share.offer.shortestSlots * genesis.slotMilliseconds
    let hours = zip(periods, gpus).compactMap { period, gpus -> Stretch? in
      guard gpus > 0, let micros = try? price(of: share, in: period, tier: tier).micros else { return nil }
      return (period.times.lowerBound, period.times.upperBound, gpus, micros, micros)
    }
    let alike = join(hours) { last, next in
      let low = min(last.low, next.low)
      return max(last.high, next.high) - low <= low / 10
    }
    let long = join(alike) { last, _ in last.end - last.start < shortest }
    return join(long) { $1.end - $1.start < shortest || $0.high == $1.high }.compactMap { stretch in
      let (start, end) = (genesis.slot(startingFrom: stretch.start), genesis.slot(containing: stretch.end))
      guard start < end else { return nil }
      return Run(slots: SlotRange(start: start, end: end), gpus: stretch.gpus, price: Price(micros: stretch.high))
    }
  }
}
