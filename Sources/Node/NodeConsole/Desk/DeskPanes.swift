import Market
import NodeAPI
import NodeCrypto

/// What the desk shows.
package struct DeskContents: Sendable {
  /// The most days and trades that any terminal has room for.
  package static let maximumDays: Int64 = 40
  package static let maximumTrades: Int = 30

  /// The class to show first; nil for one that the node trades, or else the busiest.
  package var gpuClass: String?
  package var status: StatusDocument
  package var position: PositionDocument
  package var curves: [CurveDocument] = []
  package var calendars: [CalendarDocument] = []
  /// The open ones of this node, the oldest first.
  package var orders: [OrderDocument] = []
  /// Settled trades of all nodes, the oldest first.
  package var trades: [TradeDocument] = []

  package init(status: StatusDocument, position: PositionDocument) {
    self.status = status
    self.position = position
  }
}

/// Lays out the desk in about half of a terminal.
package struct DeskPanes {
  private static let labelWidth: Int = 13
  private static let dayWidth: Int = 6
  /// The rest of a row of the lists is for trades.
  private static let ordersPercent: Int = 50
  private static let fewestListRows: Int = 3

  private let contents: DeskContents
  private let text: DocumentText
  private let height: Int
  private let width: Int

  /// - Parameter columns: those that may be written to.
  package init(_ contents: DeskContents, text: DocumentText, rows: Int, columns: Int) {
    self.contents = contents
    self.text = text
    height = max(0, min(rows - 3, max(11, rows / 2)))
    width = columns
  }

  package var lines: [String] {
    let listRows = max(Self.fewestListRows, height / 3 - 1)
    let market = market(rows: height - 2 - listRows)
    let lists = lists(rows: max(listRows, min(DeskContents.maximumTrades, height - 2 - market.count)))
    return ([heading] + market + lists).prefix(height).map { $0.rendered(width: width, colours: text.colours) }
  }

  private var heading: StyledLine {
    let status = contents.status
    let clock = "\(text.time.withoutSeconds.dated(text.time.now)) \(text.time.calendar.zone(at: text.time.now))"
    let due = self.due
    let room = width - due.width
    var line =
      StyledLine("── ", .dim) + StyledLine(clock)
      + StyledLine(" · \(counted(status.peers, "peer")) ", status.peers == 0 ? .yellow : .dim)
    line += StyledLine(String(repeating: "─", count: max(0, room - line.width)), .dim)
    return line.fitted(to: room) + due
  }

  private var due: StyledLine {
    let dues = contents.position.dues
    if let urgent = dues.first, let micros = urgent.urgentMicros, let deadlineMs = urgent.deadlineMs {
      return StyledLine(" pay \(text.cost(micros)) by \(text.time.brief(deadlineMs))", .yellow)
    }
    let owed = dues.map { $0.owedMicros + $0.toConfirmMicros }.reduce(0, +)
    let later = dues.map(\.laterMicros).reduce(0, +)
    let now = owed > 0 ? StyledLine(" \(text.cost(owed)) due", .yellow) : StyledLine(" nothing due", .dim)
    return later > 0 ? now + StyledLine(", \(CostText.format(micros: later)) later", .dim) : now
  }

  // MARK: By delivery day

  /// The first class in full. The others follow in full if all of them fit, and otherwise with their prices alone.
  private func market(rows: Int) -> [StyledLine] {
    let classes = orderedClasses
    let starts = contents.curves.first?.rows.map(\.startMs) ?? contents.calendars.first?.rows.map(\.startMs) ?? []
    guard let first = classes.first else { return [StyledLine("No other node has an order yet.", .dim)] }
    let days = starts.map { text.time.isToday($0) ? "today" : text.time.day($0) }
    let top = [row(first, .cyan, days, .dim), prices(of: first, label: " price", .dim)] + details(of: first)
    let full = classes.dropFirst().flatMap { [prices(of: $0, label: $0, .cyan)] + details(of: $0) }
    let others = top.count + full.count <= rows ? full : classes.dropFirst().map { prices(of: $0, label: $0, .cyan) }
    return top + others.prefix(max(0, rows - top.count))
  }

  private var orderedClasses: [String] {
    let priced = contents.curves.filter { $0.rows.contains { $0.bestOfferMicros != nil || $0.bestBidMicros != nil } }
    let busiest = priced.sorted { $0.offeredWeight > $1.offeredWeight }.map(\.gpuClass)
    let own =
      contents.calendars.map(\.gpuClass)
      + contents.orders.compactMap { order in
        order.gpuClasses.first(where: busiest.contains) ?? order.gpuClasses.first
      }
    let chosen = contents.gpuClass.map { [$0] } ?? []
    return (chosen + busiest.filter(own.contains) + own + busiest).distinct()
  }

  private func curve(of gpuClass: String) -> [CurveDocument.Row] {
    contents.curves.first { $0.gpuClass == gpuClass }?.rows ?? []
  }

  private func prices(of gpuClass: String, label: String, _ style: TextStyle) -> StyledLine {
    row(label, style, curve(of: gpuClass).map { Self.price($0.priceMicros) }, .bold)
  }

  private func details(of gpuClass: String) -> [StyledLine] {
    let curve = curve(of: gpuClass)
    let own = contents.calendars.first { $0.gpuClass == gpuClass }?.rows ?? []
    var lines = [
      row(" GPUs free", .dim, curve.map { $0.freeText.count < Self.dayWidth ? $0.freeText : "\($0.freeGpus)" }, .plain),
      row(" best bid", .dim, curve.map { Self.price($0.bestBidMicros) }, .green),
    ]
    if own.contains(where: { $0.heldGpus > 0 }) {
      lines.append(row(" you hold", .dim, own.map { $0.heldGpus > 0 ? "\($0.heldGpus)" : "-" }, .yellow))
    }
    if own.contains(where: { $0.soldGpus + $0.freeGpus > 0 }) {
      lines.append(row(" you sold", .dim, own.map { $0.soldGpus + $0.freeGpus > 0 ? "\($0.soldGpus)" : "-" }, .yellow))
    }
    return lines
  }

  private func row(_ label: String, _ labelStyle: TextStyle, _ cells: [String], _ style: TextStyle) -> StyledLine {
    let shown = cells.prefix(max(0, (width - Self.labelWidth) / Self.dayWidth))
    return shown.reduce(StyledLine(label, labelStyle).fitted(to: Self.labelWidth)) { line, cell in
      line
        + StyledLine(
          String(repeating: " ", count: max(1, Self.dayWidth - cell.count)) + cell, cell == "-" ? .dim : style)
    }
  }

  /// A price in at most five characters, if it is below 100,000.
  private static func price(_ micros: Int64?) -> String {
    guard let micros else { return "-" }
    let unit: Int64 =
      micros < Decimal.microsPerUnit ? 1000 : micros < 100 * Decimal.microsPerUnit ? 10_000 : Decimal.microsPerUnit
    let rounded = (micros + unit / 2) / unit * unit
    return rounded < 100 * Decimal.microsPerUnit
      ? Decimal.format(micros: rounded) : String(rounded / Decimal.microsPerUnit)
  }

  // MARK: Orders and trades

  private func lists(rows: Int) -> [StyledLine] {
    let hidden = contents.orders.count > rows ? " (\(rows) of \(contents.orders.count))" : ""
    let orders = contents.orders.suffix(rows).reversed().map(line)
    let trades = contents.trades.suffix(rows).reversed().map(line)
    let left = [StyledLine("YOUR ORDERS" + hidden, .dim)] + (orders.isEmpty ? [StyledLine("none open", .dim)] : orders)
    let right = [StyledLine("LATEST TRADES", .dim)] + (trades.isEmpty ? [StyledLine("none yet", .dim)] : trades)
    let leftWidth = width * Self.ordersPercent / 100
    return (0...rows).map { index in
      (left.dropFirst(index).first ?? StyledLine("")).fitted(to: leftWidth - 1) + StyledLine(" ")
        + (right.dropFirst(index).first ?? StyledLine(""))
    }
  }

  private func line(_ order: OrderDocument) -> StyledLine {
    let isBid = order.side == .bid
    return StyledLine(order.id.short(IdentifierPrefix.shortest), .cyan)
      + StyledLine(isBid ? " buy " : " sell ", text.side(order.side))
      + StyledLine(
        terms(order.gpusLeft, order.gpuClasses, order.priceMicros, order.startMs, order.lengthMs))
  }

  private func line(_ trade: TradeDocument) -> StyledLine {
    let isOwn = trade.role != .observer
    let terms = terms(trade.gpus, [trade.gpuClass], trade.priceMicros, trade.startMs, trade.endMs - trade.startMs)
    return StyledLine(text.time.brief(trade.settledMs ?? trade.deadlineMs) + " ", .dim)
      + StyledLine(terms, isOwn ? .bold : .plain) + StyledLine(isOwn ? " you" : "", .yellow)
  }

  private func terms(
    _ gpus: Int64, _ classes: [String], _ priceMicros: Int64, _ startMs: Timestamp, _ durationMs: TimeSpan
  )
    -> String
  {
    let first = classes.first ?? ""
    let others = classes.count > 1 ? "+\(classes.count - 1)" : ""
    let name = (width < 100 ? String(first.prefix { $0 != "-" }) : first) + others
    let start = text.time.brief(startMs)
    return "\(gpus) \(name) \(Self.price(priceMicros)) \(start) \(DurationText.brief(durationMs))"
  }
}
