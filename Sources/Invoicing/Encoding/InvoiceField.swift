import Market
import NodeCrypto
import Wire

/// Why bytes are not a valid invoice.
public enum InvoiceDecodingError: Error, Equatable, CustomStringConvertible {
  /// They are not the canonical encoding of a `SalesInvoice`.
  case malformed(WireError)
  /// A field has a value that is not allowed.
  case field(String, value: String, allowed: String)

  /// What was wrong, and what is allowed.
  public var description: String {
    switch self {
    case .malformed(let error): error.description
    case .field(let name, let value, let allowed): "\(name) is \(value); allowed: \(allowed)"
    }
  }
}

/// Checks the value of one field of an invoice. Errors never quote text, since a stranger may have written it.
struct InvoiceField {
  private let name: String

  init(_ name: String) { self.name = name }

  func invalid(_ value: String, allowed: String) -> InvoiceDecodingError {
    .field(name, value: value, allowed: allowed)
  }

  func number(_ value: some BinaryInteger, in allowed: ClosedRange<Int64>) throws(InvoiceDecodingError) -> Int64 {
    guard let number = Int64(exactly: value), allowed.contains(number) else {
      throw invalid("\(value)", allowed: "\(allowed.lowerBound) to \(allowed.upperBound)")
    }
    return number
  }

  func optionalText(_ text: String, maximumBytes: Int) throws(InvoiceDecodingError) -> String {
    guard text.isSingleLine(maximumBytes: maximumBytes) else {
      let allowed = "one line of at most \(maximumBytes) bytes, without control characters"
      throw invalid("a text of \(text.utf8.count) bytes", allowed: allowed)
    }
    return text
  }

  func text(_ text: String, maximumBytes: Int) throws(InvoiceDecodingError) -> String {
    guard !text.isBlank else { throw invalid("empty", allowed: "1 to \(maximumBytes) bytes") }
    return try optionalText(text, maximumBytes: maximumBytes)
  }

  func currency(_ code: String) throws(InvoiceDecodingError) -> String {
    guard ExchangeRate.isCurrencyCode(code) else { throw invalid("malformed", allowed: "three capital letters") }
    return code
  }

  func identifier<Tag>(_ bytes: some Collection<UInt8>) throws(InvoiceDecodingError) -> Identifier<Tag> {
    guard let identifier = Identifier<Tag>(bytes: bytes) else {
      throw invalid("\(bytes.count) bytes", allowed: "32 bytes")
    }
    return identifier
  }

  func month(_ value: UInt32) throws(InvoiceDecodingError) -> Month {
    guard let month = Self.month(value) else { throw invalid("\(value)", allowed: "a month as YYYYMM") }
    return month
  }

  func date(_ value: UInt32) throws(InvoiceDecodingError) -> CalendarDate {
    guard let month = Self.month(value / 100), let date = CalendarDate(month: month, day: Int(value % 100)) else {
      throw invalid("\(value)", allowed: "a date as YYYYMMDD")
    }
    return date
  }

  private static func month(_ value: UInt32) -> Month? { Month(year: Int(value / 100), number: Int(value % 100)) }
}

extension String {
  var isBlank: Bool { allSatisfy(\.isWhitespace) }
}
