/// Names a connection within one process. Ids are given in the order of admission and never again.
@frozen
public struct ConnectionID: Hashable, Comparable, Sendable, CustomStringConvertible, ExpressibleByIntegerLiteral {
  /// The id's number, counted from 1.
  public let rawValue: UInt64

  @_transparent public init(rawValue: UInt64) { self.rawValue = rawValue }
  @_transparent public init(integerLiteral rawValue: UInt64) { self.rawValue = rawValue }

  /// The decimal number.
  public var description: String { "\(rawValue)" }

  @_transparent public static func == (left: Self, right: Self) -> Bool { left.rawValue == right.rawValue }
  /// The order of admission.
  @_transparent public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}
