import Market

/// A moment as the wallet's file has it: an object with the field `milliseconds`.
@propertyWrapper
public struct StoredTime: Hashable, Codable, Sendable {
  private let milliseconds: Timestamp

  /// The moment.
  public var wrappedValue: Timestamp {
    get { milliseconds }
    set { self = StoredTime(wrappedValue: newValue) }
  }

  /// Wraps a moment.
  public init(wrappedValue: Timestamp) { milliseconds = wrappedValue }
}

/// The same for a field that is left out while it is nil.
@propertyWrapper
struct OptionalStoredTime: Hashable, Sendable, OmissibleField {
  var coded: StoredTime?

  var wrappedValue: Timestamp? {
    get { coded?.wrappedValue }
    set { coded = newValue.map(StoredTime.init(wrappedValue:)) }
  }
}

extension OptionalStoredTime {
  init(wrappedValue: Timestamp?) { coded = wrappedValue.map(StoredTime.init(wrappedValue:)) }
}
