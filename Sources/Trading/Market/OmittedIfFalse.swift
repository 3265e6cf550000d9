/// A Boolean field that a document has only while it is true.
@propertyWrapper
public struct OmittedIfFalse: OmissibleField, Hashable, Sendable {
  /// False if the field is missing or null.
  public var wrappedValue: Bool

  public init(wrappedValue: Bool) { self.wrappedValue = wrappedValue }
  public init(coded: Bool?) { wrappedValue = coded ?? false }
  public var coded: Bool? { wrappedValue ? true : nil }
}
