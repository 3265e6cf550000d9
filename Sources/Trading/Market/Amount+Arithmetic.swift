extension Int64 {
  /// The nearest value that every JSON reader takes exactly.
  package init(jsonClamping value: Int128) { self = Int64(Swift.max(-(1 << 53), Swift.min(value, 1 << 53))) }
}

extension Sequence {
  /// The sum of a figure. It stays within what every JSON reader takes exactly, whatever strangers have signed.
  public func sum(_ figure: (Element) -> Int64) -> Int64 {
    Int64(jsonClamping: reduce(Int128(0)) { $0 + Int128(figure($1)) })
  }
}

extension Int64 {
  /// This amount times a fraction, rounded down.
  public func scaled(by numerator: Int64, over denominator: Int64) -> Int64 {
    Int64(clamping: Int128(self) * Int128(numerator) / Int128(Swift.max(1, denominator)))
  }
}

extension Price {
  /// What withheld hours cost, in micro-units. Readings round up, so this rounds down, and the two never exceed a
  /// lease's total.
  public func cost(gpuSeconds: Int64) -> Int64 { micros.scaled(by: gpuSeconds, over: 3600) }
}

extension Int64 {
  /// Removes as much of an amount as there is, and returns that.
  package mutating func take(atMost wanted: Int64) -> Int64 {
    let taken = Swift.min(self, wanted)
    self -= taken
    return taken
  }
}
