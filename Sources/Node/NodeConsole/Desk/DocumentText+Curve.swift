import Market
import NodeAPI

/// Curves and calendars.
extension DocumentText {
  /// One class in full, or the prices of several.
  public func curves(_ curves: [CurveDocument]) -> String {
    let busy = curves.filter { $0.rows.contains(where: \.hasOrders) }.sorted { $0.offeredWeight > $1.offeredWeight }
    guard let first = busy.first else {
      return "No other node has an order for that time. Run `book` to see the market."
    }
    let count = busy.compactMap { $0.rows.lastIndex(where: \.hasOrders) }.reduce(0, max) + 1
    let rest =
      first.rows.dropFirst(count).first.map { ["There are no orders from \(label(of: $0.startMs, $0.endMs)) on."] }
      ?? []
    return busy.count == 1
      ? curve(first, rowCount: count, notes: rest) : comparison(of: busy, rowCount: count, notes: rest)
  }

  private func curve(_ curve: CurveDocument, rowCount: Int, notes: [String]) -> String {
    let rows = curve.rows.prefix(rowCount)
    let hasLimits = rows.contains { $0.limitMicros != $0.priceMicros }
    let whole = rows.filter(\.isCovered).compactMap(\.priceMicros)
    let lowest = Set(whole.map(Self.average)).count > 1 ? whole.min().map(Self.average) : nil
    var table = TextTable([
      "DELIVERY", .init("PRICE", .decimal), .init("LIMIT", .decimal), .init("FREE GPUS", .right),
      .init("BEST BID", .decimal),
      .init("WANTED", .right), "",
    ])
    for row in rows {
      let price = row.priceMicros.map(Self.average)
      let partly = price == nil ? "" : "for \(DurationText.brief(row.coveredMs)) of it"
      let isCheapest = row.isCovered && price == lowest
      table.append([
        .init(label(of: row.startMs, row.endMs)), .init(price ?? "-", isCheapest ? .green : .plain),
        .init(hasLimits ? row.limitMicros.map(Decimal.format) ?? "-" : ""), .init(row.freeText),
        .price(row.bestBidMicros), .init(row.wantedGpus),
        isCheapest ? .init("cheapest", .green) : .init(row.isCovered ? "" : partly, .dim),
      ])
    }
    let legend =
      "\(curve.gpus) x \(curve.gpuClass), in \(currency) per GPU-hour. Times are \(time.calendar.zone(at: time.now))."
    return render(
      table, notes: [legend + (hasLimits ? " A bid needs the LIMIT, and pays the PRICE on average." : "")] + notes)
  }

  private func comparison(of curves: [CurveDocument], rowCount: Int, notes: [String]) -> String {
    let titles = curves.map(\.gpuClass)
    var table = TextTable(
      ["DELIVERY"] + titles.map { TextTable.Column($0, .right) }, spare: titles.dropFirst().reversed())
    for (index, period) in curves[0].rows.prefix(rowCount).enumerated() {
      let cells = curves.map { $0.rows[index] }.map { row in
        TextTable.Cell(row.priceMicros.map { "\(Self.average($0)) (\(row.freeText))" } ?? "-")
      }
      table.append([.init(label(of: period.startMs, period.endMs))] + cells)
    }
    let legend = "\(currency) per GPU-hour, and the free GPUs. For bids and more: curve \(titles[0])"
    return render(table, notes: [legend] + notes)
  }

  /// What `calendar` shows.
  public func calendars(_ calendars: [CalendarDocument]) -> String {
    let busy = calendars.filter { $0.rows.contains(where: \.hasHours) }
    guard !busy.isEmpty else { return "You hold, offer and have sold nothing for that time." }
    return busy.map(calendar).joined(separator: "\n\n")
  }

  private func calendar(_ calendar: CalendarDocument) -> String {
    let rows = calendar.rows.prefix((calendar.rows.lastIndex(where: \.hasHours) ?? 0) + 1)
    let sold = rows.map(\.soldGpuSeconds).reduce(0, +)
    let offered = sold + rows.map(\.freeGpuSeconds).reduce(0, +)
    let holds = rows.contains { $0.heldGpus > 0 }
    var table = TextTable([
      .init(calendar.gpuClass), .init("HELD", .right), .init("SOLD", .right), .init("FREE", .right),
      .init("YOUR PRICE", .decimal), .init("OTHERS", .decimal), .init("BOOKED", .decimal),
    ])
    for row in rows {
      let sales: [TextTable.Cell] = [
        .init(row.soldGpus), .init(row.freeGpus), .price(row.askMicros), .price(row.marketMicros),
        cell(row.bookedMicros),
      ]
      table.append(
        [.init(label(of: row.startMs, row.endMs)), holds ? .init(row.heldGpus) : ""]
          + sales.map { offered > 0 ? $0 : "" })
    }
    guard offered > 0 else { return render(table) }
    let booked = cost(rows.map(\.bookedMicros).reduce(0, +))
    return render(table, notes: ["You have sold \(sold * 100 / offered)% of these hours, for \(booked)."])
  }

  /// A day's date, or else the start with its time.
  private func label(of start: Timestamp, _ end: Timestamp) -> String {
    let isDay = time.calendar.midnight(before: end) == end && end - start > TimeSpan.day / 2
    return isDay ? time.date(start) : time.withoutSeconds.dated(start)
  }

  /// To three decimals, since an average can have six.
  static func average(_ micros: Int64) -> String { Decimal.format(micros: (Int128(micros) + 500) / 1000 * 1000) }
}

extension CurveDocument {
  /// Orders the classes, so that the one with the most on offer comes first.
  var offeredWeight: Int64 { rows.map(\.mostFreeGpus).reduce(0, +) }
}

extension CurveDocument.Row {
  var hasOrders: Bool { mostFreeGpus > 0 || wantedGpus > 0 }
  var isCovered: Bool { coveredMs == endMs - startMs }
  var freeText: String { freeGpus == mostFreeGpus ? "\(freeGpus)" : "\(freeGpus)-\(mostFreeGpus)" }
}

extension CalendarDocument.Row {
  var hasHours: Bool { heldGpus > 0 || soldGpus > 0 || freeGpus > 0 }
}
