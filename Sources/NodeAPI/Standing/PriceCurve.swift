import Foundation
import Market

/// The prices of a day-ahead market, read from CSV or JSON as exchanges and suppliers write them.
package struct PriceCurve: Equatable, Sendable {
  package struct Step: Equatable, Sendable {
    package var times: Range<Timestamp>
    /// The price of a kWh, which may be negative.
    package let micros: Int64
  }

  private typealias Row = (place: String, time: String, price: String, unit: String)

  private static let hour: Int64 = 3_600_000
  /// No kWh has cost more in dollars or euros, and most MWh do.
  private static let highestWithoutUnit = 20.0

  /// Ascending, with gaps where a price is missing.
  package var steps: [Step] = []

  package init() {}

  /// - Parameter calendar: that of times without an offset, unless the heading names a zone.
  package init(file: [UInt8], calendar: LocalCalendar) throws(ValueError) {
    let text = PlainText.withHyphens(String(decoding: PlainText.utf8(file), as: UTF8.self))
      .trimmingCharacters(in: .whitespacesAndNewlines)
    if let micros = try? Self.price(("", "", text, "kwh")) {
      steps = [Step(times: .zero ..< .maximum, micros: micros)]
      return
    }
    var calendar = calendar
    let rows = try text.hasPrefix("{") || text.hasPrefix("[") ? Self.json(text) : Self.csv(text, &calendar)
    var prices: [Timestamp: Int64?] = [:]
    for row in rows {
      var time = try Self.time(row, calendar)
      if prices[time] != nil, calendar.distinction(of: time) != nil { time = time + Self.hour }
      guard prices.updateValue(try Self.price(row), forKey: time) == nil else {
        throw ValueError("the time in \(row.place)", row.time, allowed: "each time once")
      }
    }
    let times = prices.keys.sorted()
    var length = Self.hour
    for (index, time) in times.enumerated() {
      if index + 1 < times.count { length = min(Self.hour, times[index + 1] - time) }
      if let micros = prices[time] ?? nil { steps.append(Step(times: time..<time + length, micros: micros)) }
    }
    guard !steps.isEmpty else { throw ValueError("the text", text, allowed: "rows of a time and a price") }
  }

  /// The first step that ends after `time`.
  package func step(from time: Timestamp) -> Step? {
    var (low, high) = (0, steps.count)
    while low < high {
      let middle = (low + high) / 2
      if steps[middle].times.upperBound <= time { low = middle + 1 } else { high = middle }
    }
    return low < steps.count ? steps[low] : nil
  }

  private static func csv(_ text: String, _ calendar: inout LocalCalendar) throws(ValueError) -> [Row] {
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated().filter {
      !$1.hasPrefix("sep=") && $1.contains { $0.isLetter || $0.isNumber }
    }
    guard let first = lines.first?.element else { return [] }
    let separator = ";\t".first(where: first.contains) ?? ","
    let head = fields(first, separator).map { $0.lowercased() }
    let hasHead = head[0].first?.isNumber != true
    let column = head.firstIndex { ["price", "preis", "wh"].contains(where: $0.contains) } ?? max(1, head.count - 1)
    if head[0].contains("utc") { calendar = .utc }
    if head[0].contains("cet"), let zone = TimeZone(identifier: "Europe/Brussels") { calendar = .init(timeZone: zone) }
    return try lines.dropFirst(hasHead ? 1 : 0).map { number, line throws(ValueError) in
      let (place, values) = ("line \(number + 1)", fields(line, separator))
      guard values.count == head.count, column < values.count else {
        throw ValueError(place, line, allowed: "\(max(2, head.count)) fields, the time first")
      }
      return (place, values[0], values[column], head[column])
    }
  }

  private static func fields(_ line: Substring, _ separator: Character) -> [String] {
    var isQuoted = false
    return line.split(omittingEmptySubsequences: false) {
      if $0 == "\"" { isQuoted.toggle() }
      return $0 == separator && !isQuoted
    }.map { $0.trimmingCharacters(in: ["\"", " "]) }
  }

  private static func json(_ text: String) throws(ValueError) -> [Row] {
    let root = try? JSONSerialization.jsonObject(with: Data(text.utf8))
    let top = root as? [String: Any] ?? [:]
    var items = (top["data"] ?? top["prices"] ?? root) as? [[String: Any]]
    if let times = top["unix_seconds"] as? [Any], let prices = top["price"] as? [Any] {
      items = zip(times, prices).map { ["start": $0, "price": $1] }
    }
    guard let items else { throw ValueError("the JSON", text, allowed: #"a list of {"start": TIME, "price": NUMBER}"#) }
    return items.enumerated().map { index, item in
      func value(_ names: String...) -> String {
        names.compactMap { item[$0] ?? top[$0] }.first.map { $0 is NSNull ? "" : "\($0)" } ?? ""
      }
      return (
        "entry \(index + 1)", value("start", "time", "start_timestamp", "startsAt"),
        value("price", "marketprice", "total", "value"), value("unit").lowercased()
      )
    }
  }

  private static func time(_ row: Row, _ calendar: LocalCalendar) throws(ValueError) -> Timestamp {
    if let number = UInt64(row.time), number >= 1_000_000_000,
      let time = Timestamp(wire: number < 100_000_000_000 ? number * 1000 : number)
    {
      return time
    }
    var words = row.time.replacingOccurrences(of: ".000", with: "").split(separator: " ").prefix { $0 != "-" }.prefix(2)
    if let date = words.first?.split(whereSeparator: "./".contains), date.count == 3 {
      words[0] = date.reversed().joined(separator: "-")[...]
    }
    guard case .moment(let time)? = TimeExpression(words.joined(separator: " "), calendar: calendar) else {
      throw ValueError(
        "the time in \(row.place)", row.time, allowed: "2026-12-24T14:00Z, 24.12.2026 14:00, or seconds since 1970")
    }
    return time
  }

  /// Nil for a price that is not out yet.
  private static func price(_ row: Row) throws(ValueError) -> Int64? {
    if ["", "-", "n/e", "n/a"].contains(row.price.lowercased()) { return nil }
    // The last mark is the decimal one; another one separates thousands.
    let mark = row.price.last(where: ".,".contains)
    let digits = row.price.filter { $0 == mark || !".,".contains($0) }.replacing(",", with: ".")
    let isCents = row.unit.split { !$0.isLetter }.contains { ["ct", "cent", "cents"].contains($0) }
    let divisor: Double = row.unit.contains("mwh") ? 1000 : isCents ? 100 : 1
    guard let value = Double(digits), abs(value / divisor) <= (row.unit.contains("wh") ? 1000 : highestWithoutUnit)
    else {
      throw ValueError(
        "the price in \(row.place)", row.price,
        allowed: "that of a kWh, or of a MWh if the heading or the unit says MWh")
    }
    return Int64((value / divisor * 1e6).rounded())
  }
}
