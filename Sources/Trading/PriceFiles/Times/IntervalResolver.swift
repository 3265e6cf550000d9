import Market
import NodeAPI

/// Turns the times on a file's clock into moments, across the changes to and from daylight saving time.
struct IntervalResolver {
  typealias Entry = RowTimes.Entry
  typealias Interval = RowTimes.Interval

  /// How many periods a whole day has in the usual market resolutions.
  private static let periodsPerDay: Set<Int64> = [24, 48, 96]

  let entries: [Entry]
  let zone: ZoneChoice
  let dateOrder: PriceFormat.DateOrder

  /// For times that are the starts of their intervals.
  func fromStarts() throws(PriceFileError) -> [Interval] {
    let candidates = entries.map { zone.moments(showing: $0.clock, writtenAs: $0.start) }
    return try resolve(candidates).map { entry, start throws(PriceFileError) in
      Interval(row: entry.row, start: start, end: try end(of: entry, start: start))
    }
  }

  /// For times that are the ends of their intervals, such as "hour ending" times.
  func fromEnds(step setting: Int64?) throws(PriceFileError) -> [Interval] {
    let clocks = Set(entries.map { $0.clock - ($0.start.offset ?? 0) }).sorted()
    let spacing = zip(clocks, clocks.dropFirst()).map { $1 - $0 }.min()
    guard let step = setting ?? spacing, setting != nil || step <= Seconds.hour else { throw Self.missingStep }
    let candidates = entries.map { entry in
      let ends = zone.moments(showing: entry.clock, writtenAs: entry.start)
      let starts = zone.moments(showing: entry.clock - step, writtenAs: entry.start)
      // Markets label the last interval before the clocks go forward with either the old or the new time.
      let isEndCertain = starts.isEmpty || entry.start.abbreviation != nil
      return isEndCertain ? ends.map { $0 - step } : starts
    }
    return try resolve(candidates).map { Interval(row: $0.row, start: $1, end: $1 + step) }
  }

  /// For intervals that are numbered from 1. They count elapsed time, so a day has 23, 24 or 25 hours of them.
  func periods(in table: PriceTable, column: Int, step: Int64?) throws(PriceFileError) -> [Interval] {
    guard let step else { throw Self.missingStep }
    var intervals: [Interval] = []
    var lastPeriods: [Int64: (number: Int64, entry: Entry)] = [:]
    for entry in entries {
      let text = table.rows[entry.row][column] ?? ""
      guard let number = UInt16(text).map(Int64.init), number >= 1 else {
        throw PriceFileError(
          "the period in \(entry.place) is \(text.quoted), but periods are numbered from 1; "
            + "use power.time for a column of clock hours", settings: [.period])
      }
      guard let origin = zone.moments(showing: entry.clock, writtenAs: entry.start).first else {
        throw skipped(entry)
      }
      let start = origin + (number - 1) * step
      intervals.append(Interval(row: entry.row, start: start, end: start + step))
      if entry.hasPrice, number > lastPeriods[entry.clock]?.number ?? 0 { lastPeriods[entry.clock] = (number, entry) }
    }
    for (_, last) in lastPeriods.sorted(by: { $0.key < $1.key }) {
      try checkDay(of: last.entry, periods: last.number, step: step)
    }
    let pricedRows = Set(entries.filter(\.hasPrice).map(\.row))
    return intervals.filter { pricedRows.contains($0.row) }
  }

  private static let missingStep = PriceFileError(
    "the file does not state how long an interval is", set: .step, to: #"a duration such as "15m" or "1h""#)

  /// Catches a wrong `power.step`, and periods that are clock hours on a day when the clocks change.
  private func checkDay(of entry: Entry, periods: Int64, step: Int64) throws(PriceFileError) {
    guard entry.start.clock ?? 0 == 0, entry.start.offset == nil,
      let start = zone.moments(showing: entry.clock, writtenAs: entry.start).first,
      let end = zone.moments(showing: entry.clock + Seconds.day, writtenAs: entry.start).first
    else { return }
    let dayLength = end - start
    let isTooShort = periods * step < dayLength && Self.periodsPerDay.contains(periods)
    guard periods * step > dayLength || isTooShort else { return }
    throw PriceFileError(
      "\(entry.text.quoted) has \(periods) periods of \(DurationText.format(step * 1000)), "
        + "but that day has \(dayLength / Seconds.hour) hours: check power.step", settings: [.step])
  }

  /// Chooses one of the moments that each entry can mean.
  ///
  /// In the repeated hour only the order of the rows tells which is which, so in an unsorted file that hour gets no
  /// price.
  private func resolve(_ candidates: [[Int64]]) throws(PriceFileError) -> [(Entry, Int64)] {
    let certain = candidates.filter { $0.count == 1 }.map { $0[0] }
    let isAscending = zip(certain, certain.dropFirst()).allSatisfy { $0 <= $1 }
    let isDescending = !isAscending && zip(certain, certain.dropFirst()).allSatisfy { $0 >= $1 }
    let rows = Array(zip(entries, candidates))
    var taken: Set<Int64> = []
    var resolved: [(Entry, Int64)] = []
    for (entry, moments) in isDescending ? rows.reversed() : rows {
      guard let first = moments.first, let last = moments.last else {
        if entry.hasPrice { throw skipped(entry) }
        continue
      }
      guard first == last || isAscending || isDescending else { continue }
      resolved.append((entry, taken.insert(first).inserted ? first : last))
    }
    return resolved
  }

  private func skipped(_ entry: Entry) -> PriceFileError {
    PriceFileError(
      "\(entry.subject) does not exist in \(zone.finding.value) because of daylight saving time: check power.zone",
      settings: [.zone])
  }

  /// The end that an entry states; nil if it states none.
  private func end(of entry: Entry, start: Int64) throws(PriceFileError) -> Int64? {
    guard var point = entry.end else { return nil }
    point.offset = point.offset ?? entry.start.offset
    let startDay = entry.clock - (entry.start.clock ?? 0)
    let days =
      point.date.map { [$0.midnight(order: dateOrder)].compactMap { $0 } } ?? [startDay, startDay + Seconds.day]
    let isRepeated = zone.moments(showing: entry.clock, writtenAs: entry.start).count > 1
    var lengths: [Int64] = []
    for clock in days.map({ $0 + (point.clock ?? 0) }) {
      let moments = zone.moments(showing: clock, writtenAs: point)
      lengths += moments.map { $0 - start }
      // When the clocks change, an end is often written on the clock that applied at the start.
      if moments.isEmpty || isRepeated { lengths.append(clock - entry.clock) }
    }
    guard let length = lengths.filter({ $0 > 0 }).min() else {
      throw PriceFileError("the interval in \(entry.place) does not end after its start")
    }
    // An inclusive end, such as 00:59 or 00:59:59, stands for 01:00.
    let grid = 5 * Seconds.minute
    let shortfall = grid - length % grid
    return start + length + (shortfall <= Seconds.minute ? shortfall : 0)
  }
}
