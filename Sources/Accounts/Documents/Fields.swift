import Leases
import NodeCrypto

// Checks that several documents share.

/// Whether a text is one line of so many bytes. Names have letters of any script, but nothing invisible.
public func isLine(_ text: String, atMost bytes: Int) -> Bool {
  let hidden: [Unicode.GeneralCategory] = [.control, .format, .lineSeparator, .paragraphSeparator]
  return text.utf8.count <= bytes && !text.unicodeScalars.contains { hidden.contains($0.properties.generalCategory) }
}

func line(_ text: String, _ name: String, atMost bytes: Int) throws(DocumentError) -> String {
  guard isLine(text, atMost: bytes) else {
    throw .field(
      name, value: "a text of \(text.utf8.count) bytes",
      allowed: "one line of at most \(bytes) bytes, without control characters")
  }
  return text
}

func check(_ signature: Signature, of node: NodeID, over bytes: [UInt8], _ domain: SigningDomain, _ network: NetworkID)
  throws(DocumentError)
{
  guard let key = try? VerifyingKey(node), key.isValid(signature, over: bytes, domain: domain, network: network) else {
    throw .field("a signature of the \(domain)", value: "wrong", allowed: "one of \(node) on this network")
  }
}

extension Character {
  var isLetterOrDigit: Bool { isASCII && (isLetter || isNumber) }
}

extension Sequence {
  /// The sum of a figure. It stays within what every JSON reader takes exactly, whatever strangers have signed.
  public func sum(_ figure: (Element) -> Int64) -> Int64 {
    Int64(Swift.max(-(1 << 53), Swift.min(reduce(Int128(0)) { $0 + Int128(figure($1)) }, 1 << 53)))
  }
}
