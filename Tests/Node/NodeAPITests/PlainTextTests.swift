import NodeAPI
import Testing

@testable import APIFixtures

@Suite("text as editors save it")
struct PlainTextTests {
  private static let text = "bid 4 \u{1F4BB}\r\nnöte\n"

  private static func utf16(_ text: String, isBigEndian: Bool) -> [UInt8] {
    ("\u{FEFF}" + text).utf16.flatMap { unit in
      let bytes = [UInt8(unit >> 8), UInt8(unit & 0xFF)]
      return isBigEndian ? bytes : bytes.reversed()
    }
  }

  private static let forms: [[UInt8]] = [
    Array(text.utf8), Array("\u{FEFF}\(text)".utf8), utf16(text, isBigEndian: false), utf16(text, isBigEndian: true),
  ]

  @Test("each form of a file gives the same text", arguments: forms)
  func wholeFile(form: [UInt8]) {
    #expect(PlainText.utf8(form) == Array(Self.text.utf8))
  }

  @Test("so does a text that comes in pieces, wherever they end", arguments: forms)
  func pieces(form: [UInt8]) {
    for cut in 0...form.count {
      var reader = PlainText()
      let beginning = reader.read(form[..<cut], isLast: false)
      #expect(beginning + reader.read(form[cut...], isLast: true) == Array(Self.text.utf8))
    }
  }

  @Test("a complete line without a mark is not held back")
  func lines() {
    var reader = PlainText()
    #expect(reader.read("a\n".utf8, isLast: false) == Array("a\n".utf8))
  }

  @Test("bytes that only begin like a mark stay as they are")
  func halfMark() {
    for bytes: [UInt8] in [[], [0xEF], [0xEF, 0xBB], [0xFF], [0xEF, 0x41, 0x42]] {
      #expect(PlainText.utf8(bytes) == bytes)
      var reader = PlainText()
      #expect(reader.read(bytes, isLast: true) == bytes)
    }
  }

  @Test("dashes become the hyphens that they stand for")
  func hyphens() {
    #expect(PlainText.withHyphens("h100–sxm—80g −1 ‐‑‒") == "h100-sxm-80g -1 ---")
    #expect(PlainText.withHyphens("plain ö") == "plain ö")
  }

  @Test("what makes a file another one than it looks is named")
  func peculiarities() {
    #expect(
      Self.forms.map(PlainText.peculiarity) == [
        "Windows line endings", "a byte-order mark", "UTF-16 encoding", "UTF-16 encoding",
      ])
    #expect(PlainText.peculiarity(of: Array("{}\n".utf8)) == nil)
  }
}
