import Market
import NodeAPI
import PriceFiles
import Standing
import Testing

/// A price file with the owner's settings.
struct Reading: Sendable, CustomTestStringConvertible {
  let text: String
  /// Such as `unit: MWh`.
  var settings: [String]

  init(_ text: String, _ settings: String...) {
    self.text = text
    self.settings = settings
  }

  var testDescription: String { "\(text.prefix(70)) \(settings)" }

  func format() throws -> PriceFormat {
    try settings.reduce(PriceFormat()) { format, line in
      let parts = line.split(separator: ": ", maxSplits: 1).map(String.init)
      let setting = try #require(PriceFormat.Setting(rawValue: parts[0]))
      return try #require(format.with(setting, parts[1]), "\(line)")
    }
  }

  func curve() throws -> PriceCurve { try PriceCurve(file: Array(text.utf8), format: format()) }

  /// Each step as `06-14T10:00 60 0.101`: its start in UTC, its minutes and its price per kWh.
  func steps() throws -> [String] { try curve().steps.map(\.summary) }

  func refusal() throws -> PriceFileError {
    let format = try format()
    return try #require(throws: PriceFileError.self) { try PriceCurve(file: Array(text.utf8), format: format) }
  }
}

extension PriceCurve.Step {
  var summary: String {
    let start = UTCText.format(times.lowerBound).dropFirst(5).prefix(11)
    return "\(start) \((times.upperBound - times.lowerBound) / 60_000) \(Decimal.format(micros: micros))"
  }
}
