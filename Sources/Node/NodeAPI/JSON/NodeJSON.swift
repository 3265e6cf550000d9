import Foundation
import Market

/// The JSON of the node's API: names in snake case, keys sorted and slashes not escaped, so that equal documents are
/// equal bytes. A terminal can show it: what others wrote contains no character that does anything there.
public enum NodeJSON {
  /// How a document is laid out.
  public enum Layout: Sendable {
    /// Without line breaks: one document is one line.
    case singleLine
    /// Indented, for reading.
    case pretty
  }

  /// The UTF-8 bytes of `value`.
  ///
  /// - Throws: what the value's own encoding throws; the documents of this module never throw.
  public static func encode(_ value: some Encodable, layout: Layout = .singleLine) throws -> Data {
    let encoder = JSONEncoder()
    encoder.keyEncodingStrategy = .custom { JSONKey(snakeCase($0.last?.stringValue ?? "")) }
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    if layout == .pretty { encoder.outputFormatting.insert(.prettyPrinted) }
    return escaped(try encoder.encode(value))
  }

  /// A property's name as its field: `gpuClasses` is `gpu_classes`. `convertToSnakeCase` does the same, but takes longer
  /// than the rest of encoding.
  static func snakeCase(_ label: String) -> String {
    guard label.utf8.contains(where: isCapital) else { return label }
    return String(unsafeUninitializedCapacity: 2 * label.utf8.count) { field in
      var (count, isAfterCapital) = (0, false)
      for index in label.utf8.indices {
        let byte = label.utf8[index]
        let endsAcronym = isAfterCapital && label.utf8[index...].dropFirst().first.map(isLowercase) == true
        if isCapital(byte), count > 0, !isAfterCapital || endsAcronym {
          field[count] = UInt8(ascii: "_")
          count += 1
        }
        isAfterCapital = isCapital(byte)
        field[count] = isAfterCapital ? byte | caseBit : byte
        count += 1
      }
      return count
    }
  }

  private static let caseBit: UInt8 = 0x20
  private static func isCapital(_ byte: UInt8) -> Bool { byte >= UInt8(ascii: "A") && byte <= UInt8(ascii: "Z") }
  private static func isLowercase(_ byte: UInt8) -> Bool { isCapital(byte ^ caseBit) }

  /// A key that a strategy has converted.
  struct JSONKey: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }

    init(_ name: String) { stringValue = name }
    init(stringValue: String) { self.init(stringValue) }
    init?(intValue: Int) { nil }
  }

  /// `json` with escapes for the characters that ``TerminalText`` replaces. The encoder leaves DEL and everything beyond
  /// ASCII as it is, and outside of texts JSON has neither.
  private static func escaped(_ json: Data) -> Data {
    guard json.withUnsafeBytes({ $0.contains { $0 >= 0x7F } }) else { return json }
    var text = String.UnicodeScalarView()
    for scalar in String(decoding: json, as: UTF8.self).unicodeScalars {
      guard scalar.value >= 0x7F, scalar.isUnprintable else {
        text.append(scalar)
        continue
      }
      for unit in String(scalar).utf16 {
        let digits = String(unit, radix: 16)
        text.append(contentsOf: "\\u\(String(repeating: "0", count: 4 - digits.count))\(digits)".unicodeScalars)
      }
    }
    return Data(String(text).utf8)
  }

  /// The text of `value`, without a line break at its end.
  ///
  /// - Throws: as ``encode(_:layout:)``.
  public static func text(_ value: some Encodable, layout: Layout = .singleLine) throws -> String {
    String(decoding: try encode(value, layout: layout), as: UTF8.self)
  }

  /// The document in `bytes`.
  ///
  /// - Throws: ``NodeJSONError`` naming the field that is missing or of the wrong type.
  public static func decode<Value: Decodable>(
    _ type: Value.Type = Value.self, from bytes: some Sequence<UInt8>
  ) throws(NodeJSONError) -> Value {
    let decoder = JSONDecoder()
    decoder.keyDecodingStrategy = .convertFromSnakeCase
    do {
      return try decoder.decode(type, from: Data(bytes))
    } catch {
      throw NodeJSONError(error)
    }
  }
}

/// Why bytes are not the JSON document that was expected.
public enum NodeJSONError: Error, Equatable, Sendable, CustomStringConvertible {
  /// They are not JSON, or are cut short.
  case notJSON
  /// The object at `path` lacks the field.
  case missing(field: String, path: String)
  /// The value at `path` is not of the expected type.
  case wrongType(path: String, expected: String)
  /// The object at `path` has an unknown field.
  case unknown(field: String, path: String, known: [String])
  /// The value at `path` is not allowed.
  case notAllowed(path: String, reason: String)
  /// A list has more elements than are allowed.
  case tooMany(limit: Int)

  /// The error for what a `JSONDecoder` threw.
  public init(_ error: any Error) {
    switch error as? DecodingError {
    case .keyNotFound(let key, let context)?:
      self = .missing(field: NodeJSON.snakeCase(key.stringValue), path: Self.path(context))
    case .typeMismatch(let type, let context)?, .valueNotFound(let type, let context)?:
      self = .wrongType(path: Self.path(context), expected: DecodingError.words(for: type))
    case .dataCorrupted(let context)? where !context.codingPath.isEmpty:
      self = .notAllowed(path: Self.path(context), reason: context.debugDescription.excerpt)
    default:
      self = .notJSON
    }
  }

  /// What was wrong, and where.
  public var description: String {
    switch self {
    case .notJSON: "this is not a complete JSON document"
    case .missing(let field, let path): "\(path) is missing the field \"\(field)\""
    case .wrongType(let path, let expected): "\(path) has the wrong type; expected \(expected)"
    case .unknown(let field, let path, let known):
      "\(path) has an unknown field \"\(field.excerpt)\""
        + (NearestWord.question(for: field, among: known).map { " (\($0))" } ?? "")
        + "; allowed: " + known.joined(separator: ", ")
    case .notAllowed(let path, let reason): "\(path): \(reason)"
    case .tooMany(let limit): "the list is too long: the limit is \(limit) elements"
    }
  }

  private static func path(_ context: DecodingError.Context) -> String {
    let names = context.codingPath.map { $0.intValue.map { "[\($0)]" } ?? NodeJSON.snakeCase($0.stringValue) }
    return names.isEmpty ? "the document" : names.joined(separator: ".")
  }
}
