import Market

/// Something that is to be forgotten at a moment, for a heap of such things.
struct Ending<Name: Comparable & Sendable>: Comparable, Sendable {
  let until: Timestamp
  let name: Name

  static func < (left: Self, right: Self) -> Bool {
    left.until == right.until ? left.name < right.name : left.until < right.until
  }
}
