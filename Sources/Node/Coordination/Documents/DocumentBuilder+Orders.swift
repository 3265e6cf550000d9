import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// Orders.
extension DocumentBuilder {
  /// An order.
  ///
  /// - Parameter state: its state if it is this node's own; nil takes the state from the book.
  package func order(_ order: Order, state: OwnOrderState?) -> OrderDocument {
    let held = core.book.state(of: order.id)
    let staleness = core.staleness(of: order.owner, now: now)
    var document = OrderDocument(
      id: order.id, side: .init(order.side),
      state: .init(name: (state ?? bookState(order, held)).rawValue), owner: order.owner,
      own: order.owner == core.own,
      stale: staleness != nil,
      gpuClasses: order.body.gpuClasses.map { genesis.gpuClass(at: $0).id }, gpus: Int64(order.body.gpus),
      gpusLeft: Int64(held.map(left) ?? 0), startMs: start(of: order.body.window.start),
      endMs: start(of: order.body.window.end), durationMs: nil, priceMicros: order.body.price.micros,
      minimumGpus: 1, minimumMs: nil, attributes: nil, requirements: nil,
      placedMs: order.priority.time, expiryMs: order.body.expiry, calendar: nil)
    document.staleBecause = staleness?.reason.rawValue
    document.gpuSecondsLeft = held.map(gpuSecondsLeft)
    if let state {
      if state != .open, state != .reserved { (document.gpusLeft, document.gpuSecondsLeft) = (0, 0) }
      document.gpusTraded = core.traded(of: order).gpus(of: order.body)
      document.undecided = core.undecidedCount(of: order.id)
      document.tag = tag(order.id)
    }
    document.timeInForce = timeInForce(order.body)
    document.postOnly = order.body.isPostOnly
    document.allOrNone = order.body.isAllOrNone
    document.ownerRecord = record(of: order.owner)
    document.ownerFailure = recentFailure(of: order.owner)
    switch order.body {
    case .offer(let offer):
      document.minimumGpus = Int64(offer.minimumGPUs)
      document.minimumMs = offer.minimumSlots * genesis.slotMilliseconds
      document.attributes = attributes(offer.attributes)
      document.machine = machine(of: order.owner, gpuClass: offer.gpuClass, gpus: 1)
      document.terms = terms(of: order.owner)
      document.providerName = name(of: order.owner)
      document.calendar = held?.calendar.map(runs)
      document.gpusLeftThroughout = min(document.gpusLeft, Int64(held?.calendar.flatMap { freeGPUs($0).min() } ?? 0))
    case .bid(let bid):
      document.durationMs = bid.durationSlots * genesis.slotMilliseconds
      document.minimumGpus = Int64(bid.minimumGPUs)
      document.requirements = requirements(bid.requirements)
      document.buyerName = name(of: order.owner)
      document.apart = core.mayLieApart(order.id)
    }
    return document
  }

  /// One of this node's orders; nil for any other id.
  package func ownOrder(_ id: OrderID) -> OrderDocument? {
    core.ownOrderState(id, now: now).map { order($0.order, state: $0.state) }
  }

  /// The time in force as the API names it. `gtt` is `gtc` with an expiry while the order could still be filled.
  private func timeInForce(_ body: OrderBody) -> String {
    switch body.timeInForce {
    case .immediateOrCancel: return "ioc"
    case .fillOrKill: return "fok"
    case .goodTillCancelled:
      let duration = if case .bid(let bid) = body { bid.durationSlots } else { Int64(0) }
      return body.expiry < genesis.start(of: body.window.end - duration) ? "gtt" : "gtc"
    }
  }

  private func bookState(_ order: Order, _ held: OrderState?) -> OwnOrderState {
    guard let held, order.body.expiry > now else { return .expired }
    return held.isOpen ? .open : .filled
  }

  /// GPUs that can still be traded: the rest of a bid, or the most free GPUs in one future slot of an offer.
  private func left(_ state: OrderState) -> Int32 {
    guard let calendar = state.calendar else { return state.remainingGPUs }
    return freeGPUs(calendar).max() ?? 0
  }

  /// The free GPUs of an offer in each run of slots from now on.
  private func freeGPUs(_ calendar: CapacityCalendar) -> [Int32] {
    let next = genesis.slot(startingFrom: now)
    return calendar.runs.filter { $0.slots.end > next }.map(\.free)
  }

  private func gpuSecondsLeft(_ state: OrderState) -> Int64 {
    let slotSeconds = genesis.slotMilliseconds.seconds
    switch state.order.body {
    case .bid(let bid): return Int64(state.remainingGPUs) * bid.durationSlots * slotSeconds
    case .offer:
      let next = genesis.slot(startingFrom: now)
      let free = state.calendar?.runs.map { run in
        Int64(run.free) * max(0, run.slots.end.index - max(run.slots.start, next).index)
      }
      return (free ?? []).reduce(0, +) * slotSeconds
    }
  }

  private func runs(_ calendar: CapacityCalendar) -> [CalendarRunDocument] {
    calendar.runs.filter { $0.used > 0 }.map {
      CalendarRunDocument(
        startMs: start(of: $0.slots.start), endMs: start(of: $0.slots.end), usedGpus: $0.used)
    }
  }

  private func attributes(_ attributes: Attributes) -> AttributesDocument? {
    guard !attributes.isEmpty else { return nil }
    var out = AttributesDocument()
    out.region = attributes.region.isEmpty ? nil : attributes.region
    out.interconnect = attributes.interconnect.isEmpty ? nil : attributes.interconnect
    out.driver = attributes.driver.isEmpty ? nil : attributes.driver
    for (number, value) in attributes.numbers.stated { out[number] = Int64(value) }
    let probed = attributes.probed.attributes.map(\.name)
    out.probed = probed.isEmpty ? nil : probed
    out.interruptionNoticeMs = attributes.notice?.duration
    return out
  }

  package func requirements(_ requirements: Requirements) -> RequirementsDocument? {
    guard !requirements.isEmpty else { return nil }
    var out = RequirementsDocument()
    out.regions = requirements.regions.isEmpty ? nil : requirements.regions
    out.interconnect = requirements.interconnect.isEmpty ? nil : requirements.interconnect
    for (number, value) in requirements.numbers.stated { out[number] = Int64(value) }
    out.probedOnly = requirements.probedOnly ? true : nil
    out.providers = requirements.providers.isEmpty ? nil : requirements.providers.map(\.hex)
    out.excludedProviders = requirements.excludedProviders.isEmpty ? nil : requirements.excludedProviders.map(\.hex)
    out.minimumSettledTrades =
      requirements.minimumSettledTrades == 0 ? nil : Int64(requirements.minimumSettledTrades)
    out.maximumFailurePercent = requirements.maximumFailurePercent.map(Int64.init)
    out.interruptible = requirements.tier == .interruptible ? true : nil
    out.minimumNoticeMs = requirements.minimumNotice?.duration
    return out
  }
}
