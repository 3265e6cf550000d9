import Foundation
import Market

/// How statements of account and evidence files write numbers, times and ids.
///
/// `verify` writes a file's text again from its signed documents and compares the two. Nothing else could show that the
/// text is true. So everything that the `Issued` folders write is part of a file format, and other wording needs a new
/// format name beside the old one. These functions repeat some display helpers on purpose, which leaves those free to
/// change.
package enum IssuedText {
  /// The first ten digits of an id.
  package static func id(_ hex: String) -> String { String(hex.prefix(10)) }

  /// Micro-units with two to six decimals: `2.10`, `-0.4625`.
  package static func amount(micros: some SignedInteger) -> String { decimal(micros, scale: 6, minimumDecimals: 2) }

  /// Hundredths of a percent: `30%`, `2.5%`.
  package static func percent(basisPoints: Int64) -> String { decimal(basisPoints, scale: 2, minimumDecimals: 0) + "%" }

  /// `value` with its last `scale` digits as decimals, without trailing zeros beyond `minimumDecimals`.
  package static func decimal(_ value: some SignedInteger, scale: Int, minimumDecimals: Int) -> String {
    let digits = padded(value.magnitude, to: scale + 1)
    var decimals = digits.suffix(scale)
    while decimals.count > minimumDecimals, decimals.last == "0" { decimals.removeLast() }
    let sign = value < 0 ? "-" : ""
    let point = decimals.isEmpty ? "" : "."
    return "\(sign)\(digits.dropLast(scale))\(point)\(decimals)"
  }

  /// A span of time: `1h30m`, `0s`.
  package static func duration(seconds: Int64) -> String {
    let units: [(name: String, seconds: Int64)] = [("d", 86_400), ("h", 3600), ("m", 60), ("s", 1)]
    var remainder = seconds
    var text = ""
    for unit in units where remainder >= unit.seconds {
      text += "\(remainder / unit.seconds)\(unit.name)"
      remainder %= unit.seconds
    }
    return text.isEmpty ? "0s" : text
  }

  /// The day in UTC: `2026-12-24`.
  static func date(_ time: Timestamp) -> String {
    let time = utc(time)
    return "\(time.tm_year + 1900)-\(padded(time.tm_mon + 1, to: 2))-\(padded(time.tm_mday, to: 2))"
  }

  /// The hour and minute in UTC: `09:30`.
  static func timeOfDay(_ time: Timestamp) -> String {
    let time = utc(time)
    return "\(padded(time.tm_hour, to: 2)):\(padded(time.tm_min, to: 2))"
  }

  /// A value as a field: in quotes when it contains a separator, and with an apostrophe in front when a spreadsheet
  /// would take it for a formula.
  static func csvField(_ value: String, separators: String = ",") -> String {
    let isFormula = value.first.map { "=+-@".contains($0) } ?? false
    guard isFormula || value.utf8.contains(where: { (separators + "\"").utf8.contains($0) || $0 == 0x0A || $0 == 0x0D })
    else {
      return value
    }
    return "\"\((isFormula ? "'" : "") + value.replacing("\"", with: "\"\""))\""
  }

  /// Text for a page, with each of the `special` characters as a numeric reference.
  static func html(_ text: some Sequence<Unicode.Scalar>, escaping special: String) -> String {
    text.map { special.unicodeScalars.contains($0) ? "&#\($0.value);" : String($0) }.joined()
  }

  private static func utc(_ time: Timestamp) -> tm {
    var seconds = time_t(max(0, min(time, Timestamp.maximum)).seconds)
    var parts = tm()
    gmtime_r(&seconds, &parts)
    return parts
  }

  private static func padded(_ number: some BinaryInteger, to width: Int) -> String {
    let digits = String(number)
    return String(repeating: "0", count: max(0, width - digits.count)) + digits
  }
}
