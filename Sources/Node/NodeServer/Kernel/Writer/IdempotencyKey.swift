import NodeAPI
import NodeCrypto

/// The key under which a client makes a request, and what it asks for: hashes of both.
struct IdempotencyKey: Hashable, Sendable {
  /// Longest key in characters.
  static let maximumLength = 255

  /// The hash of the header's text.
  let digest: Digest
  /// The hash of the request that the key came with.
  let request: Digest

  /// The key of an order that the node places by itself.
  init(own digest: Digest) {
    self.digest = digest
    request = digest
  }

  /// - Throws: when the key is not 1 to ``maximumLength`` visible ASCII characters.
  init(_ text: String, request: some Encodable, token: String? = nil) throws(Problem) {
    let isVisible = text.utf8.allSatisfy { (0x21...0x7E).contains($0) }
    guard isVisible, (1...Self.maximumLength).contains(text.utf8.count) else {
      throw .badRequest(
        "Idempotency-Key has \(text.utf8.count) bytes\(isVisible ? "" : ", not all of them visible ASCII"); "
          + "allowed: 1 to \(Self.maximumLength) visible ASCII characters")
    }
    // Each API token has keys of its own.
    let text = token.map { "\($0) \(text)" } ?? text
    digest = Blake2b.hash(Array("p2pnode/order-key/v1\0".utf8) + Array(text.utf8))
    // Equal documents are equal bytes, whatever the layout of the client's JSON.
    guard let bytes = try? NodeJSON.encode(request) else { preconditionFailure("a request does not encode") }
    self.request = Blake2b.hash(Array("p2pnode/order-request/v1\0".utf8) + Array(bytes))
  }
}
