import CSecp256k1

/// What all keys on the curve secp256k1 share.
enum Secp256k1 {
  /// The library only reads a context after it has been created, so all threads can share one.
  nonisolated(unsafe) static let context: OpaquePointer = node_secp256k1_context()
}
