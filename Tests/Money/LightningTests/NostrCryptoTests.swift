import Foundation
import NodeCrypto
import Testing

@testable import WalletKeys

extension NostrKey {
  static func number(_ value: UInt8) throws -> NostrKey {
    try #require(NostrKey(secret: SecretBytes(copying: [UInt8](repeating: 0, count: 31) + [value])))
  }
}

@Suite("Nostr's signatures and ciphers")
struct NostrCryptoTests {
  private func bytes(_ base64: String) throws -> [UInt8] { Array(try #require(Data(base64Encoded: base64))) }

  @Test("signing gives the first test vector of BIP 340")
  func schnorr() throws {
    let key = try NostrKey.number(3)
    let digest = [UInt8](repeating: 0, count: 32)
    let signature = key.sign(digest: digest)
    #expect(key.publicKey.hex == "f9308a019258c31049344f85f89d5229b531c845836f99b08601f113bce036f9")
    #expect(
      Hex.encode(signature) == "e907831f80848d1069a5371b402410364bdf1c5f8307b0084c55f1ce2dca8215"
        + "25f66a4a85ea8b71e482a74f382d2ce5ebeee8fdb2172f477df4900d310536c0")
    #expect(NostrKey.isValid(signature, of: digest, by: key.publicKey))
    #expect(!NostrKey.isValid(signature, of: [1] + digest.dropFirst(), by: key.publicKey))
  }

  @Test("NIP-44 gives the test vector in its specification, and refuses any changed byte")
  func nip44() throws {
    let (first, second) = (try NostrKey.number(1), try NostrKey.number(2))
    let payload = try bytes(
      "AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABee0G5VSK0/9YypIObAtDKfYEAjD35uVkHyB0F4DwrcNaCXlCWZKaArsGrY6M9wnuTMxW"
        + "fp1RTN9Xga8no+kF5Vsb")
    let nonce = [UInt8](repeating: 0, count: 31) + [1]
    #expect(NIP44Cipher(first, second.publicKey)?.encrypt(Array("a".utf8), nonce: nonce) == payload)
    let receiver = try #require(NIP44Cipher(second, first.publicKey))
    #expect(receiver.decrypt(payload) == Array("a".utf8))
    for index in payload.indices {
      var changed = payload
      changed[index] ^= 1
      #expect(receiver.decrypt(changed) == nil)
      #expect(receiver.decrypt(Array(payload.prefix(index))) == nil)
    }
    let paddings = [1: 32, 32: 32, 33: 64, 65: 96, 200: 224, 320: 320, 400: 448, 515: 640, 900: 1024, 65_535: 65_536]
    for (count, padded) in paddings { #expect(NIP44Cipher.paddedByteCount(of: count) == padded) }
  }

  @Test("NIP-04, which has no test vectors, gives what rust-nostr 0.45 does")
  func nip04() throws {
    let (first, second) = (try NostrKey.number(1), try NostrKey.number(2))
    let cipher = try #require(NIP04Cipher(second, first.publicKey))
    let message = Array("sixteen bytes...".utf8)
    let (ciphertext, iv) = (
      try bytes("nWYmOkMIqrXgw8I1ZOSXXRvesf1lrv7k0tPJg6TPsLw="), try bytes("Bn8ZhyZvGEHvu+5c42MiXw==")
    )
    #expect(cipher.decrypt(ciphertext, iv: iv) == message)
    #expect(cipher.encrypt(message, iv: iv) == ciphertext)
    #expect(cipher.decrypt(Array(ciphertext.prefix(16)), iv: iv) == nil)
    #expect(cipher.decrypt(Array(ciphertext.dropLast()), iv: iv) == nil)
  }
}
