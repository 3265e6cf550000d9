import NodeCrypto

/// Lets a test name an id: by its first digits, which zeros follow, or by a word, whose letters become its first bytes.
extension Identifier: ExpressibleByStringInterpolation {
  public init(stringLiteral name: String) { self.init(name) }

  public init(_ name: String) {
    let digits = name.allSatisfy(\.isHexDigit) ? name : Hex.encode(Array(name.utf8))
    self = Self.range(beginningWith: digits)!.lowerBound
  }
}
