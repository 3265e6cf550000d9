import CSodium

/// Encrypts any amount of data, chunk by chunk, so that only one identity can read it. Sealing needs only the node's id.
///
/// The header is a random key in a ``SealedBox``, and the header of libsodium's secretstream (XChaCha20-Poly1305).
public final class SealedStream {
  /// How many bytes a sealed chunk is longer than its content.
  public static let overhead: Int = crypto_secretstream_xchacha20poly1305_abytes()
  /// The length of ``header``.
  public static let headerByteCount: Int = boxByteCount + crypto_secretstream_xchacha20poly1305_headerbytes()
  private static let keyByteCount: Int = crypto_secretstream_xchacha20poly1305_keybytes()
  private static let boxByteCount: Int = keyByteCount + SealedBox.overhead

  /// What the reader needs before the first chunk.
  public let header: [UInt8]
  private var state: crypto_secretstream_xchacha20poly1305_state

  /// A stream to seal; nil if `node` is not a public key.
  public init?(for node: NodeID) {
    let key = SecretBytes(byteCount: Self.keyByteCount) { randombytes_buf($0.octets, $0.count) }
    guard let box = SealedBox.seal(key, for: node) else { return nil }
    var start = [UInt8](repeating: 0, count: Self.headerByteCount - box.count)
    var initial = crypto_secretstream_xchacha20poly1305_state()
    key.withBytes { _ = crypto_secretstream_xchacha20poly1305_init_push(&initial, &start, $0.octets) }
    header = box + start
    state = initial
  }

  /// A stream to open; nil if the header is damaged or was sealed for another identity.
  public init?(header: [UInt8], openedBy identity: Identity) {
    guard header.count == Self.headerByteCount,
      let key = SealedBox.open(Array(header.prefix(Self.boxByteCount)), with: identity)
    else { return nil }
    let start = Array(header.dropFirst(Self.boxByteCount))
    var initial = crypto_secretstream_xchacha20poly1305_state()
    key.withBytes { _ = crypto_secretstream_xchacha20poly1305_init_pull(&initial, start, $0.octets) }
    self.header = header
    state = initial
  }

  deinit { withUnsafeMutableBytes(of: &state) { sodium_memzero($0.octets, $0.count) } }

  /// The next chunk. The last one is marked, so that a stream that was cut short does not pass for whole.
  public func seal(_ content: [UInt8], isLast: Bool) -> [UInt8] {
    var chunk = [UInt8](repeating: 0, count: content.count + Self.overhead)
    let tag =
      isLast ? crypto_secretstream_xchacha20poly1305_tag_final() : crypto_secretstream_xchacha20poly1305_tag_message()
    crypto_secretstream_xchacha20poly1305_push(&state, &chunk, nil, content, UInt64(content.count), nil, 0, tag)
    return chunk
  }

  /// The content of the next chunk; nil if that is damaged or out of order.
  public func open(_ chunk: [UInt8]) -> (content: [UInt8], isLast: Bool)? {
    guard chunk.count >= Self.overhead else { return nil }
    var content = [UInt8](repeating: 0, count: chunk.count - Self.overhead)
    var tag: UInt8 = 0
    let status = crypto_secretstream_xchacha20poly1305_pull(
      &state, &content, nil, &tag, chunk, UInt64(chunk.count), nil, 0)
    return status == 0 ? (content, tag == crypto_secretstream_xchacha20poly1305_tag_final()) : nil
  }
}
