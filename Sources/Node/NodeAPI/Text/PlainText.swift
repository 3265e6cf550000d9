/// Reads text as editors, spreadsheets and Windows save it: in UTF-8 with or without a byte-order mark, or in UTF-16,
/// which such a mark announces. The result is UTF-8 without the mark; line ends stay as they are.
///
/// The text may come in pieces. What is incomplete at the end of one waits for the next.
public struct PlainText: Sendable {
  private enum Encoding {
    case utf8
    case utf16(isBigEndian: Bool)
  }

  /// The marks, each with its encoding.
  private static let marks: [(bytes: [UInt8], encoding: Encoding)] = [
    ([0xEF, 0xBB, 0xBF], .utf8), ([0xFF, 0xFE], .utf16(isBigEndian: false)), ([0xFE, 0xFF], .utf16(isBigEndian: true)),
  ]

  /// Nil until the first bytes have shown it.
  private var encoding: Encoding?
  private var waiting: [UInt8] = []

  /// A reader at the beginning of a text.
  public init() {}

  /// The whole text in `bytes`.
  public static func utf8(_ bytes: [UInt8]) -> [UInt8] {
    guard marks.contains(where: { bytes.starts(with: $0.bytes) }) else { return bytes }
    var reader = PlainText()
    return reader.read(bytes, isLast: true)
  }

  /// The same as a string. What is not valid UTF-8 becomes U+FFFD.
  public static func string(_ bytes: [UInt8]) -> String { String(decoding: utf8(bytes), as: UTF8.self) }

  /// The UTF-8 of the next piece.
  ///
  /// - Parameter isLast: whether the text ends here.
  public mutating func read(_ bytes: some Sequence<UInt8>, isLast: Bool) -> [UInt8] {
    waiting += bytes
    if encoding == nil {
      let isUndecided = Self.marks.contains { waiting.count < $0.bytes.count && $0.bytes.starts(with: waiting) }
      guard isLast || !isUndecided else { return [] }
      let mark = Self.marks.first { waiting.starts(with: $0.bytes) }
      waiting.removeFirst(mark?.bytes.count ?? 0)
      encoding = mark?.encoding ?? .utf8
    }
    guard case .utf16(let isBigEndian)? = encoding else { return exchange(&waiting, with: []) }
    var units = stride(from: 0, to: waiting.count - 1, by: 2).map { index in
      UInt16(waiting[index + (isBigEndian ? 0 : 1)]) << 8 | UInt16(waiting[index + (isBigEndian ? 1 : 0)])
    }
    // The other half of a pair of surrogates is still to come.
    if !isLast, let last = units.last, UTF16.isLeadSurrogate(last) { units.removeLast() }
    waiting.removeFirst(2 * units.count)
    return Array(String(decoding: units, as: UTF16.self).utf8)
  }
}

extension PlainText {
  /// What editors put in the place of a hyphen: hyphens of other kinds, dashes and the minus sign.
  private static let dashes: Set<Unicode.Scalar> = [
    "\u{2010}", "\u{2011}", "\u{2012}", "\u{2013}", "\u{2014}", "\u{2212}",
  ]

  /// `text` with hyphens where an editor has put dashes: `h100–sxm–80g` means `h100-sxm-80g`. Only for text whose words
  /// have no dashes of their own.
  public static func withHyphens(_ text: String) -> String {
    guard text.unicodeScalars.contains(where: dashes.contains) else { return text }
    return String(String.UnicodeScalarView(text.unicodeScalars.map { dashes.contains($0) ? "-" : $0 }))
  }

  /// What tells the file in `bytes` from the same text in UTF-8 with plain line ends; nil when nothing does.
  public static func peculiarity(of bytes: [UInt8]) -> String? {
    if let mark = marks.first(where: { bytes.starts(with: $0.bytes) }) {
      return if case .utf8 = mark.encoding { "a byte-order mark" } else { "UTF-16 encoding" }
    }
    return bytes.contains(0x0D) ? "Windows line endings" : nil
  }
}
