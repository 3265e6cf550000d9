import NodeCrypto
import Testing

@Suite("The hashes behind address checksums")
struct AddressHashTests {
  /// The digests are from PyCryptodome. The lengths surround the end of a block, where the padding changes.
  @Test(
    "Keccak-256 agrees with an independent implementation",
    arguments: [
      (0, "c5d2460186f7233c927e7db2dcc703c0e500b653ca82273b7bfad8045d85a470"),
      (3, "b9a5dc0048db9a7d13548781df3cd4b2334606391f75f40c14225a92f4cb3537"),
      (135, "34367dc248bbd832f4e3e69dfaac2f92638bd0bbd18f2912ba4ef454919cf446"),
      (136, "a6c4d403279fe3e0af03729caada8374b5ca54d8065329a3ebcaeb4b60aa386e"),
      (137, "d869f639c7046b4929fc92a4d988a8b22c55fbadb802c0c66ebcd484f1915f39"),
      (300, "5b7e0e47a96f32a88b4f14ca177982790807c40e1a105742ba0fc1babe1ef826"),
    ])
  func keccak(length: Int, digest: String) {
    #expect(Hex.encode(Keccak256.hash(String(repeating: "a", count: length).utf8)) == digest)
  }

  @Test(
    "SHA-256 gives the known digests",
    arguments: [
      ("", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
      ("abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
    ])
  func sha256(text: String, digest: String) {
    #expect(Hex.encode(SHA256.hash(Array(text.utf8))) == digest)
  }
}
