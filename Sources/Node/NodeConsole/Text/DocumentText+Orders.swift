import Market
import NodeAPI

extension DocumentText {
  /// An order as the node understood it, in one sentence.
  public func order(_ order: OrderDocument) -> String {
    let name = "\(order.side) \(style(Self.short(order.id), .cyan)) \(style(order.state.rawValue, state(order.state)))"
    return "\(name): \(order.side == .offer ? offer(order) : bid(order))" + progress(order) + fixedProviders(order)
  }

  /// A line for a waiting bid whose required figures have just become its list of providers; otherwise empty.
  private func fixedProviders(_ order: OrderDocument) -> String {
    guard order.state == .open, !requiredFigures(order.requirements).isEmpty else { return "" }
    return "\nIts list of providers is fixed: providers that qualify later are not added."
  }

  private func requiredFigures(_ requirements: RequirementsDocument?) -> [String] {
    (try? MachineDemand(requirements))?.phrases ?? []
  }

  /// What an offer itself states. Its driver is left out where the owner's profile states one, which takes precedence.
  private func attributeWords(_ order: OrderDocument) -> [String] {
    var attributes = order.attributes
    if order.machine?.driver != nil { attributes?.driver = nil }
    return attributes.map(words) ?? []
  }

  /// What became of one of our orders so far; empty where that is all or nothing.
  private func progress(_ order: OrderDocument) -> String {
    var parts: [String] = []
    if let traded = order.gpusTraded, traded > 0, order.state != .filled {
      let isThroughout =
        order.calendar.map { $0.map { $0.endMs - $0.startMs } == [order.endMs - order.startMs] } ?? true
      parts.append(
        "; \(traded) of \(counted(order.gpus, "GPU")) \(traded == 1 ? "is" : "are") \(Self.traded(order))"
          + (isThroughout ? "" : " for a part of that time"))
    }
    if let lapsed = order.gpusLapsed { parts.append("; the booking of \(counted(lapsed, "GPU")) has lapsed") }
    if let undecided = order.undecided, undecided > 0, order.state == .cancelled || order.state == .expired {
      parts.append("; \(counted(undecided, "trade")) proposed earlier may still settle")
    }
    if let gpus = order.gpusOnOffer {
      parts.append("; you now have \(gpus) x \(TerminalText.clean(classes(order.gpuClasses))) on offer for that time")
    }
    return parts.joined()
  }

  private static func traded(_ order: OrderDocument) -> String { order.side == .offer ? "sold" : "bought" }

  /// A new bid, and what it has bought so far.
  ///
  /// - Parameter fills: a line for each settled trade of the bid. They come last: they say how to use what was bought.
  public func placed(_ bid: OrderDocument, fills: [String]) -> String {
    let next: String? =
      switch bid.state {
      case .open where fills.isEmpty:
        "Nothing has been bought yet. The bid stays open; run `why \(Self.short(bid.id))` to see why."
      case .open: "The bid is partly filled, and stays open for the rest."
      case .reserved: "A provider has not answered yet. Run `orders` to see the result."
      case .filled: nil
      default: fills.isEmpty ? "Nothing was bought." : "The bid was partly filled, and is now closed."
      }
    return ([order(bid)] + [next].compactMap { $0 } + fills).joined(separator: "\n")
  }

  /// The GPUs that are left of an order: `4-8` where an offer has more free in some slots than in others.
  func left(_ order: OrderDocument) -> TextTable.Cell {
    guard let least = order.gpusLeftThroughout, least < order.gpusLeft else { return .init(order.gpusLeft) }
    return .init("\(least)-\(order.gpusLeft)")
  }

  /// An amended order, and whether it kept its place in time.
  public func amended(_ order: OrderDocument) -> String {
    switch order.keptPriority {
    case true?: self.order(order) + "\nIt kept its priority."
    case false?: self.order(order) + "\nIt lost its priority, and is now behind the other orders at its price."
    case nil: self.order(order)
    }
  }

  private func offer(_ order: OrderDocument) -> String {
    let length = span(order.startMs, order.endMs)
    let parts =
      [
        "sell \(order.gpus) x \(style(classes(order.gpuClasses), .bold)) at \(price(order.priceMicros))",
        "\(time.short(from: order.startMs, to: order.endMs)) (\(length))",
      ] + pieces(order) + attributeWords(order) + working(order)
    guard order.gpusTraded ?? 0 > 0 || order.calendar?.isEmpty == false else {
      let worth = total(order, milliseconds: order.endMs - order.startMs).map { "; worth \($0) if all is sold" }
      return parts.joined(separator: ", ") + (worth ?? "")
    }
    let unsoldMicros = Price(micros: order.priceMicros).total(gpus: 1, seconds: order.gpuSecondsLeft ?? 0)?.micros ?? 0
    return parts.joined(separator: ", ")
      + (unsoldMicros > 0 ? "; its unsold hours are worth \(cost(unsoldMicros))" : "")
  }

  private func bid(_ order: OrderDocument) -> String {
    let duration = order.lengthMs
    let window = time.short(from: order.startMs, to: order.endMs)
    let parts =
      [
        "buy \(order.gpus) x \(style(classes(order.gpuClasses), .bold)) for "
          + "\(DurationText.format(duration)) at \(price(order.priceMicros)) or less",
        "\(duration == order.endMs - order.startMs ? "from" : "within") \(window)",
      ] + pieces(order) + (order.requirements.map(words) ?? []) + working(order)
    let most = total(order, milliseconds: duration).map { "; costs \($0) at most" } ?? ""
    return parts.joined(separator: ", ") + most
  }

  /// In which pieces an order may be filled; empty when there is no limit.
  private func pieces(_ order: OrderDocument) -> [String] {
    guard order.side == .offer else {
      let isWhole = order.allOrNone && order.minimumGpus < order.gpus
      let hours = order.apart.map { $0 ? "possibly for different hours" : "all for the same hours" }
      return [pieces(gpus: order.gpus, minimum: order.minimumGpus, isWhole: isWhole), hours].compactMap { $0 }
    }
    if order.allOrNone {
      return ["all \(order.gpus) for all of the \(span(order.startMs, order.endMs)), or none"]
    }
    var parts: [String] = []
    if order.minimumGpus > 1 { parts.append("in pieces of \(order.minimumGpus) GPUs or more") }
    if let minimum = order.minimumMs, minimum > slotMs {
      parts.append("leases of \(DurationText.format(minimum)) or more")
    }
    return parts
  }

  /// In which pieces a bid may be filled; nil for one GPU.
  func pieces(gpus: Int64, minimum: Int64, isWhole: Bool = false) -> String? {
    guard gpus > 1 else { return nil }
    guard minimum < gpus else { return "all \(gpus) in one piece" }
    return (isWhole ? "all \(gpus) or none, " : "") + "split in pieces of \(counted(minimum, "GPU")) or more"
  }

  /// Whether an order takes at once or waits, and how long it is open.
  private func working(_ order: OrderDocument) -> [String] {
    var parts: [String] = []
    if order.postOnly { parts.append("post-only: waits in the book") }
    switch order.timeInForce {
    case "ioc": parts.append("whatever is not filled at once is cancelled")
    case "fok": parts.append("filled completely at once, or not at all")
    default: if order.state == .open { parts.append("open until \(time.short(order.expiryMs))") }
    }
    return parts
  }

  private func total(_ order: OrderDocument, milliseconds: TimeSpan) -> String? {
    Price(micros: order.priceMicros).total(gpus: order.gpus, seconds: milliseconds.seconds).map { cost($0.micros) }
  }

  private func words(_ attributes: AttributesDocument) -> [String] {
    let notice = attributes.interruptionNoticeMs.map {
      ["interruptible (\(DurationText.format($0)) notice)"]
    }
    let stated: [String] = Attribute.inLineOrder.compactMap { attribute in
      let text =
        switch attribute {
        case .region: attributes.region.map { "in \($0)" }
        case .interconnect: attributes.interconnect.map { "interconnect \($0)" }
        case .driver: attributes.driver.map { "driver \($0)" }
        case .number(let number): attributes[number].map { words(number, $0) }
        }
      let isProbed = attributes.probed?.contains(attribute.name) == true
      return text.map { TerminalText.clean($0) + (isProbed ? " (measured)" : "") }
    }
    return (notice ?? []) + stated
  }

  /// A value as an offer states it; with a `bound`, as a bid demands it.
  private func words(_ number: NumericAttribute, _ value: Int64, bound: String = "") -> String {
    switch number.definition.unit {
    case .plain(let unit): "\(bound)\(value) \(unit)"
    case .mebibytes(let name): "\(name) \(bound)\(MemoryText.format(mebibytes: value))"
    }
  }

  func words(_ requirements: RequirementsDocument) -> [String] {
    func nodes(_ ids: [String]) -> String {
      TerminalText.clean(ids.map(Self.short).joined(separator: " or "))
    }
    let ofMachine: [String?] = Attribute.inCheckingOrder.map { attribute in
      switch attribute {
      case .region: requirements.regions.map { "in \(TerminalText.clean($0.joined(separator: " or ")))" }
      case .interconnect: requirements.interconnect.map { "interconnect \(TerminalText.clean($0))" }
      case .driver: nil
      case .number(let number):
        requirements[number].map { words(number, $0, bound: "at \(number.definition.bound.rawValue) ") }
      }
    }
    let ofProvider = [
      requirements.interruptible == true ? "interruptible" : nil,
      requirements.probedOnly == true ? "measured, not declared" : nil,
      requirements.providers.map { "only from \(nodes($0))" },
      requirements.excludedProviders.map { "not from \(nodes($0))" },
      requirements.minimumSettledTrades.map { "providers with \(counted($0, "settled trade")) or more" },
      requirements.maximumFailurePercent.map { "providers with a failure rate of at most \($0)%" },
    ]
    return ofMachine.compactMap { $0 } + requiredFigures(requirements) + ofProvider.compactMap { $0 }
  }

  /// The notes about an order in a table.
  func details(_ order: OrderDocument) -> String {
    var parts: [String] = []
    if let traded = order.gpusTraded, traded > 0, order.state == .cancelled || order.state == .expired {
      parts.append("\(traded) \(Self.traded(order))")
    }
    if let lapsed = order.gpusLapsed, lapsed < order.gpus { parts.append("\(lapsed) lapsed") }
    let waits = ["gtc", "gtt"].contains(order.timeInForce)
    if !waits { parts.append(TerminalText.clean(order.timeInForce)) }
    if order.postOnly { parts.append("post-only") }
    if order.side == .bid, order.minimumGpus < order.gpus {
      parts.append(order.apart == true ? "split apart" : "split")
    }
    if order.side == .offer, !order.allOrNone, order.minimumGpus > 1 { parts.append("pieces of \(order.minimumGpus)") }
    if order.allOrNone, order.side == .offer || order.minimumGpus < order.gpus { parts.append("all or none") }
    parts += attributeWords(order)
    parts += order.requirements.map(words) ?? []
    return parts.joined(separator: ", ")
  }

  func state(_ state: OrderDocument.State) -> TextStyle {
    switch state {
    case .open: .green
    case .filled: .cyan
    case .reserved, .suspended: .yellow
    default: .dim
    }
  }

  /// The list that `orders` shows.
  public func orders(_ orders: [OrderDocument], scope: ListScope) -> String {
    guard !orders.isEmpty else {
      return scope == .mine ? "You have no orders. Place one: offer 8 h100-sxm-80g at 2.10 for 12h" : Self.emptyBook
    }
    var table = TextTable(
      [
        "ORDER", "SIDE", "STATE", "CLASS", .init("GPUS", .right), .init("LEFT", .right), .init("GPUH LEFT", .decimal),
        .init("PRICE", .decimal), "FROM", "TO", .init("FOR", .right), "EXPIRES", "OWNER", "TRADES", "TOKEN", "DETAILS",
      ],
      spare: ["TRADES", "EXPIRES", "TO", "GPUH LEFT"] + (scope == .mine ? ["TOKEN"] : ["STATE", "GPUS", "FOR"]))
    let closed = orders.reversed().filter { !$0.canTrade }
    for order in scope == .mine ? orders.reversed().filter(\.canTrade) + closed : orders {
      table.append([
        .init(Self.short(order.id), .cyan), .init(order.side.rawValue, side(order.side)),
        order.gpusLapsed == order.gpus ? .init("lapsed", .red) : .init(order.state.rawValue, state(order.state)),
        .init(classes(order.gpuClasses, separator: ",", atMost: width == nil ? .max : 1)),
        .init(order.gpus), left(order), .init(gpuHours(order.gpuSecondsLeft)), .price(order.priceMicros),
        .init(time.short(order.startMs)), .init(time.short(order.endMs)),
        .init(DurationText.format(order.lengthMs)),
        .init(time.short(order.expiryMs)), scope == .all ? owner(order) : "",
        scope == .all ? record(order.ownerRecord) : "", .init(order.token ?? ""), .init(details(order)),
      ])
    }
    return render(table)
  }

  /// GPU-hours with two decimals, rounded down; empty when they are not known.
  func gpuHours(_ gpuSeconds: Int64?) -> String {
    gpuSeconds.map { Decimal.format(micros: $0 * 100 / 3600 * 10_000) } ?? ""
  }

  func side(_ side: OrderDocument.Side) -> TextStyle { side == .offer ? .red : .green }

  func ownerName(_ order: OrderDocument) -> String {
    order.own ? "own" : node(order.owner, named: order.providerName ?? order.buyerName)
  }

  func owner(_ order: OrderDocument) -> TextTable.Cell {
    let name = ownerName(order)
    return .init(order.stale ? name + " stale" : name, order.stale ? .yellow : order.own ? .bold : .plain)
  }

  /// Why an order has not traded.
  public func why(_ document: WhyDocument) -> String {
    ([order(document.order)] + obstacles(document)).joined(separator: "\n")
  }

  /// The lines of that which follow the order itself.
  func obstacles(_ document: WhyDocument) -> [String] {
    let order = document.order
    let counter = order.side == .offer ? "bid" : "offer"
    var lines: [String] = []
    if order.side == .offer, !order.own { lines += offerFacts(of: order) }
    if let purchase = document.purchase { lines.append(purchaseText(purchase)) }
    if let newcomer = document.newcomer { lines.append(newcomerText(newcomer)) }
    if document.paused { lines.append("Trading is paused, so nothing below happens until you run `resume`.") }
    lines += awaited(document)
    guard order.state == .open else { return lines }
    if document.waitsForPurchase {
      lines.append("This order is waiting for your node's other purchase, because a node makes one purchase at a time.")
    }
    guard document.counterOrders > 0 else {
      lines.append("There is no \(counter) in the book to trade with. Run `orders all` to see all open orders.")
      return lines
    }
    lines.append("Of \(counted(document.counterOrders, counter)) in the book:")
    var table = TextTable([.init("", .right), ""])
    for condition in document.conditions where condition.ruledOut > 0 {
      table.append([.init(condition.ruledOut), .init("ruled out by " + Self.condition(condition.condition))])
    }
    table.append([
      .init(document.matching, document.matching > 0 ? .green : .plain),
      .init(document.matching > 0 ? "can be taken now" : "left to trade with", .bold),
    ])
    lines.append(render(table))
    if let best = document.bestCounterPriceMicros {
      lines.append("The best \(counter) in an acceptable class is at \(price(best)).")
    }
    if let piece = document.chain {
      let hours = "from \(time.short(piece.startMs)) until \(time.short(piece.endMs))"
      let bid = "bid \(piece.gpus) \(piece.gpuClass) at \(Decimal.format(micros: piece.priceMicros)) \(hours)"
      lines.append("\(chain(piece)) A waiting bid takes only single offers. Cancel it, and run: \(bid)")
    }
    if let micros = document.matchingPriceMicros {
      lines.append("To trade now: amend \(Self.short(order.id)) at \(Decimal.format(micros: micros))")
    }
    if document.undecided > 0 { lines.append("\(counted(document.undecided, "trade")) proposed and undecided.") }
    return lines
  }

  /// The progress of an open purchase.
  private func purchaseText(_ purchase: PurchaseDocument) -> String {
    "Purchase \(Self.short(purchase.id)) over \(counted(purchase.legs, "offer")) is open: "
      + "\(purchase.accepted) of \(purchase.legs) accepted. All must accept by "
      + "\(time.short(purchase.confirmMs)), or nothing is bought."
  }

  /// A condition in words; an unknown one by its name.
  static func condition(_ name: String) -> String {
    switch name {
    case "gpu_class": "the GPU class"
    case "own_order": "being your own"
    case "price": "the price"
    case "probed": "attributes that are declared, not measured"
    case "provider": "your list of providers"
    case "record": "the provider's public record"
    case "interruptible": "firm against interruptible hours, or too short a notice"
    case "window": "the delivery window"
    case "gpus": "too few GPUs free for the whole duration, or the size of its pieces"
    case "together": "too few GPUs, even combined with other offers"
    case "stale_owner": "a silent owner"
    case "already_tried": "a recent failed attempt"
    case "later": "being newer, so its owner must propose the trade"
    case "post_only": "being post-only"
    default:
      Attribute.allCases.first { $0.name == name }?.definition.obstacle
        ?? TerminalText.clean(name).replacing("_", with: " ")
    }
  }
}

extension OrderDocument {
  package var canTrade: Bool { [.open, .reserved, .suspended].contains(state) }

  /// A bid's duration, or the length of an offer's window.
  var lengthMs: TimeSpan { durationMs ?? endMs - startMs }
}
