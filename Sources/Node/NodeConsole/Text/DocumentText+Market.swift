import Market
import NodeAPI

extension DocumentText {
  static let emptyBook = "The book is empty. Place the first order: offer 8 h100-sxm-80g at 2.10 for 12h"
  private static let crossedNote =
    "A bid at or above the best offer is waiting for other hours, GPUs or terms. To see which: why ORDER"

  /// The market at a glance: the classes that have orders.
  ///
  /// - Parameter isPartial: whether the node is catching up, so that it cannot tell which nodes are silent.
  public func summary(_ classes: [BookSummaryDocument], isPartial: Bool = false) -> String {
    let stale = classes.map { ($0.staleOffers ?? 0) + ($0.staleBids ?? 0) }
    let busy = zip(classes, stale).filter {
      $0.offers > 0 || $0.bids > 0 || $0.bestInterruptibleMicros != nil || $1 > 0
    }.map(\.0)
    guard !busy.isEmpty else { return Self.emptyBook }
    var table = TextTable([
      "CLASS", .init("OFFERS", .right), .init("GPUS", .right), .init("BEST OFFER", .decimal),
      .init("BEST BID", .decimal), .init("GPUS", .right), .init("BIDS", .right), .init("INTERRUPTIBLE", .decimal),
    ])
    for line in busy {
      table.append([
        .init(line.gpuClass, .cyan), .init(line.offers), .init(line.gpusOffered),
        .price(line.bestOfferMicros, .red), .price(line.bestBidMicros, .green), .init(line.gpusWanted),
        .init(line.bids), .init(line.bestInterruptibleMicros.map(Decimal.format) ?? "", .red),
      ])
    }
    let count = stale.reduce(0, +)
    let leftOut = count == 0 ? "" : " " + hiddenOrders(count, isPartial: isPartial)
    let isCrossed = busy.contains { ($0.bestBidMicros ?? .min) >= ($0.bestOfferMicros ?? .max) }
    return render(
      table,
      notes: ["Prices in \(currency) per GPU-hour, for any delivery time; `curve` has them by day.\(leftOut)"]
        + (isCrossed ? [Self.crossedNote] : []))
  }

  func hiddenOrders(_ count: Int, isPartial: Bool) -> String {
    let owners = isPartial ? "nodes whose latest entries are missing" : "silent nodes"
    return "\(counted(count, "order")) from \(owners) \(count == 1 ? "is" : "are") hidden."
  }

  /// The orders of one class as a ladder: offers on top with the cheapest last, then the spread, then bids with the
  /// highest first.
  public func book(_ book: BookDocument) -> String {
    guard !book.offers.isEmpty || !book.bids.isEmpty else {
      let example = "offer 8 \(book.gpuClass) at 2.10 for 12h"
      return "There are no orders for \(book.gpuClass). Place the first order: \(example)"
    }
    var table = TextTable(
      [
        "", .init("PRICE", .decimal), .init("GPUS", .right), .init("GPUH LEFT", .decimal), .init("FOR", .right), "FROM",
        "TO", "OWNER", "TRADES", "ORDER", "DETAILS",
      ], spare: ["TRADES", "GPUH LEFT", "TO", "FOR"])
    for order in book.offers.reversed() { table.append(rung(order)) }
    table.appendRule("-- \(spread(book)) --")
    for order in book.bids { table.append(rung(order)) }
    let offers = book.offers.map { OfferFacts(provider: ownerName($0), machine: $0.machine, terms: $0.terms) }
    let facts = offers.isEmpty ? [] : [""] + offerFacts(offers, scope: "per GPU")
    return ([render(table)] + facts).joined(separator: "\n")
  }

  private func rung(_ order: OrderDocument) -> [TextTable.Cell] {
    let accepted = classes(order.gpuClasses, separator: ", ")
    let others = order.gpuClasses.count > 1 ? (accepted == "any class" ? accepted : "any of \(accepted)") : ""
    let details = [others, details(order)].filter { !$0.isEmpty }.joined(separator: ", ")
    return [
      .init(order.side.rawValue, side(order.side)),
      .price(order.priceMicros, order.stale ? .dim : order.own ? .bold : side(order.side)),
      left(order), .init(gpuHours(order.gpuSecondsLeft)), .init(DurationText.format(order.lengthMs)),
      .init(time.short(order.startMs)), .init(time.short(order.endMs)), owner(order),
      record(order.ownerRecord), .init(Self.short(order.id), .cyan), .init(details),
    ]
  }

  private func spread(_ book: BookDocument) -> String {
    func best(_ side: [OrderDocument]) -> Int64? { side.first { !$0.stale && !$0.isInterruptible }?.priceMicros }
    guard let offer = best(book.offers) else { return lack(of: "offers", among: book.offers) }
    guard let bid = best(book.bids) else { return lack(of: "bids", among: book.bids) }
    guard offer >= bid else { return "prices overlap, but hours, GPUs or terms differ; see: why ORDER" }
    return "spread \(price(offer - bid))"
  }

  /// Why one side of the book has no firm price.
  private func lack(of side: String, among orders: [OrderDocument]) -> String {
    guard !orders.isEmpty else { return "no \(side)" }
    return orders.allSatisfy(\.stale) ? "only stale \(side)" : "no firm \(side)"
  }

  /// The list that `trades` shows.
  public func trades(_ trades: [TradeDocument], scope: ListScope) -> String {
    guard !trades.isEmpty else {
      return scope == .mine
        ? "You have no trades yet. Run `why ORDER` to see why an open order has not traded."
        : "No recent trades are known. Run `candles CLASS` for earlier prices."
    }
    let columns: [TextTable.Column] = [
      "TRADE", "TIME", "STATE", "YOU", .init("GPUS", .right), "CLASS", .init("PRICE", .decimal),
      .init("TOTAL", .decimal),
      "FROM", "TO", .init("FOR", .right), "WITH", "PROVIDER", "BUYER", "PURCHASE",
    ]
    let areSettled = trades.allSatisfy { $0.state == .settled && !$0.lapsed && !$0.cancelled }
    var table = TextTable(
      columns, spare: ["TO", "PURCHASE"] + (areSettled ? ["STATE"] : []) + ["BUYER", "TOTAL", "TRADE", "FOR", "YOU"])
    for trade in trades.reversed() {
      let provider = node(trade.provider, named: trade.providerName)
      let buyer = node(trade.buyer, named: trade.buyerName)
      let parties = scope == .mine ? [trade.role == .buyer ? provider : buyer, "", ""] : ["", provider, buyer]
      let cells: [TextTable.Cell] = [
        .init(Self.short(trade.id), .cyan),
        .init(time.brief(trade.settledMs ?? trade.deadlineMs)),
        stateCell(of: trade),
        .init(Self.part(in: trade)), .init(trade.gpus), .init(trade.gpuClass),
        .price(trade.priceMicros), cell(trade.totalMicros), .init(time.short(trade.startMs)),
        .init(time.short(trade.endMs)), .init(span(trade.startMs, trade.endMs)),
      ]
      table.append(cells + (parties + [trade.purchase?.short() ?? ""]).map { TextTable.Cell($0) })
    }
    let notes = held(trades) + ["Money in \(currency), prices per GPU-hour."]
    return render(table, notes: notes)
  }

  private func stateCell(of trade: TradeDocument) -> TextTable.Cell {
    if trade.lapsed { return .init("lapsed", .red) }
    return trade.cancelled ? .init("cancelled", .dim) : .init(trade.state.rawValue, state(trade.state))
  }

  /// What held trades wait for, one line for each reason.
  private func held(_ trades: [TradeDocument]) -> [String] {
    let reasons = [
      (TradeDocument.makerSilent, "until it is known whether the other node accepted"),
      (TradeDocument.purchaseUndecided, "until the purchase is decided"),
    ]
    return reasons.compactMap { reason, text in
      let ids = trades.filter { $0.heldBecause == reason }.map { Self.short($0.id) }
      return ids.isEmpty ? nil : "Held \(text): \(ids.joined(separator: ", "))."
    }
  }

  /// A fill in one line.
  public func fill(_ trade: TradeDocument) -> String {
    let isSale = trade.role == .provider
    let order = isSale ? trade.offer : trade.bid
    let other = isSale ? node(trade.buyer, named: trade.buyerName) : node(trade.provider, named: trade.providerName)
    let what = "\(trade.gpus) x \(trade.gpuClass) at \(Decimal.format(micros: trade.priceMicros))"
    let lease = time.short(from: trade.startMs, to: trade.endMs)
    let sides =
      "\(isSale ? "to" : "from") \(other), order \(Self.short(order)), trade \(Self.short(trade.id))"
    return "\(style(Self.role(trade.role), isSale ? .red : .green)) "
      + TerminalText.clean("\(what), \(lease), for \(cost(trade.totalMicros)), \(sides)")
  }

  private func state(_ state: TradeDocument.State) -> TextStyle {
    switch state {
    case .settled: .green
    case .proposed, .held: .yellow
    case .rejected, .disputed: .red
    default: .dim
    }
  }

  /// Until a trade settles, this node has only asked for the hours or offered them.
  private static func part(in trade: TradeDocument) -> String {
    switch (trade.state, trade.role) {
    case (.settled, _), (.disputed, _): role(trade.role)
    case (_, .provider): "offered"
    case (_, .buyer): "bid"
    default: ""
    }
  }

  /// What this node did in a trade.
  static func role(_ role: TradeDocument.Role) -> String {
    switch role {
    case .provider: "sold"
    case .buyer: "bought"
    default: ""
    }
  }
}

extension OrderDocument {
  fileprivate var isInterruptible: Bool {
    attributes?.interruptionNoticeMs != nil || requirements?.interruptible == true
  }
}
