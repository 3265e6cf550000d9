/// A property wrapper whose field may be missing from a document. Synthesized coding allows that only for optionals.
public protocol OmissibleField: Codable {
  /// The type of the value in the document.
  associatedtype Coded: Codable

  /// Nil leaves the field out.
  var coded: Coded? { get }

  /// Takes a field that was read; nil if it was missing or null.
  init(coded: Coded?)
}

extension OmissibleField {
  /// Reads a value that may be null.
  public init(from decoder: any Decoder) throws { self.init(coded: try Coded?(from: decoder)) }
  /// Writes the value, or null.
  public func encode(to encoder: any Encoder) throws { try coded.encode(to: encoder) }
}

extension KeyedDecodingContainer {
  /// Reads a field that may be missing.
  public func decode<Field: OmissibleField>(_: Field.Type, forKey key: Key) throws -> Field {
    Field(coded: try decodeIfPresent(Field.Coded.self, forKey: key))
  }
}

extension KeyedEncodingContainer {
  /// Writes a field unless it is left out.
  public mutating func encode(_ field: some OmissibleField, forKey key: Key) throws {
    try encodeIfPresent(field.coded, forKey: key)
  }
}
