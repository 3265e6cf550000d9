import Market
import Standing

/// Joins the prices and times of a table's rows into the steps of a curve.
struct PriceSeries {
  private typealias Interval = RowTimes.Interval

  /// How many equal spacings in a row show that the resolution has changed, and not that rows are missing.
  private static let spacingsForNewStep = 3

  let table: PriceTable
  let priceColumn: Int
  /// By row.
  let micros: [Int64?]
  let intervals: [RowTimes.Interval]

  /// Ascending, with gaps where rows or prices are missing.
  ///
  /// - Parameter defaultSeconds: the length of an interval whose end is not stated; nil to derive it from the spacing.
  func steps(defaultSeconds: Int64?) throws(PriceFileError) -> [PriceCurve.Step] {
    let distinct = try withoutDuplicates()
    let lengths = Self.lengths(ofStarts: distinct.map(\.start))
    var steps: [PriceCurve.Step] = []
    for (index, interval) in distinct.enumerated() {
      let end = interval.end ?? interval.start + (defaultSeconds ?? lengths[index])
      if let next = distinct.dropFirst(index + 1).first, next.start < end {
        guard interval.end != nil else {
          throw PriceFileError("\(places(interval, next)) are less than power.step apart", settings: [.step])
        }
        throw conflict(interval, next, problem: "overlap")
      }
      guard let price = micros[interval.row] else { continue }
      let times = Timestamp(milliseconds: interval.start * 1000)..<Timestamp(milliseconds: end * 1000)
      steps.append(PriceCurve.Step(times: times, micros: price))
    }
    return steps
  }

  /// The intervals by their start. A row may be repeated, but not contradicted.
  private func withoutDuplicates() throws(PriceFileError) -> [Interval] {
    var distinct: [Interval] = []
    for interval in intervals.sorted(by: { ($0.start, $0.row) < ($1.start, $1.row) }) {
      guard let last = distinct.last, last.start == interval.start else {
        distinct.append(interval)
        continue
      }
      guard micros[last.row] == micros[interval.row] else {
        throw conflict(last, interval, problem: "have different prices for the same time")
      }
      guard last.end == interval.end else { throw conflict(last, interval, problem: "overlap") }
    }
    return distinct
  }

  /// How long each price lasts: the file's resolution, and at most an hour. It is never stretched over a missing row.
  private static func lengths(ofStarts starts: [Int64]) -> [Int64] {
    let spacings = zip(starts, starts.dropFirst()).map { $1 - $0 }
    var length = spacings.reduce(Seconds.hour, min)
    var lengths: [Int64] = []
    for (index, spacing) in spacings.enumerated() {
      let equalSpacings = spacings[index...].prefix(spacingsForNewStep).count { $0 == spacing }
      let isNewStep = equalSpacings == spacingsForNewStep && spacing <= Seconds.hour
      length = isNewStep ? spacing : min(length, spacing)
      lengths.append(length)
    }
    return lengths + [length]
  }

  private func places(_ first: Interval, _ second: Interval) -> String {
    "\(table.rows[first.row].place) and \(table.rows[second.row].place)"
  }

  /// The refusal of two rows for one time, with the setting that would tell them apart.
  private func conflict(_ first: Interval, _ second: Interval, problem: String) -> PriceFileError {
    let problem = "\(places(first, second)) \(problem)"
    let one = table.rows[first.row]
    let other = table.rows[second.row]
    guard one.list == other.list else {
      let paths = table.rows.map { "\($0.list).\(table.name(of: priceColumn))" }
      return PriceFileError(problem, set: .column, to: paths.quotedChoices)
    }
    let differing = table.columns.indices.filter { column in
      column != priceColumn && one[column] != other[column] && WrittenTime(one[column] ?? "") == nil
    }
    // A name tells rows apart more readably than a number does.
    guard let label = differing.first(where: { WrittenNumber(one[$0] ?? "") == nil }) ?? differing.first else {
      return PriceFileError(problem)
    }
    let filters = table.rows.compactMap { $0[label] }.map { "\(table.name(of: label)) = \($0)" }
    let isNumbered = UInt16(one[label] ?? "") != nil
    let alternative = isNumbered ? "; if that column numbers the intervals of a day, set power.period instead" : ""
    return PriceFileError(problem, set: .rows, to: filters.quotedChoices + alternative)
  }
}
