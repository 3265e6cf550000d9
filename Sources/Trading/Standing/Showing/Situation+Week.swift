import Market
import NodeAPI
import NodeCore
import WorkerProtocol

/// The owner's screen.
extension Situation {
  /// The next week of each class that the machine or a standing offer has.
  package func week(of supplies: [Supply], devices: [GPUClassIndex: [GPUUseDocument]], at time: Timestamp)
    -> [ClassWeekDocument]
  {
    let periods = periods(in: time..<time + 7 * .day)
    let shares = Dictionary(grouping: shares, by: \.id.gpuClass)
    return Set(shares.keys).union((machine ?? [:]).keys).sorted().map { gpuClass in
      let (shares, devices) = (shares[gpuClass] ?? [], devices[gpuClass] ?? [])
      let tally = SupplyTally(of: gpuClass, in: supplies)
      let idleWorkers = Int64(devices.count(where: \.hasIdleWork))
      var week: [PlannedHoursDocument] = []
      for period in periods {
        for var next in hours(of: gpuClass, shares, tally, supplies, in: period, at: time) {
          next.idle = min(next.idle, idleWorkers)
          var joined = next
          joined.startMs = week.last?.startMs ?? next.startMs
          var last = week.last
          last?.endMs = next.endMs
          if last == joined { week[week.count - 1] = joined } else { week.append(next) }
        }
      }
      return ClassWeekDocument(
        gpuClass: genesis.gpuClass(at: gpuClass).id,
        gpus: week.map { $0.sold + $0.onSale }.reduce(machine?[gpuClass] ?? shares.map(\.gpus).reduce(0, +), max),
        devices: GPUUseDocument.Use.allCases.flatMap { use in devices.filter { $0.use == use } }, hours: week)
    }
  }

  private func hours(
    of gpuClass: GPUClassIndex, _ shares: [Share], _ tally: SupplyTally, _ supplies: [Supply], in period: Period,
    at time: Timestamp
  )
    -> [PlannedHoursDocument]
  {
    let whole = SlotRange(
      start: genesis.slot(startingFrom: period.times.lowerBound),
      end: genesis.slot(startingFrom: period.times.upperBound))
    let active = zip(shares, gpus(of: shares, in: period)).first { $1 > 0 }?.0
    return whole.cut(by: tally.edges).map { slots in
      let open = tally.listings(in: slots)
      let cheapest = (open.first { $0.listing.tier == .firm } ?? open.first)?.listing
      let (sold, onSale) = counts(of: gpuClass, shares, tally, in: slots)
      var why: String
      if let cheapest {
        let share = shares.first { $0.id == cheapest.share }
        why = share.map { explain($0, in: period, asked: cheapest) } ?? "offered manually"
        if let price = open.first(where: { $0.listing.tier == .interruptible })?.listing.price {
          why += cheapest.tier == .firm ? "; interruptible at \(price.micros.decimal)" : "; interruptible only"
        }
      } else if !supplies.isEmpty, supplies.allSatisfy({ $0.hasMaintenance(in: slots) }) {
        why = "planned maintenance"
      } else if let active {
        let isFar = genesis.start(of: slots.end) - time > active.offer.aheadMilliseconds / 7 * 6
        why =
          sold >= active.gpus
          ? "sold" : obstacle(to: active, in: period) ?? (isFar ? "not on sale yet: too far ahead" : "not on sale")
      } else {
        why = shares.isEmpty ? "no standing offer" : "outside the standing offer's hours"
      }
      if !period.isShed, !idleWorkPays(on: gpuClass, in: period) { why += "; idle work is unprofitable" }
      var hours = PlannedHoursDocument(
        startMs: genesis.start(of: slots.start), endMs: genesis.start(of: slots.end),
        sold: sold,
        onSale: onSale, idle: max(0, idleGPUs(of: gpuClass, shares: shares, in: period) - sold),
        why: why)
      (hours.priceMicros, hours.costMicros) = (cheapest?.price.micros, cost(of: gpuClass, in: period))
      return hours
    }
  }

  /// The GPUs that are sold and on sale. One that both tiers have counts once.
  private func counts(of gpuClass: GPUClassIndex, _ shares: [Share], _ tally: SupplyTally, in slots: SlotRange)
    -> (sold: Int64, onSale: Int64)
  {
    let bothWays = shares.filter { $0.offer.interruptible != nil }.map(\.id)
    let distinct = tally.listings(in: slots).filter { listing, _ in
      listing.tier == .interruptible || listing.share.map(bothWays.contains) != true
    }
    let installed = bothWays.isEmpty ? nil : machine?[gpuClass]
    return (min(tally.soldGPUs(in: slots), installed ?? .max), distinct.map(\.gpus).reduce(0, +))
  }

  private func obstacle(to share: Share, in period: Period) -> String? {
    do { _ = try price(of: share, in: period, tier: share.offer.mainTier) } catch { return error.rawValue }
    return nil
  }

  private func explain(_ share: Share, in period: Period, asked: SupplyTally.Listing) -> String {
    guard let (micros, reason) = try? price(of: share, in: period, tier: asked.tier) else { return "being withdrawn" }
    let (gpuClass, words) = (share.id.gpuClass, share.offer.document.price)
    let power =
      "\(draw(of: gpuClass)) W \(watts[gpuClass] == nil ? "rated" : "measured") at \(period.kWhMicros?.decimal ?? "") per kWh"
    let text =
      switch (reason, share.offer.basis) {
      case (.basis, .fixed), (.basis, nil): "your price"
      case (.basis, .cost): "\(words): \(power)"
      case (.basis, .index(let factor)): explainFollowing(share, factor: factor)
      case (.least, _): "your minimum price"
      case (.cost, _): "raised to the cost: \(power)"
      case (.idleWork, _): "raised to what idle work earns"
      case (.minimum, _): "raised to offers.minimum_price"
      }
    return micros < asked.price.micros
      ? "\(text); would be \(micros.decimal), but is offered together with more expensive hours" : text
  }

  private func explainFollowing(_ share: Share, factor: Int64) -> String {
    let index = followed[share.priceName].map { "the index is \($0.indexMicros.decimal)" }
    let limits = IndexLimits(of: share, factor: factor, in: self)?.explanation
    return ["follows \(share.offer.document.price)", index, limits].compactMap { $0 }.joined(separator: "; ")
  }

  /// A sentence for each standing offer that cannot sell anything.
  package func troubles(at time: Timestamp) -> [String] {
    guard shedUntil <= time else { return [] }
    let runs = Tier.allCases.flatMap { self.runs(at: time, tier: $0) }
    let period = periods(in: time..<time + 1)[0]
    return offers.enumerated().compactMap { index, offer in
      let own = runs.filter { $0.share.offer == offer }
      if own.contains(where: { awaitsIndex($0.share) }) {
        return "Standing offer \(index + 1) gets its price from the index once the node has caught up with the market."
      }
      let isSelling = own.flatMap(\.runs).contains {
        $0.slots.count >= offer.shortestSlots && genesis.start(of: $0.slots.end) > time
      }
      if isSelling, offer.interruptible != nil, machine == nil {
        return "Standing offer \(index + 1) sells only firm hours: \(Obstacle.noWorker.rawValue)."
      }
      guard !isSelling else { return nil }
      let missing =
        if machine == nil {
          "without a worker, it must name a GPU count and a class"
        } else {
          offer.machines == nil ? "the worker has no such GPUs" : "none of its machines is selling such GPUs right now"
        }
      let why = own.first.map {
        obstacle(to: $0.share, in: period)
          ?? "it covers too few hours, or earlier standing offers use all the GPUs. Those keep selling in their own "
          + "hours until you remove them"
      }
      return "Standing offer \(index + 1) is not selling anything: \(why ?? missing)."
    }
  }
}
