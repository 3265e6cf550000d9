import Market
import NodeCrypto

/// Turns a request into the order that is signed: rounds times to slots and fills in what was left out. The API answers
/// with the result, so that the person sees what was understood.
public struct OrderResolver: Sendable {
  /// How long after its earliest start a bid without an end may start.
  private static let defaultBidWaitMilliseconds: TimeSpan = 86_400_000

  /// The moment that a left-out time counts from.
  public let now: Timestamp

  let genesis: Genesis
  let nodes: [NodeID]

  /// A resolver of orders on a market.
  ///
  /// - Parameters:
  ///   - now: the moment that a left-out time counts from.
  ///   - nodes: the known nodes, which an order may name by their first digits.
  public init(genesis: Genesis, now: Timestamp, nodes: [NodeID] = []) {
    self.genesis = genesis
    self.now = now
    self.nodes = nodes
  }

  /// The order that `request` states. Whether it keeps the market's rules is for `OrderRules` to check.
  ///
  /// - Throws: ``OrderError`` with the field that is invalid, its value and what is allowed.
  public func resolve(_ request: OrderRequest) throws(OrderError) -> OrderBody {
    switch request.side {
    case .offer: .offer(try offer(request))
    case .bid: .bid(try bid(request))
    case .unknown: throw .field("side", value: "unknown", allowed: "offer or bid")
    }
  }

  /// The bid to quote; without a price it has the highest that the network allows.
  ///
  /// - Throws: as ``resolve(_:)-(OrderRequest)``.
  public func resolve(_ request: QuoteRequest) throws(OrderError) -> Bid {
    let highest = genesis.limits.priceMicros - genesis.limits.priceMicros % genesis.limits.priceTickMicros
    var order = OrderRequest(
      side: .bid, gpuClasses: request.gpuClasses, gpus: request.gpus, priceMicros: request.priceMicros ?? highest)
    order.durationMs = request.durationMs
    order.startMs = request.startMs
    order.endMs = request.endMs
    order.withinMs = request.withinMs
    order.minimumGpus = request.minimumGpus
    order.allOrNone = request.allOrNone
    order.split = request.split
    order.apart = request.apart
    order.requirements = request.requirements
    return try bid(order)
  }

  private func offer(_ request: OrderRequest) throws(OrderError) -> Offer {
    guard request.requirements == nil, request.withinMs == nil else {
      throw .invalid("requirements and within_ms can only be used in a bid")
    }
    guard request.split == nil, request.apart == nil else {
      let name = request.split == nil ? "apart" : "split"
      throw .invalid("\(name) can only be used in a bid")
    }
    guard request.gpuClasses.count == 1 else {
      throw .invalid("an offer needs exactly one GPU class, but gpu_classes has \(request.gpuClasses.count)")
    }
    let timeInForce = try timeInForce(of: request)
    let isWhole = try isWhole(request.allOrNone, timeInForce)
    let start = isWhole && request.startMs == nil ? firstSellableSlot : try startSlot(request.startMs)
    let end = try endSlot(from: start, lengthMs: request.durationMs, named: "duration", endMs: request.endMs)
    guard let end else { throw .invalid("an offer needs duration_ms or end_ms") }
    let window = try window(start, end)
    let gpus = try count(request.gpus, "gpus")
    var offer = Offer(
      gpuClass: try gpuClass(request.gpuClasses[0]), gpus: gpus, window: window,
      price: Price(micros: request.priceMicros),
      minimumGPUs: try request.minimumGpus.map(minimumGPUs) ?? 1,
      minimumSlots: try request.minimumMs.map(minimumSlots) ?? 1,
      attributes: try attributes(request.attributes, onto: Attributes()),
      expiry: try expiry(request.expiryMs, latest: genesis.start(of: window.end)), timeInForce: timeInForce,
      isPostOnly: request.postOnly ?? false)
    if isWhole {
      if let pieces = request.minimumGpus { try checkWhole("minimum_gpus", pieces, all: Int64(gpus)) }
      if request.minimumMs != nil {
        try checkWhole(
          "minimum_ms", Int64(offer.minimumSlots * genesis.slotMilliseconds),
          all: Int64(window.count * genesis.slotMilliseconds))
      }
      offer.minimumGPUs = gpus
      offer.minimumSlots = window.count
    }
    return offer
  }

  private func bid(_ request: OrderRequest) throws(OrderError) -> Bid {
    guard request.attributes == nil, request.minimumMs == nil else {
      throw .invalid("attributes and minimum_ms can only be used in an offer")
    }
    let timeInForce = try timeInForce(of: request)
    let (window, duration) = try hours(ofBid: request)
    let gpus = try count(request.gpus, "gpus")
    let isWhole = try isWhole(request.allOrNone, timeInForce)
    try checkApart(request.apart, isSplit: request.split == true)
    let pieces = try pieces(of: gpus, minimum: request.minimumGpus, split: request.split, isWhole: isWhole)
    return Bid(
      gpuClasses: try gpuClasses(request.gpuClasses), gpus: gpus, durationSlots: duration, window: window,
      price: Price(micros: request.priceMicros),
      minimumGPUs: pieces.minimum,
      requirements: try requirements(request.requirements, onto: Requirements()),
      expiry: try expiry(request.expiryMs, latest: latestExpiry(window, duration: duration)),
      timeInForce: timeInForce, isPostOnly: request.postOnly ?? false, isWhole: pieces.isWhole)
  }

  /// An order for its whole window can trade only if that starts after a trade can be settled.
  private var firstSellableSlot: Slot { genesis.slot(startingFrom: now + genesis.limits.proposalMilliseconds) + 1 }

  /// A bid's window, and how many slots of it the bid wants: all of them, unless it has a duration.
  private func hours(ofBid request: OrderRequest) throws(OrderError) -> (window: SlotRange, duration: Int64) {
    guard let span = request.durationMs else {
      guard let endMs = request.endMs, request.withinMs == nil else {
        throw .invalid("a bid needs duration_ms, or end_ms to buy all hours until then")
      }
      let start = request.startMs == nil ? firstSellableSlot : try startSlot(request.startMs)
      let all = try window(start, genesis.slot(containing: try time(endMs, "end_ms")))
      return (all, all.count)
    }
    let duration = try slots(span, "duration")
    let start = try startSlot(request.startMs)
    let statedEnd = try endSlot(from: start, lengthMs: request.withinMs, named: "within", endMs: request.endMs)
    let horizon = genesis.slot(containing: now + genesis.limits.horizonMilliseconds)
    let defaultEnd = min(start + duration + Self.defaultBidWaitMilliseconds / genesis.slotMilliseconds, horizon)
    return (try window(start, statedEnd ?? max(defaultEnd, start + duration)), duration)
  }

  /// The end of a window, which a request gives as a length or as a time; nil when it gives neither.
  func endSlot(from start: Slot, lengthMs: TimeSpan?, named name: String, endMs: Timestamp?) throws(OrderError) -> Slot?
  {
    switch (lengthMs, endMs) {
    case (let length?, nil): start + (try slots(length, name))
    case (nil, let last?): genesis.slot(containing: try time(last, "end_ms"))
    case (nil, nil): nil
    case (_?, _?): throw .invalid("give either \(name)_ms or end_ms, not both")
    }
  }

  /// A bid can be filled until its last possible run starts.
  func latestExpiry(_ window: SlotRange, duration: Int64) -> Timestamp {
    max(genesis.start(of: window.end - min(duration, window.count)), now + 1)
  }

  // MARK: How an order works

  /// The time in force; `gtt` is `gtc` with an expiry.
  func timeInForce(_ name: String?, expiryMs: Timestamp?) throws(OrderError) -> TimeInForce {
    let conflict = OrderError.invalid("expiry_ms cannot be used with time_in_force \"\(name ?? "")\"; use gtt")
    switch name {
    case nil: return .goodTillCancelled
    case "gtt":
      guard expiryMs != nil else {
        throw .invalid("a gtt order needs expiry_ms")
      }
      return .goodTillCancelled
    case "gtc", "ioc", "fok":
      guard expiryMs == nil else { throw conflict }
      return name == "gtc" ? .goodTillCancelled : name == "ioc" ? .immediateOrCancel : .fillOrKill
    case let other?:
      throw .field("time_in_force", value: "\"\(other)\"", allowed: "gtc, gtt, ioc or fok")
    }
  }

  private func timeInForce(of request: OrderRequest) throws(OrderError) -> TimeInForce {
    let timeInForce = try timeInForce(request.timeInForce, expiryMs: request.expiryMs)
    guard request.postOnly == true, timeInForce.isImmediate else { return timeInForce }
    let name = timeInForce == .fillOrKill ? "fok" : "ioc"
    throw .invalid("post_only cannot be used with time_in_force \"\(name)\", which must trade immediately")
  }

  /// Whether the whole order has to be traded at once.
  private func isWhole(_ allOrNone: Bool?, _ timeInForce: TimeInForce) throws(OrderError) -> Bool {
    guard timeInForce == .fillOrKill else { return allOrNone ?? false }
    guard allOrNone != false else {
      throw .invalid("all_or_none cannot be false with time_in_force \"fok\", which is always all or none")
    }
    return true
  }

  /// Fails when an all-or-none offer states a smallest piece that is not all of it.
  private func checkWhole(_ name: String, _ piece: Int64, all: Int64) throws(OrderError) {
    guard piece == all else {
      throw .invalid("\(name) cannot be \(piece) with all_or_none, because one trade must fill the whole order")
    }
  }

  /// Fails when the pieces of a bid that has none are to lie apart.
  func checkApart(_ apart: Bool?, isSplit: Bool) throws(OrderError) {
    guard apart == true, !isSplit else { return }
    throw .invalid("apart can only be used with split")
  }

  /// The fewest GPUs of a bid in one trade, and whether it is all-or-none over several offers. A bid that states
  /// nothing about pieces needs all GPUs from one offer.
  func pieces(of gpus: Int32, minimum: Int64?, split: Bool?, isWhole: Bool) throws(OrderError)
    -> (minimum: Int32, isWhole: Bool)
  {
    let stated = try minimum.map(minimumGPUs)
    if split == false, let stated, stated != gpus {
      throw .invalid("minimum_gpus cannot be \(stated) when split is false, because the bid has only one piece")
    }
    let fewest = stated ?? (split == true ? 1 : gpus)
    return (fewest, isWhole && fewest < gpus)
  }
}
