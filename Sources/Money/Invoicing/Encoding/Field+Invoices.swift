import Market
import Records

/// Checks for the kinds of field that only invoices have.
extension Field {
  /// One line that is not blank.
  static func requiredLine(_ text: String, _ name: String, atMost bytes: Int) throws(DocumentError) -> String {
    guard !text.isBlank else { throw .field(name, value: "empty", allowed: "1 to \(bytes) bytes") }
    return try line(text, name, atMost: bytes)
  }

  static func currency(_ code: String, _ name: String) throws(DocumentError) -> String {
    guard ExchangeRate.isCurrencyCode(code) else {
      throw .field(name, value: "malformed", allowed: "three capital letters")
    }
    return code
  }

  static func month(_ value: UInt32, _ name: String) throws(DocumentError) -> Month {
    guard let month = Month(wire: value) else { throw .field(name, value: "\(value)", allowed: "a month as YYYYMM") }
    return month
  }

  static func date(_ value: UInt32, _ name: String) throws(DocumentError) -> CalendarDate {
    guard let month = Month(wire: value / 100), let date = CalendarDate(month: month, day: Int(value % 100)) else {
      throw .field(name, value: "\(value)", allowed: "a date as YYYYMMDD")
    }
    return date
  }
}

extension Month {
  fileprivate init?(wire: UInt32) { self.init(year: Int(wire / 100), number: Int(wire % 100)) }
}

extension String {
  var isBlank: Bool { allSatisfy(\.isWhitespace) }
}
