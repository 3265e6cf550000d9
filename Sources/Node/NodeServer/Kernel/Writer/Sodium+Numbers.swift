import NodeCrypto

extension Sodium {
  /// A number from the system's generator, for seeds and ids that others must not guess.
  static func randomNumber() -> UInt64 { randomBytes(count: 8).reduce(0) { $0 << 8 | UInt64($1) } }
}
