import Market

/// Applies an amend to an order. What it leaves out keeps its meaning, not its number: an order without an expiry, a
/// bid for exact hours or in one piece, and an all-or-none order stay so when their sizes change.
extension OrderResolver {
  /// The terms of the amended order.
  ///
  /// - Throws: ``OrderError`` naming the field that cannot be understood or amended.
  public func resolve(_ request: AmendRequest, of old: OrderBody) throws(OrderError) -> OrderBody {
    guard request != AmendRequest() else {
      throw .invalid("the amendment changes nothing; give at least one field to change")
    }
    guard !old.timeInForce.isImmediate else {
      throw .invalid("an immediate order (ioc or fok) cannot be amended")
    }
    if let name = request.timeInForce, ["ioc", "fok"].contains(name) {
      throw .invalid("an open order cannot be changed to \(name); cancel it and place a new one")
    }
    _ = try timeInForce(request.timeInForce, expiryMs: request.expiryMs)
    let removed = try removed(request.remove ?? [], side: old.side)
    switch old {
    case .offer(let offer): return .offer(try amend(offer, request, removed))
    case .bid(let bid): return .bid(try amend(bid, request, removed))
    }
  }

  private func amend(
    _ old: Offer, _ request: AmendRequest, _ removed: [AmendRequest.Removable]
  ) throws(OrderError) -> Offer {
    guard request.requirements == nil, request.withinMs == nil, request.split == nil, request.apart == nil,
      request.gpuClasses == nil
    else {
      throw .invalid("gpu_classes, within_ms, split, apart and requirements can only be amended on a bid")
    }
    var new = old
    if let gpus = request.gpus { new.gpus = try count(gpus, "gpus") }
    if let price = request.priceMicros { new.price = Price(micros: price) }
    let start = try request.startMs.map(startSlot) ?? old.window.start
    let end = try endSlot(from: start, lengthMs: request.durationMs, named: "duration", endMs: request.endMs)
    new.window = try window(start, end ?? old.window.end)

    let wasWhole = OrderBody.offer(old).isAllOrNone && request.minimumGpus == nil && request.minimumMs == nil
    new.minimumGPUs = try request.minimumGpus.map(minimumGPUs) ?? min(old.minimumGPUs, new.gpus)
    new.minimumSlots = try request.minimumMs.map(minimumSlots) ?? min(old.minimumSlots, new.window.count)
    if request.allOrNone == true {
      guard request.minimumGpus == nil, request.minimumMs == nil else {
        throw .invalid("all_or_none cannot be combined with minimum_gpus or minimum_ms")
      }
    } else if request.allOrNone == false, wasWhole {
      new.minimumGPUs = 1
      new.minimumSlots = 1
    }
    if request.allOrNone ?? wasWhole {
      new.minimumGPUs = new.gpus
      new.minimumSlots = new.window.count
    }

    for part in removed { try remove(part, from: &new.attributes, request.attributes) }
    new.attributes = try attributes(request.attributes, onto: new.attributes)
    new.isPostOnly = request.postOnly ?? old.isPostOnly
    new.expiry = try expiry(
      request, old: old.expiry, oldLatest: genesis.start(of: old.window.end),
      latest: genesis.start(of: new.window.end))
    return new
  }

  private func amend(
    _ old: Bid, _ request: AmendRequest, _ removed: [AmendRequest.Removable]
  ) throws(OrderError) -> Bid {
    guard request.attributes == nil, request.minimumMs == nil else {
      throw .invalid("attributes and minimum_ms can only be amended on an offer")
    }
    var new = old
    if let ids = request.gpuClasses { new.gpuClasses = try gpuClasses(ids) }
    if let gpus = request.gpus { new.gpus = try count(gpus, "gpus") }
    if let price = request.priceMicros { new.price = Price(micros: price) }
    if let duration = request.durationMs { new.durationSlots = try slots(duration, "duration") }
    let start = try request.startMs.map(startSlot) ?? old.window.start
    let end = try endSlot(from: start, lengthMs: request.withinMs, named: "within", endMs: request.endMs)
    let wasExact = old.window.count == old.durationSlots
    new.window = try window(start, end ?? (wasExact ? start + new.durationSlots : old.window.end))

    if request.minimumGpus != nil || request.split != nil || request.allOrNone == true {
      (new.minimumGPUs, new.isWhole) = try pieces(
        of: new.gpus, minimum: request.minimumGpus, split: request.split, isWhole: request.allOrNone ?? old.isWhole)
    } else {
      new.minimumGPUs = old.minimumGPUs == old.gpus ? new.gpus : min(old.minimumGPUs, new.gpus)
      new.isWhole = request.allOrNone != false && old.isWhole && new.minimumGPUs < new.gpus
    }
    try checkApart(request.apart, isSplit: new.minimumGPUs < new.gpus)

    for part in removed { try remove(part, from: &new.requirements.demands, request.requirements) }
    new.requirements = try requirements(request.requirements, onto: new.requirements)
    // A stated list replaces the other one, unless it is empty.
    if request.requirements?.providers?.isEmpty == false { new.requirements.excludedProviders = [] }
    if request.requirements?.excludedProviders?.isEmpty == false { new.requirements.providers = [] }
    new.isPostOnly = request.postOnly ?? old.isPostOnly
    new.expiry = try expiry(
      request, old: old.expiry, oldLatest: genesis.start(of: old.window.end - old.durationSlots),
      latest: latestExpiry(new.window, duration: new.durationSlots))
    return new
  }

  /// The stated expiry. Without one, an order that is `gtc` now, or was open as long as it could be filled, gets the
  /// latest possible; any other keeps the old one, as far as the new window allows.
  private func expiry(
    _ request: AmendRequest, old: Timestamp, oldLatest: Timestamp, latest: Timestamp
  ) throws(OrderError) -> Timestamp {
    if let stated = request.expiryMs { return try time(stated, "expiry_ms") }
    if request.timeInForce == "gtc" || old >= oldLatest { return latest }
    return min(old, latest)
  }

  // MARK: What is taken out

  private func removed(_ names: [String], side: Side) throws(OrderError) -> [AmendRequest.Removable] {
    let allowed = AmendRequest.Removable.allCases.filter { part in
      guard case .attribute(let attribute) = part else { return side == .bid }
      return side == .offer || attribute.definition.demanded != nil
    }
    return try names.map { name throws(OrderError) in
      if let part = allowed.first(where: { $0.name == name }) { return part }
      throw unknown("remove", name, among: allowed.map(\.name))
    }
  }

  private func conflict(_ part: AmendRequest.Removable) -> OrderError {
    .invalid("the amendment both sets and removes \"\(part.name)\"")
  }

  private func remove(
    _ part: AmendRequest.Removable, from attributes: inout Attributes, _ stated: AttributesDocument?
  ) throws(OrderError) {
    guard case .attribute(let attribute) = part else { return }
    if stated?.states(attribute) == true { throw conflict(part) }
    attributes.copy(attribute, from: Attributes())
    attributes.probed.formIntersection(attributes.stated)
  }

  private func remove(
    _ part: AmendRequest.Removable, from demands: inout Requirements.Demands, _ stated: RequirementsDocument?
  ) throws(OrderError) {
    let none = Requirements.Demands()
    let isStated: Bool
    switch part {
    case .attribute(let attribute):
      demands.drop(attribute)
      isStated = stated?.states(attribute) == true
    case .probed:
      demands.probedOnly = none.probedOnly
      isStated = stated?.probedOnly != nil
    case .providers:
      demands.providers = none.providers
      isStated = stated?.providers != nil
    case .excludedProviders:
      demands.excludedProviders = none.excludedProviders
      isStated = stated?.excludedProviders != nil
    case .trades:
      demands.minimumSettledTrades = none.minimumSettledTrades
      isStated = stated?.minimumSettledTrades != nil
    case .failures:
      demands.maximumFailurePercent = none.maximumFailurePercent
      isStated = stated?.maximumFailurePercent != nil
    }
    if isStated { throw conflict(part) }
  }
}
