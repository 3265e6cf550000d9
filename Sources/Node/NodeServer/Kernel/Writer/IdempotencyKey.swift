import NodeAPI
import NodeCore
import NodeCrypto

/// The key under which a client places an order, and what it asks for: hashes of both.
struct IdempotencyKey: Hashable, Sendable {
  /// Longest key in characters.
  static let maximumLength = 255

  /// The hash of the header's text.
  let digest: Digest
  /// The hash of the request that the key came with.
  let request: Digest

  /// A new key for an order that the node places by itself.
  init() {
    digest = Blake2b.hash(Sodium.randomBytes(count: 32))
    request = digest
  }

  /// The key of the offer that puts the remaining hours of an ended lease back on sale.
  init(relisting trade: TradeID) {
    digest = Blake2b.hash(Array("p2pnode/relisting-key/v1\0".utf8) + trade.bytes)
    request = digest
  }

  /// The key of the next offer for a claim's hours.
  init(reselling listing: ResaleListing) {
    digest = Blake2b.hash(
      Array("p2pnode/reselling-key/v1\0".utf8) + listing.claim.bytes + listing.offers.flatMap(\.bytes))
    request = digest
  }

  /// The key of a suspended offer's next replacement.
  init(resuming offer: SuspendedOffer) {
    digest = Blake2b.hash(Array("p2pnode/resuming-key/v1\0\(offer.original.hex) \(offer.replacements.count)".utf8))
    request = digest
  }

  /// - Throws: when the key is not 1 to ``maximumLength`` visible ASCII characters.
  init(_ text: String, request: OrderRequest, token: String? = nil) throws(Problem) {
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
