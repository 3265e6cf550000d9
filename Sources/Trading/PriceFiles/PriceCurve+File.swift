import Foundation
import Market
import NodeAPI
import Standing

/// How one property of a file was determined.
typealias Finding = PriceFileDocument.Finding

extension PriceCurve {
  private static let shownPrices = 4
  /// No-break and thin spaces, which spreadsheets put into numbers, times and names.
  private static let specialSpaces = ["\u{A0}", "\u{202F}", "\u{2009}"]

  /// Reads day-ahead prices from CSV, JSON or a single number (`docs/reference/PRICE_FILES.md`).
  ///
  /// - Throws: if the file can be read in more than one way and `format` does not say which, or if the two disagree.
  package init(file: [UInt8], format: PriceFormat) throws(PriceFileError) {
    let text = Self.text(of: file)
    if let number = WrittenNumber(text.trimmed) {
      try self.init(constant: PriceValues(number, format: format))
    } else {
      try self.init(table: Self.table(in: text), format: format)
    }
  }

  private init(constant prices: PriceValues) {
    self.init(steps: prices.micros.compactMap { $0 }.map { Step(times: .zero ..< .maximum, micros: $0) })
    file = document(unit: prices.unit)
  }

  private init(table whole: PriceTable, format: PriceFormat) throws(PriceFileError) {
    var filtered = whole
    for filter in format.filters ?? [] { try filtered.apply(filter) }
    let column = try filtered.selectPriceColumn(format: format)
    let table = filtered
    let (prices, times) = try PriceFileError.both(
      { () throws(PriceFileError) in try PriceValues(table, column: column, format: format) },
      { () throws(PriceFileError) in try RowTimes(table, priceColumn: column, format: format) })
    let series = PriceSeries(table: table, priceColumn: column, micros: prices.micros, intervals: times.intervals)
    self.init(steps: try series.steps(defaultSeconds: format.stepSeconds))
    guard !steps.isEmpty else { throw PriceFileError("the column \(table.name(of: column).quoted) has no prices") }

    var document = document(unit: prices.unit)
    document.column = Finding(table.name(of: column), source: format.column == nil ? .file : .setting)
    document.time = times.columns
    document.timeMarks = times.mark
    document.zone = times.zone
    document.dateOrder = times.dateOrder
    document.stepMs = steps.map { $0.times.upperBound - $0.times.lowerBound }.min()
    document.warnings = times.warnings
    file = document
  }

  private func document(unit: Finding) -> PriceFileDocument {
    let prices = steps.map {
      PriceFileDocument.Price(
        startMs: $0.times.lowerBound, endMs: $0.times.upperBound, priceMicros: $0.micros)
    }
    return PriceFileDocument(
      unit: unit, count: prices.count, gaps: zip(prices, prices.dropFirst()).count { $0.endMs < $1.startMs },
      startMs: prices[0].startMs, endMs: prices[prices.count - 1].endMs,
      firstPrices: Array(prices.prefix(Self.shownPrices)))
  }

  private static func text(of file: [UInt8]) -> String {
    let bytes = PlainText.utf8(file)
    // Excel saves CSV in Windows-1252 unless told otherwise, and the € or ö of a unit has to survive that.
    let decoded = String(validating: bytes, as: UTF8.self) ?? String(bytes: bytes, encoding: .windowsCP1252)
    let text = PlainText.withHyphens(decoded ?? String(decoding: bytes, as: UTF8.self))
    return specialSpaces.reduce(text) { $0.replacingOccurrences(of: $1, with: " ") }
  }

  private static func table(in text: String) throws(PriceFileError) -> PriceTable {
    switch text.first(where: { !$0.isWhitespace }) {
    case nil:
      throw PriceFileError("the file is empty")
    case "{", "[":
      return try PriceTable(json: text)
    case "<":
      throw PriceFileError(
        "the file is XML or HTML, and only CSV and JSON are supported: download the prices as CSV, "
          + "or convert them in power.command")
    default:
      return try PriceTable(csv: text)
    }
  }
}
