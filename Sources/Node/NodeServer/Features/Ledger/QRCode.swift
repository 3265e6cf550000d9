import CQREncode

/// QR codes for links that a phone opens.
enum QRCode {
  /// The rows of a code without a margin, `1` for dark. The level of error correction is the one that EPC069-12 demands.
  static func rows(of text: String) -> [String]? {
    guard let code = QRcode_encodeString8bit(text, 0, QR_ECLEVEL_M) else { return nil }
    defer { QRcode_free(code) }
    let width = Int(code.pointee.width)
    let modules: [Character] = UnsafeBufferPointer(start: code.pointee.data, count: width * width).map {
      $0 & 1 == 1 ? "1" : "0"
    }
    return (0..<width).map { String(modules.dropFirst($0 * width).prefix(width)) }
  }
}
