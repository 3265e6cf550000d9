/// The columns that give each row its time.
struct TimeColumns {
  private static let startWords: Set = [
    "from", "von", "anfang", "van", "fra", "från", "début", "desde", "inicio", "alku",
  ]
  private static let endWords: Set = [
    "to", "until", "till", "til", "bis", "tot", "eind", "einde", "slut", "slutt", "fin", "fine", "hasta", "loppu", "he",
  ]

  /// Their cells, joined, are the time.
  let parts: [Int]
  /// The column with the end of each interval.
  private(set) var end: Int?
  /// The column that numbers the intervals of a day.
  private(set) var period: Int?
  /// What the headings say that the time is.
  let statedMark: PriceFormat.TimeMark?

  init(_ table: PriceTable, priceColumn: Int, format: PriceFormat) throws(PriceFileError) {
    if let name = format.periodColumn { period = try table.column(named: name, by: .period) }
    let finder = Finder(table: table, priceColumn: priceColumn)
    if let names = format.timeColumns {
      parts = try names.map { name throws(PriceFileError) in try table.column(named: name, by: .time) }
    } else {
      parts = try finder.timeColumns(needsClock: period == nil)
    }
    let last = parts[parts.count - 1]
    statedMark = Self.mark(in: table.columns[last].heading)
    if statedMark != .end, period == nil { end = finder.endColumn(for: last) }
  }

  /// Words are matched by their parts too, for headings such as `INTERVALENDTIME`.
  private static func mark(in heading: Heading) -> PriceFormat.TimeMark? {
    let saysStart = heading.words.contains { startWords.contains($0) || $0.contains("start") || $0.contains("begin") }
    let saysEnd = heading.words.contains { word in
      endWords.contains(word) || word.hasPrefix("end") || ["end", "ending", "endtime"].contains(where: word.hasSuffix)
    }
    guard saysStart != saysEnd else { return nil }
    return saysStart ? .start : .end
  }

  /// Recognizes time columns by their values, and tells them apart by their headings.
  private struct Finder {
    let table: PriceTable
    let priceColumn: Int
    private var kinds: [Int: WrittenTime.Kind] = [:]

    init(table: PriceTable, priceColumn: Int) {
      self.table = table
      self.priceColumn = priceColumn
      for column in table.columns.indices where column != priceColumn {
        kinds[column] = [.dateAndClock, .date, .clock].first { kind in
          table.mostSamples(of: column) { WrittenTime($0)?.kind == kind }
        }
      }
    }

    func timeColumns(needsClock: Bool) throws(PriceFileError) -> [Int] {
      // A time that all rows share, such as that of the download, is not the time of a price.
      let complete = columns(.dateAndClock).filter {
        table.rows.count == 1 ? !table.columns[$0].isShared : !table.isConstant($0)
      }
      if needsClock, let column = try best(of: complete) { return [column] }
      let dates = columns(.date)
      guard let date = try best(of: dates.isEmpty ? columns(.dateAndClock) : dates) else {
        throw PriceFileError(
          "no column has a date in a known format", set: .time,
          to: "the columns that make up the time, joined by \" + \", out of \(table.choices(otherColumns))")
      }
      guard needsClock else { return [date] }
      if kinds[date] == .date, let clock = try best(of: columns(.clock)) { return [date, clock] }
      if kinds[date] == .dateAndClock, !table.columns[date].isShared { return [date] }
      throw PriceFileError(
        "the column \(table.name(of: date).quoted) does not give each row a time of day: set power.period to the "
          + "column that numbers the intervals of a day from 1, or power.time to "
          + "\("\(table.name(of: date)) + COLUMN".quoted) for a column of hours; the other columns are "
          + table.choices(otherColumns.filter { $0 != date }), settings: [.period, .time])
    }

    func endColumn(for start: Int) -> Int? {
      let ends = table.ownColumns.filter { column in
        kinds[column] != nil && kinds[column] == kinds[start] && mark(of: column) == .end
          && (zone(of: column) == nil || zone(of: column) == zone(of: start)) && hasOffset(column) == hasOffset(start)
      }
      let inSameZone = ends.filter { zone(of: $0) == zone(of: start) }
      let starts = table.ownColumns.filter { kinds[$0] == kinds[start] && mark(of: $0) == .start }
      let candidates = starts.count > 1 ? inSameZone : ends
      return candidates.count == 1 ? candidates[0] : nil
    }

    private var otherColumns: [Int] { table.columns.indices.filter { $0 != priceColumn } }

    private func columns(_ kind: WrittenTime.Kind) -> [Int] { table.columns.indices.filter { kinds[$0] == kind } }

    /// Prefers a start to an end, and a time with a zone to one without.
    private func best(of columns: [Int]) throws(PriceFileError) -> Int? {
      let preferences: [(Int) -> Bool] = [
        { !table.columns[$0].isShared }, { mark(of: $0) != .end }, { mark(of: $0) == .start },
        { hasOffset($0) || zone(of: $0) != nil }, { zone(of: $0)?.name == "UTC" },
      ]
      var remaining = columns
      for preference in preferences where remaining.contains(where: preference) {
        remaining = remaining.filter(preference)
      }
      guard remaining.count <= 1 else {
        throw PriceFileError("several columns could hold the time", set: .time, to: table.choices(remaining))
      }
      return remaining.first
    }

    private func mark(of column: Int) -> PriceFormat.TimeMark? { TimeColumns.mark(in: table.columns[column].heading) }

    private func zone(of column: Int) -> PriceZone? { PriceZone(heading: table.columns[column].heading) }

    private func hasOffset(_ column: Int) -> Bool {
      table.mostSamples(of: column) { WrittenTime($0)?.start.offset != nil }
    }
  }
}
