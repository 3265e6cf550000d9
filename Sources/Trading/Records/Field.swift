import Market
import NodeCrypto

/// Checks for the fields of documents. Each error names the field, its value and what is allowed.
public enum Field {
  /// Reads a duration in milliseconds, which has to be in a range.
  public static func span(_ milliseconds: UInt64, _ name: String, _ allowed: ClosedRange<TimeSpan>)
    throws(DocumentError) -> TimeSpan
  {
    TimeSpan(try number(milliseconds, name, allowed.lowerBound.milliseconds...allowed.upperBound.milliseconds))
  }

  /// An id of 32 bytes.
  public static func identifier<Tag>(_ bytes: some Collection<UInt8>, _ name: String) throws(DocumentError)
    -> Identifier<Tag>
  {
    guard let value = Identifier<Tag>(bytes: bytes) else {
      throw .field(name, value: "\(bytes.count) bytes", allowed: "32 bytes")
    }
    return value
  }

  /// A signature of 64 bytes.
  public static func signature(_ bytes: some Collection<UInt8>, _ name: String) throws(DocumentError) -> Signature {
    guard let value = Signature(bytes: bytes) else {
      throw .field(name, value: "\(bytes.count) bytes", allowed: "64 bytes")
    }
    return value
  }

  /// A moment in milliseconds since 1970.
  public static func time(_ value: UInt64, _ name: String = "time_ms") throws(DocumentError) -> Timestamp {
    guard let time = Timestamp(wire: value) else {
      throw .field(name, value: "\(value)", allowed: "at most \(Timestamp.maximum)")
    }
    return time
  }

  /// A moment, or nil for 0.
  public static func optionalTime(_ value: UInt64, _ name: String) throws(DocumentError) -> Timestamp? {
    value == 0 ? nil : try time(value, name)
  }

  /// A number within bounds.
  public static func number(_ value: some BinaryInteger, _ name: String, _ allowed: ClosedRange<Int64>)
    throws(DocumentError) -> Int64
  {
    guard let number = Int64(exactly: value), allowed.contains(number) else {
      throw .field(name, value: "\(value)", allowed: "\(allowed.lowerBound) to \(allowed.upperBound)")
    }
    return number
  }

  /// The case of an enumeration whose cases count from 1.
  public static func choice<Choice: RawRepresentable<UInt8> & CaseIterable>(_ value: some BinaryInteger, _ name: String)
    throws(DocumentError) -> Choice
  {
    guard let known = UInt8(exactly: value).flatMap(Choice.init) else {
      throw .field(name, value: "\(value)", allowed: "1 to \(Choice.allCases.count)")
    }
    return known
  }

  /// Checks that a text is printable ASCII, so that equal texts are equal bytes and none can take over a terminal.
  public static func checkASCII(_ text: String, _ name: String, _ bytes: ClosedRange<Int>) throws(DocumentError) {
    guard bytes.contains(text.utf8.count) else {
      throw .field(name, value: "\(text.utf8.count) bytes", allowed: "\(bytes.lowerBound) to \(bytes.upperBound) bytes")
    }
    guard let other = text.utf8.first(where: { !isPrintable($0) }) else { return }
    throw .field(name, value: "text with the byte \(other)", allowed: "the bytes 32 to 126")
  }

  /// The beginning of a local text, changed so that it passes ``checkASCII(_:_:_:)``.
  public static func ascii(_ text: String, maximumBytes: Int) -> String {
    let bytes = text.utf8.prefix(maximumBytes).map { isPrintable($0) ? $0 : UInt8(ascii: "?") }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Whether a text is one line of at most so many bytes. It may use any script, but no invisible characters.
  public static func isLine(_ text: String, atMost bytes: Int) -> Bool {
    let invisible: [Unicode.GeneralCategory] = [.control, .format, .lineSeparator, .paragraphSeparator]
    let hasInvisible = text.unicodeScalars.contains { invisible.contains($0.properties.generalCategory) }
    return text.utf8.count <= bytes && !hasInvisible
  }

  /// A text that passes ``isLine(_:atMost:)``.
  @discardableResult
  public static func line(_ text: String, _ name: String, atMost bytes: Int) throws(DocumentError) -> String {
    guard isLine(text, atMost: bytes) else {
      throw .field(
        name, value: "a text of \(text.utf8.count) bytes",
        allowed: "one line of at most \(bytes) bytes, without control characters")
    }
    return text
  }

  private static func isPrintable(_ byte: UInt8) -> Bool { (0x20...0x7E).contains(byte) }
}
