import EVM
import Records
import WalletKeys

extension Field {
  static func walletSignature(_ bytes: some Collection<UInt8>) throws(DocumentError) -> [UInt8] {
    guard bytes.count == WalletKey.signatureByteCount else {
      throw .field("signature", value: "\(bytes.count) bytes", allowed: "65 bytes")
    }
    return Array(bytes)
  }

  static func word(_ bytes: some Collection<UInt8>, _ name: String) throws(DocumentError) -> Word {
    guard let word = Word(bytes: bytes) else { throw .field(name, value: "\(bytes.count) bytes", allowed: "32 bytes") }
    return word
  }
}
