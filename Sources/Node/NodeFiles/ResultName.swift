import Foundation

/// The path of an output within its job's results. Linux allows any bytes in it.
package struct ResultName: Hashable, Sendable {
  let bytes: [UInt8]

  package init(_ text: String) { bytes = Array(text.utf8) }

  init(bytes: [UInt8]) { self.bytes = bytes }

  package init?(id: String) {
    let standard = id.replacing("-", with: "+").replacing("_", with: "/")
    guard let data = Data(base64Encoded: standard + String(repeating: "=", count: (4 - standard.count % 4) % 4)) else {
      return nil
    }
    bytes = Array(data)
  }

  /// The names that a text can stand for: itself, or else one that is not UTF-8.
  package static func candidates(for text: String) -> [ResultName] {
    var decoded: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      let escaped = byte == UInt8(ascii: "%") ? UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) : nil
      if let escaped, escaped >= 0x80 {
        decoded.append(escaped)
        rest = rest.dropFirst(2)
      } else {
        decoded.append(byte)
      }
    }
    return [ResultName(text), ResultName(bytes: decoded)].filter { $0.text.utf8.elementsEqual(text.utf8) }
  }

  var id: String {
    Data(bytes).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
  }

  var text: String {
    String(validating: bytes, as: UTF8.self)
      ?? bytes.map { $0 < 0x80 ? String(Unicode.Scalar($0)) : String(format: "%%%02X", $0) }.joined()
  }
}
