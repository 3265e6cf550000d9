/// How a made-up later version writes and reads operations. The simulator runs such versions on the real core.
package protocol Dialect: Sendable {
  /// An encoded operation of this version, as the later one writes it.
  func writing(_ operation: [UInt8]) -> [UInt8]
  /// An encoded operation of either version, in the terms of this one.
  func reading(_ operation: [UInt8]) -> [UInt8]
  /// Whether this version cannot follow the author's orders after an entry with this payload.
  func needsCheckpoint(after payload: [UInt8]) -> Bool
}
