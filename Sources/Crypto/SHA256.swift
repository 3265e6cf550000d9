import CSodium

/// SHA-256 (FIPS 180-4), for formats that others have defined, such as the checksum of a bitcoin address.
public enum SHA256 {
  /// The 32 bytes of the digest of `bytes`.
  public static func hash(_ bytes: some ByteSource) -> [UInt8] {
    Sodium.initialize()
    var digest = [UInt8](repeating: 0, count: 32)
    let status = bytes.withBytes { crypto_hash_sha256(&digest, $0.octets, UInt64($0.count)) }
    precondition(status == 0, "SHA-256 accepts any input")
    return digest
  }
}
