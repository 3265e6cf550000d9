import ArgumentParser

extension ClosedRange where Bound: BinaryInteger {
  /// Throws if an option is given and lies outside the range.
  func validate(_ value: Bound?, of option: String) throws {
    guard let value, !contains(value) else { return }
    throw ValidationError("\(option) is \(value); allowed: \(lowerBound) to \(upperBound)")
  }
}

/// The value with at most two decimals.
func twoDecimals(_ value: Double) -> String { "\((value * 100).rounded() / 100)" }
