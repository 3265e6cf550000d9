/// Why an order is refused.
public enum OrderError: FieldError, Equatable, CustomStringConvertible {
  /// A part of the order has a value that is not allowed.
  case invalidValue(InvalidValue)
  /// The order breaks a rule, which the sentence explains.
  case invalid(String)

  public var description: String {
    switch self {
    case .invalidValue(let value): value.description
    case .invalid(let explanation): explanation
    }
  }
}

/// The rules for a single order, whatever else is in the book. Orders that a person types and orders that come from a
/// peer pass the same checks.
public enum OrderRules {
  /// The most regions that a bid may name.
  public static let maximumRegions = 32
  /// The most providers that a bid may allow, or exclude.
  public static let maximumProviders = 16
  /// The longest interconnect and driver text in bytes.
  public static let maximumTextBytes = 32

  /// Checks an order against the limits of the market.
  ///
  /// - Parameter placedAt: the time of the entry that places or amends it.
  public static func check(_ body: OrderBody, placedAt time: Timestamp, genesis: Genesis) throws(OrderError) {
    let limits = genesis.limits
    try checkGPUs("gpus", body.gpus, unit: "", atMost: limits.gpusPerOrder, limits)
    try check(body.price, genesis: genesis)
    try checkTimes(body, placedAt: time, genesis: genesis)
    try checkGPUs("smallest piece", body.minimumGPUs, unit: " GPUs", atMost: body.gpus, limits)
    switch body {
    case .offer(let offer): try check(offer, genesis)
    case .bid(let bid): try check(bid, genesis)
    }
    try checkTimeInForce(body, genesis)
  }

  /// Checks a price against the limits of the market.
  public static func check(_ price: Price, genesis: Genesis) throws(OrderError) {
    let limits = genesis.limits
    guard (1...limits.priceMicros).contains(price.micros), price.micros % limits.priceTickMicros == 0 else {
      let lowest = Decimal.format(micros: limits.priceTickMicros)
      let multiples = limits.priceTickMicros == 1 ? "" : " in multiples of \(lowest)"
      throw .field(
        "price", value: Decimal.format(micros: price.micros),
        allowed: "\(lowest) to \(Decimal.format(micros: limits.priceMicros)) \(genesis.currency) per GPU-hour"
          + multiples)
    }
  }

  /// Checks what holds for the new terms in an amend, beside the rules for any order.
  ///
  /// - Parameters:
  ///   - new: the terms from the amend on.
  ///   - side: the side of the order that is amended.
  ///   - timeInForce: the order's time in force before.
  public static func checkAmend(
    to new: OrderBody, side: Side, timeInForce: TimeInForce
  ) throws(OrderError) {
    guard new.side == side else {
      throw .field(
        "the amended order", value: name(new.side),
        allowed: "\(name(side)), because an amendment cannot change the side")
    }
    guard !timeInForce.isImmediate else {
      throw .field(
        "the order's time in force", value: name(timeInForce),
        allowed: "gtc, because only resting orders can be amended")
    }
    try checkRests(new)
  }

  /// Checks that an amended order rests in the book.
  public static func checkRests(_ new: OrderBody) throws(OrderError) {
    guard !new.timeInForce.isImmediate else {
      throw .field("time in force", value: name(new.timeInForce), allowed: "gtc when you amend an order")
    }
  }

  private static func checkGPUs(
    _ field: String, _ gpus: Int32, unit: String, atMost maximum: Int32, _ limits: GenesisLimits
  ) throws(OrderError) {
    guard (1...maximum).contains(gpus), gpus % limits.lotGPUs == 0 else {
      let multiples = limits.lotGPUs == 1 ? "" : " in multiples of \(limits.lotGPUs)"
      throw .field(field, value: "\(gpus)\(unit)", allowed: "\(limits.lotGPUs) to \(maximum)\(unit)\(multiples)")
    }
  }

  private static func checkTimes(
    _ body: OrderBody, placedAt time: Timestamp, genesis: Genesis
  ) throws(OrderError) {
    guard !body.window.isEmpty else {
      throw .field("window", value: "empty", allowed: "at least \(genesis.span(ofSlots: 1))")
    }
    let end = genesis.start(of: body.window.end)
    guard end > time else {
      throw .field(
        "end", value: DurationText.relative(end - time), allowed: "in the future")
    }
    guard end <= time + genesis.limits.horizonMilliseconds else {
      throw .field(
        "end", value: DurationText.relative(end - time),
        allowed: "at most \(DurationText.relative(genesis.limits.horizonMilliseconds))")
    }
    guard body.expiry > time, body.expiry <= end else {
      throw .field(
        "expiry", value: DurationText.relative(body.expiry - time),
        allowed: "in the future, and at most the window's end, \(DurationText.relative(end - time))")
    }
    guard body.window.start.index >= 0 else {
      throw .field("start", value: "before the Unix epoch", allowed: "1970 or later")
    }
  }

  private static func checkTimeInForce(_ body: OrderBody, _ genesis: Genesis) throws(OrderError) {
    if body.timeInForce == .fillOrKill, !body.isAllOrNone {
      let parts =
        switch body {
        case .bid(let bid): "\(bid.minimumGPUs) of \(bid.gpus) GPUs"
        case .offer(let offer):
          "\(offer.minimumGPUs) of \(offer.gpus) GPUs for \(genesis.span(ofSlots: offer.minimumSlots)) of "
            + "\(genesis.span(ofSlots: offer.window.count))"
        }
      throw .field(
        "time in force", value: "fok",
        allowed: "gtc or ioc, because the order is not all-or-none (its smallest piece is \(parts))")
    }
    if body.isPostOnly, body.timeInForce.isImmediate {
      throw .field(
        "time in force", value: name(body.timeInForce),
        allowed: "gtc, because the order is post-only")
    }
  }

  private static func check(_ offer: Offer, _ genesis: Genesis) throws(OrderError) {
    guard (1...offer.window.count).contains(offer.minimumSlots) else {
      throw .field(
        "shortest lease", value: genesis.span(ofSlots: offer.minimumSlots),
        allowed: "\(genesis.span(ofSlots: 1)) to \(genesis.span(ofSlots: offer.window.count))")
    }
    if !offer.attributes.isEmpty { try check(offer.attributes) }
  }

  /// Checks what an offer says of the machine.
  public static func check(_ attributes: Attributes) throws(OrderError) {
    if !attributes.region.isEmpty { try checkRegion(attributes.region) }
    try checkText("interconnect", attributes.interconnect)
    try checkText("driver", attributes.driver)
    try checkProbed(attributes)
  }

  private static func checkProbed(_ attributes: Attributes) throws(OrderError) {
    let probed = attributes.probed
    guard probed.isSubset(of: .all) else {
      let bits = Attribute.allCases.map { "\($0.bit)" }.joined(separator: ", ")
      throw .field("probed", value: "\(probed.rawValue)", allowed: "a sum of the bits \(bits)")
    }
    if let attribute = probed.attributes.first(where: { !attributes.states($0) }) {
      throw .field(
        "probed", value: "\"\(attribute.name)\", which the offer does not state", allowed: "attributes that it states")
    }
  }

  private static func check(_ bid: Bid, _ genesis: Genesis) throws(OrderError) {
    guard (1...genesis.maximumClassesPerBid).contains(bid.gpuClasses.count) else {
      throw .field("GPU classes", value: "\(bid.gpuClasses.count)", allowed: "1 to \(genesis.maximumClassesPerBid)")
    }
    guard zip(bid.gpuClasses, bid.gpuClasses.dropFirst()).allSatisfy({ $0 < $1 }) else {
      throw .field(
        "GPU classes", value: "unsorted or repeated", allowed: "each class once, in the order of the network file")
    }
    guard (1...bid.window.count).contains(bid.durationSlots) else {
      throw .field(
        "duration", value: genesis.span(ofSlots: bid.durationSlots),
        allowed: "\(genesis.span(ofSlots: 1)) to \(genesis.span(ofSlots: bid.window.count)), the window's length")
    }
    if bid.isWhole {
      guard bid.minimumGPUs < bid.gpus else {
        throw .field(
          "smallest piece", value: "\(bid.minimumGPUs) GPUs",
          allowed: "fewer than \(bid.gpus) in an all-or-none bid that is split over several offers")
      }
      guard !bid.isPostOnly else {
        throw .field(
          "post-only", value: "true", allowed: "false in an all-or-none bid that is split over several offers")
      }
    }
    if !bid.requirements.isEmpty { try check(bid.requirements.demands) }
  }

  private static func check(_ demands: Requirements.Demands) throws(OrderError) {
    guard demands.regions.count <= maximumRegions else {
      throw .field("regions", value: "\(demands.regions.count)", allowed: "at most \(maximumRegions)")
    }
    for region in demands.regions { try checkRegion(region) }
    guard zip(demands.regions, demands.regions.dropFirst()).allSatisfy({ $0 < $1 }) else {
      throw .field("regions", value: "unsorted or repeated", allowed: "each region once, sorted")
    }
    try checkText("interconnect", demands.interconnect)
    guard demands.providers.isEmpty || demands.excludedProviders.isEmpty else {
      throw .field(
        "the number of excluded providers", value: "\(demands.excludedProviders.count)",
        allowed: "0 when the bid also lists allowed providers")
    }
    for (name, list) in [("providers", demands.providers), ("excluded providers", demands.excludedProviders)] {
      guard list.count <= maximumProviders else {
        throw .field(name, value: "\(list.count)", allowed: "at most \(maximumProviders)")
      }
      guard zip(list, list.dropFirst()).allSatisfy({ $0 < $1 }) else {
        throw .field(name, value: "unsorted or repeated", allowed: "each node once, sorted")
      }
    }
    if let percent = demands.maximumFailurePercent, percent > 100 {
      throw .field("maximum failure rate", value: "\(percent) percent", allowed: "0 to 100 percent")
    }
  }

  private static func checkRegion(_ region: String) throws(OrderError) {
    let parts = region.utf8.split(separator: 0x2D, omittingEmptySubsequences: false)
    let isRegion =
      (1...2).contains(parts.count)
      && parts.allSatisfy { $0.count == 2 && $0.allSatisfy { (0x41...0x5A).contains($0) } }
    guard isRegion else {
      throw .field(
        "region", value: "\"\(region)\"", allowed: "CONTINENT or CONTINENT-COUNTRY in capitals, such as EU or EU-FR")
    }
  }

  /// Whether `text` can be an interconnect or a driver's version.
  package static func isAttributeText(_ text: String) -> Bool {
    text.utf8.count <= maximumTextBytes
      && text.utf8.allSatisfy { $0.isDigit || $0.isLowercaseLetter || $0 == 0x2D || $0 == 0x2E }
  }

  private static func checkText(_ name: String, _ text: String) throws(OrderError) {
    guard isAttributeText(text) else {
      throw .field(
        name, value: "\"\(text)\"", allowed: "at most \(maximumTextBytes) lowercase letters, digits, dots and hyphens")
    }
  }

  private static func name(_ side: Side) -> String { side == .offer ? "an offer" : "a bid" }

  private static func name(_ timeInForce: TimeInForce) -> String {
    switch timeInForce {
    case .goodTillCancelled: "gtc"
    case .immediateOrCancel: "ioc"
    case .fillOrKill: "fok"
    }
  }
}
