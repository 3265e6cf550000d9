import Market
import NodeAPI

extension DocumentText {
  /// The spot index of each class that was traded.
  public func index(_ classes: [IndexDocument]) -> String {
    let traded = classes.filter { $0.receipts > 0 }
    let span = classes.first.map {
      "the \(DurationText.format($0.windowMs)) until \(time.short($0.timeMs))"
    }
    let gap = gapNote(inLastMs: classes.first?.windowMs ?? 0)
    guard let span, !traded.isEmpty else {
      if let gap { return "No trades are known. \(gap)" }
      return "Nothing was traded in \(span ?? "the last day"). Run `book` to see the market."
    }
    var table = TextTable([
      "CLASS", .init("INDEX", .decimal), .init("GPUH", .decimal), .init("TRADES", .right), .init("NODES", .right),
      .init("LAST PRICE", .decimal),
    ])
    for line in traded {
      table.append([
        .init(line.gpuClass, .cyan), .price(line.valueMicros, .bold),
        .init(gpuHours(line.gpuSeconds)), .init(line.receipts), .init(line.identities),
        .init(line.lastPriceMicros.map(Decimal.format) ?? ""),
      ])
    }
    var note = "\(currency) per GPU-hour over \(span)."
    if traded.contains(where: { $0.valueMicros == nil }) {
      note += " A dash means that too few nodes traded to compute an index."
    }
    return render(table, notes: [note, gap].compactMap(\.self))
  }

  /// What a class traded at, interval by interval.
  public func candles(_ candles: [CandleDocument], gpuClass: String, range: IntervalRange) -> String {
    let span = DurationText.format(range.intervalMs * Int64(range.count))
    let gap = gapNote(inLastMs: range.intervalMs * Int64(range.count))
    guard !candles.isEmpty else {
      if let gap { return "No trades of \(gpuClass) are known in the last \(span). \(gap)" }
      return "No \(gpuClass) was traded in the last \(span). Run `book \(gpuClass)` to see its orders."
    }
    var table = TextTable([
      "FROM", .init("OPEN", .decimal), .init("HIGH", .decimal), .init("LOW", .decimal), .init("CLOSE", .decimal),
      .init("GPUH", .decimal), .init("TRADES", .right),
    ])
    for candle in candles {
      let direction: TextStyle =
        candle.closeMicros > candle.openMicros ? .green : candle.closeMicros < candle.openMicros ? .red : .plain
      table.append([
        .init(time.short(candle.startMs)), .price(candle.openMicros), .price(candle.highMicros),
        .price(candle.lowMicros), .price(candle.closeMicros, direction), .init(gpuHours(candle.gpuSeconds)),
        .init(candle.trades),
      ])
    }
    let length = DurationText.format(range.intervalMs)
    let note = "\(currency) per GPU-hour. Each row covers \(length); intervals without known trades are omitted."
    return render(table, notes: [note, gap].compactMap(\.self))
  }

  private func gapNote(inLastMs spanMs: TimeSpan) -> String? {
    let periods = unknownPeriods.filter { $0.endMs > time.now - spanMs }
    return periods.isEmpty ? nil : "Your node may have missed trades \(list(periods))."
  }

  /// Such as `before Mon 12:00, from Tue 08:00 to Fri 17:00`.
  func list(_ periods: [UnknownPeriodDocument]) -> String {
    periods.map { period in
      let end = time.short(period.endMs)
      return period.startMs == 0 ? "before \(end)" : "from \(time.short(period.startMs)) to \(end)"
    }.joined(separator: ", ")
  }
}
