import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("Wrapping text for a terminal")
struct TextWrapTests {
  @Test(
    "lines break between words, and never inside a command",
    arguments: [
      ("one two three four five six", "one two three four\nfive six"),
      ("  one two three four five", "  one two three four\n  five"),
      ("Use it: p2pnode ssh --data /a/long/path 52c1", "Use it:\np2pnode ssh --data /a/long/path 52c1"),
      ("Run this now: sudo reboot. Then wait.", "Run this now:\nsudo reboot. Then\nwait."),
      ("You can type `end 52c1 now` too", "You can type\n`end 52c1 now` too"),
      ("see http://localhost:8888/lab?token=0123 now", "see\nhttp://localhost:8888/lab?token=0123\nnow"),
      ("\u{1B}[33mone two three\u{1B}[0m four 56", "\u{1B}[33mone two three\u{1B}[0m four\n56"),
      ("short\n\nlines", "short\n\nlines"),
    ])
  func wrapping(text: String, expected: String) {
    #expect(TextWrap.wrapped(text, to: 20) == expected)
    #expect(TextWrap.wrapped(text, to: nil) == text)
  }

  @Test("a command or an id that is too wide for its cell moves below it in one piece")
  func table() {
    var table = TextTable([.init(""), .init("")])
    table.append(["a long label", "p2pnode ssh --data /a/very/long/path 52c1"])
    table.append(["id", "is 0123456789abcdef0123456789"])
    #expect(
      table.render(colours: false, width: 32) == """
        a long label
          p2pnode ssh --data /a/very/long/path 52c1
        id            is
          0123456789abcdef0123456789
        """)
  }
}
