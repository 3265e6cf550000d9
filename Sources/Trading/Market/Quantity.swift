/// A whole number of some unit. Quantities of different units cannot be added or compared.
///
/// It is written, printed and coded as that number. The operators are transparent, so that they cost nothing in a debug
/// build either.
@frozen
public struct Quantity<Unit>: Hashable, Sendable {
  @usableFromInline let count: Int64

  /// So many units.
  @_transparent public init(_ count: Int64) { self.count = count }
  /// The same from another kind of integer. Traps if it does not fit.
  @inlinable public init(_ count: some BinaryInteger) { self.init(Int64(count)) }
  /// The nearest quantity.
  @inlinable public init(clamping count: some BinaryInteger) { self.init(Int64(clamping: count)) }

  /// The greatest quantity, which also stands for "no limit".
  @_transparent public static var max: Self { Self(Int64.max) }

  /// Whether `step` fits into it without a remainder.
  @inlinable public func isMultiple(of step: Self) -> Bool { count.isMultiple(of: step.count) }

  /// A quantity that is drawn evenly from a range.
  @inlinable public static func random(in range: ClosedRange<Self>, using generator: inout some RandomNumberGenerator)
    -> Self
  {
    Self(Int64.random(in: range.lowerBound.count...range.upperBound.count, using: &generator))
  }

  /// The next multiple of `step`.
  @inlinable public func roundedUp(to step: Self) -> Self { (self + step - 1) / step * step }
}

extension Quantity: ExpressibleByIntegerLiteral, AdditiveArithmetic, Comparable {
  @_transparent public init(integerLiteral count: Int64) { self.count = count }
  @_transparent public static var zero: Self { Self(integerLiteral: 0) }

  @_transparent public static func == (left: Self, right: Self) -> Bool { left.count == right.count }
  @_transparent public static func < (left: Self, right: Self) -> Bool { left.count < right.count }
  @_transparent public static func + (left: Self, right: Self) -> Self { Self(left.count + right.count) }
  @_transparent public static func - (left: Self, right: Self) -> Self { Self(left.count - right.count) }
  @_transparent public static prefix func - (value: Self) -> Self { Self(-value.count) }
  @_transparent public static func * (left: Self, factor: Int64) -> Self { Self(left.count * factor) }
  @_transparent public static func *= (left: inout Self, factor: Int64) { left = left * factor }
  @_transparent public static func / (left: Self, divisor: Int64) -> Self { Self(left.count / divisor) }
  @_transparent public static func % (left: Self, right: Self) -> Self { Self(left.count % right.count) }

  // A literal fits both sides of these. Beside a quantity it means a plain number.
  @_transparent @_disfavoredOverload public static func * (factor: Int64, right: Self) -> Self { right * factor }
  /// How often one quantity fits into another.
  @_transparent @_disfavoredOverload public static func / (left: Self, right: Self) -> Int64 {
    left.count / right.count
  }
}

extension Quantity: Codable, LosslessStringConvertible {
  public init(from decoder: any Decoder) throws { self.init(try decoder.singleValueContainer().decode(Int64.self)) }
  public func encode(to encoder: any Encoder) throws { try count.encode(to: encoder) }

  public init?(_ text: String) {
    guard let count = Int64(text) else { return nil }
    self.init(count)
  }

  public var description: String { count.description }
}

/// The size of a quantity, without its sign.
@inlinable public func abs<Unit>(_ value: Quantity<Unit>) -> Quantity<Unit> { Quantity(Swift.abs(value.count)) }

extension BinaryInteger {
  /// The number of a quantity's units. Traps if it does not fit.
  @inlinable public init<Unit>(_ quantity: Quantity<Unit>) { self.init(quantity.count) }
  /// The nearest value to it.
  @inlinable public init<Unit>(clamping quantity: Quantity<Unit>) { self.init(clamping: quantity.count) }
}

extension Double {
  /// The number of a quantity's units.
  @inlinable public init<Unit>(_ quantity: Quantity<Unit>) { self.init(quantity.count) }
}
