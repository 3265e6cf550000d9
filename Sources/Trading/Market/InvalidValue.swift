/// A value that is not allowed, with what is.
public struct InvalidValue: Error, Equatable, CustomStringConvertible {
  /// The field, setting or option.
  public let name: String
  /// The value as it was given.
  public let value: String
  /// What is allowed, in words.
  public let allowed: String
  private var isQuoted: Bool = false

  /// A value that is shown as it is. The caller shortens a stranger's text.
  public init(_ name: String, value: String, allowed: String) {
    self.name = name
    self.value = value
    self.allowed = allowed
  }

  /// Text that a person has written. It is shown in quotes, and shortened if it is long.
  public init(_ name: String, _ text: some StringProtocol, allowed: String) {
    self.init(name, value: String(text), allowed: allowed)
    isQuoted = true
  }

  public var description: String { "\(name) is \(isQuoted ? "\"\(value.excerpt)\"" : value); allowed: \(allowed)" }
}

/// An error that has a case for an ``InvalidValue``.
public protocol FieldError: Error {
  /// That case.
  static func invalidValue(_ value: InvalidValue) -> Self
}

extension FieldError {
  /// A field of a document is not allowed.
  public static func field(_ name: String, value: String, allowed: String) -> Self {
    .invalidValue(InvalidValue(name, value: value, allowed: allowed))
  }
}
