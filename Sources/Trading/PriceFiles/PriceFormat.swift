import Foundation
import Market

/// The owner's settings for reading a price file. Each one supplies something that a file may not state.
package struct PriceFormat: Equatable, Sendable {
  /// A setting under `power` in `config.yaml`.
  package enum Setting: String, CaseIterable, Sendable {
    case column
    case unit
    case zone
    case dateOrder = "date_order"
    case decimal
    case rows
    case time
    case timeMarks = "time_marks"
    case period
    case step

    package var name: String { "power.\(rawValue)" }
  }

  enum DateOrder: String, CaseIterable {
    case dayFirst = "dmy"
    case monthFirst = "mdy"
    case yearFirst = "ymd"
  }

  enum DecimalMark: String {
    case point
    case comma
  }

  /// The end of its interval that a row's time gives.
  enum TimeMark: String {
    case start
    case end
  }

  /// Keeps the rows that have a value in a column.
  struct RowFilter: Equatable {
    let column: String
    let value: String
  }

  private(set) var column: String?
  private(set) var unit: PriceUnit?
  private(set) var zone: PriceZone?
  private(set) var dateOrder: DateOrder?
  private(set) var decimalMark: DecimalMark?
  private(set) var filters: [RowFilter]?
  private(set) var timeColumns: [String]?
  private(set) var timeMark: TimeMark?
  private(set) var periodColumn: String?
  private(set) var stepSeconds: Int64?
  /// `power.rate` in millionths. It changes no price here; it tells what size of number is plausible.
  package var rateMicros = Market.Decimal.microsPerUnit

  package init() {}

  /// This format with one more setting; nil if `text` is not a valid value for it.
  package func with(_ setting: Setting, _ text: String) -> PriceFormat? {
    var format = self
    func set<Value>(_ field: WritableKeyPath<PriceFormat, Value?>, _ value: Value?) -> PriceFormat? {
      format[keyPath: field] = value
      return value == nil ? nil : format
    }
    let text = text.trimmed
    guard !text.isEmpty else { return nil }
    return switch setting {
    case .column: set(\.column, text)
    case .unit: set(\.unit, PriceUnit(setting: text))
    case .zone: set(\.zone, PriceZone(name: text))
    case .dateOrder: set(\.dateOrder, DateOrder(rawValue: text.lowercased()))
    case .decimal: set(\.decimalMark, DecimalMark(rawValue: text.lowercased()))
    case .rows: set(\.filters, Self.filters(text))
    case .time: set(\.timeColumns, text.components(separatedBy: " + ").map(\.trimmed))
    case .timeMarks: set(\.timeMark, TimeMark(rawValue: text.lowercased()))
    case .period: set(\.periodColumn, text)
    case .step: set(\.stepSeconds, Self.stepSeconds(text))
    }
  }

  private static func filters(_ text: String) -> [RowFilter]? {
    var filters: [RowFilter] = []
    for condition in text.split(separator: ";") {
      let sides = condition.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(\.trimmed)
      guard sides.count == 2, !sides[0].isEmpty else { return nil }
      filters.append(RowFilter(column: sides[0], value: sides[1]))
    }
    return filters.isEmpty ? nil : filters
  }

  private static func stepSeconds(_ text: String) -> Int64? {
    guard let seconds = DurationText.parse(text)?.seconds else { return nil }
    return (Seconds.minute...Seconds.day).contains(seconds) ? seconds : nil
  }
}

extension StringProtocol {
  var trimmed: String { trimmingCharacters(in: .whitespacesAndNewlines) }
}
