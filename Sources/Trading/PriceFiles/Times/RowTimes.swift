/// When each row's price applies.
struct RowTimes {
  /// In seconds since 1970.
  struct Interval {
    /// The row's position in the table.
    let row: Int
    let start: Int64
    /// Nil if the file gives only starts.
    let end: Int64?
  }

  /// A row's time on the file's own clock.
  struct Entry {
    let row: Int
    let place: String
    let text: String
    let hasPrice: Bool
    let start: WrittenTime.Point
    let end: WrittenTime.Point?
    /// Seconds since 1970 on the file's clock, once the date order is known.
    var clock: Int64 = 0

    /// How messages refer to it.
    var subject: String { "the time \(text.quoted) in \(place)" }
  }

  let intervals: [Interval]
  let columns: Finding
  let mark: Finding
  let zone: Finding
  let dateOrder: Finding?
  let warnings: [String]

  init(_ table: PriceTable, priceColumn: Int, format: PriceFormat) throws(PriceFileError) {
    let columns = try TimeColumns(table, priceColumn: priceColumn, format: format)
    let written = try Self.entries(table, columns: columns, priceColumn: priceColumn)
    let dates = Set(written.flatMap { [$0.start.date, $0.end?.date] }.compactMap { $0 })
    let (order, zone) = try PriceFileError.both(
      { () throws(PriceFileError) in try DateOrderChoice(dates: dates, setting: format.dateOrder) },
      { () throws(PriceFileError) in
        try ZoneChoice(table, columns: columns, points: written.map(\.start), setting: format.zone)
      })
    let entries = try written.map { entry throws(PriceFileError) in
      guard let midnight = entry.start.date?.midnight(order: order.order) else {
        throw PriceFileError(
          "\(entry.subject) has no valid date\(format.dateOrder == nil ? "" : ": check power.date_order")",
          settings: format.dateOrder == nil ? [] : [.dateOrder])
      }
      var dated = entry
      dated.clock = midnight + (entry.start.clock ?? 0)
      return dated
    }

    let resolver = IntervalResolver(entries: entries, zone: zone, dateOrder: order.order)
    var names = columns.parts.map(table.name).joined(separator: " + ")
    if let period = columns.period {
      names += ", with the period in \(table.name(of: period))"
      mark = Finding(PriceFormat.TimeMark.start.rawValue, source: .setting)
      intervals = try resolver.periods(in: table, column: period, step: format.stepSeconds)
    } else {
      let (mark, finding) = try Self.mark(of: entries, stated: columns.statedMark, setting: format.timeMark)
      self.mark = finding
      intervals = try mark == .start ? resolver.fromStarts() : resolver.fromEnds(step: format.stepSeconds)
    }
    self.columns = Finding(names, source: format.timeColumns == nil && columns.period == nil ? .file : .setting)
    self.zone = zone.finding
    dateOrder = order.finding
    warnings = order.warning.map { [$0] } ?? []
  }

  private static func entries(_ table: PriceTable, columns: TimeColumns, priceColumn: Int) throws(PriceFileError)
    -> [Entry]
  {
    var entries: [Entry] = []
    for (index, row) in table.rows.enumerated() {
      let text = columns.parts.compactMap(row.value).joined(separator: " ")
      let hasPrice = row.value(priceColumn) != nil
      guard hasPrice || !text.isEmpty else { continue }
      guard let time = WrittenTime(text), time.kind == .dateAndClock || time.kind == .date && columns.period != nil
      else {
        let hint = columns.parts.count > 1 ? "; for a column that numbers the intervals of a day, use power.period" : ""
        throw PriceFileError(
          "the time in \(row.place) is \(text.quoted), which is not a date and time such as 2026-12-24 14:00\(hint)")
      }
      var end = time.end
      if end == nil, let endText = columns.end.flatMap(row.value) {
        end = WrittenTime(endText)?.start
        guard end != nil else {
          throw PriceFileError("the end in \(row.place) is \(endText.quoted), which is not a time")
        }
      }
      entries.append(Entry(row: index, place: row.place, text: text, hasPrice: hasPrice, start: time.start, end: end))
    }
    return entries
  }

  /// Decides whether the times are the starts or the ends of their intervals.
  private static func mark(of entries: [Entry], stated heading: PriceFormat.TimeMark?, setting: PriceFormat.TimeMark?)
    throws(PriceFileError) -> (PriceFormat.TimeMark, Finding)
  {
    let stated = entries.contains { $0.end != nil } ? .start : heading
    if let setting {
      guard stated == nil || stated == setting else {
        throw PriceFileError(
          "the file's times are not the \(setting.rawValue)s of their intervals: correct or remove power.time_marks",
          settings: [.timeMarks])
      }
      return (setting, Finding(setting.rawValue, source: .setting))
    }
    if let stated { return (stated, Finding(stated.rawValue, source: .file)) }
    guard !mayBeEnds(entries) else {
      throw PriceFileError(
        "the times could be the starts or the ends of their intervals", set: .timeMarks, to: #""start" or "end""#)
    }
    return (.start, Finding(PriceFormat.TimeMark.start.rawValue, source: .default))
  }

  /// Whether hours are counted from 1, days run from just after midnight to midnight, or the prices are five minutes
  /// apart: real-time markets usually label those by their end.
  private static func mayBeEnds(_ entries: [Entry]) -> Bool {
    if entries.contains(where: { $0.start.clock == Seconds.day }) { return true }
    if entries.contains(where: \.start.isBareHour) { return !entries.contains { $0.start.clock == 0 } }
    let allClocks = Set(entries.map(\.clock))
    if allClocks.contains(where: { allClocks.contains($0 + 5 * Seconds.minute) }) { return true }
    let clocks = Set(entries.filter { $0.start.offset == nil }.map(\.clock)).sorted()
    guard clocks.count > 2, let last = clocks.last else { return false }
    return last % Seconds.day == 0 && clocks[0] % Seconds.day == clocks[1] - clocks[0]
  }
}
