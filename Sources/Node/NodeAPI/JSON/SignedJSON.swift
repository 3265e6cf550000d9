/// A document whose signature covers the JSON of all its other fields.
package protocol SignedJSON: Encodable {
  var signature: String? { get set }
}

extension SignedJSON {
  /// What the issuer signs.
  package func signedBytes() throws -> [UInt8] {
    var unsigned = self
    unsigned.signature = nil
    return Array(try NodeJSON.encode(unsigned))
  }
}
