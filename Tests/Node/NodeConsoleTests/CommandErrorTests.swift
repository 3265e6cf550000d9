import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("Errors of the grammar")
struct CommandErrorTests {
  static let durations = "allowed: a duration such as 90s, 30m, 3h, 2d or 1h30m"
  static let times = "allowed: now, +2h, 14:00, tue 9am, 12 Jan or 2026-11-24T14:00Z"
  static let price = "allowed: a number per GPU-hour with at most 6 decimals, such as 2.10"
  static let offerUsage =
    "usage: offer GPUS CLASS | from-hardware [GPUS] [CLASS] at PRICE for DURATION | until TIME [from TIME] […]"
  static let bidUsage =
    "usage: bid GPUS CLASS[,CLASS] at PRICE for DURATION | until TIME [from TIME] […]"

  static let cases: [(String, String)] = [
    ("ofer 8", "\"ofer\" is not a command; did you mean offer? Run `help` to list the commands."),
    ("xyzzy", "\"xyzzy\" is not a command. Run `help` to list the commands."),
    ("offer", "expected the number of GPUs after \"offer\""),
    ("offer 0 h100-sxm-80g", "the number of GPUs is \"0\"; allowed: a whole number from 1"),
    ("offer 8.5 h100-sxm-80g", "the number of GPUs is \"8.5\"; allowed: a whole number from 1"),
    (
      "offer 9223372036854775808 h100-sxm-80g",
      "the number of GPUs is \"9223372036854775808\"; allowed: a whole number from 1"
    ),
    ("offer 8", "expected a GPU class after \"8\""),
    (
      "offer 8 h100 at 2.10 for 12h",
      "unknown GPU class \"h100\"; did you mean h100-sxm-80g or h100-nvl-94g? Run `classes` to list them."
    ),
    (
      "offer 8 h100-smx-80g at 2.10 for 12h",
      "unknown GPU class \"h100-smx-80g\"; did you mean h100-sxm-80g? Run `classes` to list them."
    ),
    ("offer 8 gtx970 at 2.10 for 12h", "unknown GPU class \"gtx970\". Run `classes` to list them."),
    (
      "offer 8 h100-sxm-80g,h200-sxm-141g at 2.10 for 12h",
      "an offer can have only one GPU class"
    ),
    ("bid 8 h100-sxm-80g,h100-sxm-80g at 2.10 for 1h", "\"h100-sxm-80g\" is given twice"),
    ("bid 8 h100-sxm-80g, at 2.10 for 1h", "unknown GPU class \"at\". Run `classes` to list them."),
    ("offer 8 h100-sxm-80g", "expected \"at\" after \"h100-sxm-80g\""),
    ("offer 8 h100-sxm-80g 2.10", "\"2.10\" is not understood; allowed here: at"),
    ("offer 8 h100-sxm-80g at", "expected a price after \"at\""),
    ("offer 8 h100-sxm-80g at -1 for 12h", "the price is \"-1\"; \(price)"),
    ("offer 8 h100-sxm-80g at 2,100 for 12h", "the price is \"2,100\"; \(price)"),
    ("offer 8 h100-sxm-80g at 2.1000001 for 12h", "the price is \"2.1000001\"; \(price)"),
    ("offer 8 h100-sxm-80g at 1e3 for 12h", "the price is \"1e3\"; \(price)"),
    ("offer 8 h100-sxm-80g at 99999999999999 for 12h", "the price is \"99999999999999\"; \(price)"),
    (
      "offer 8 h100-sxm-80g at 2.10 fro 12h",
      "\"fro\" is not understood; did you mean from? `help offer` lists what is allowed"
    ),
    (
      "offer 8 h100-sxm-80g at 2.10 for 12h within 2d",
      "\"within\" is not understood; `help offer` lists what is allowed"
    ),
    (
      "bid 8 h100-sxm-80g at 2.10 for 12h lease at least 1h",
      "\"lease\" is not understood; `help bid` lists what is allowed"
    ),
    ("offer 8 h100-sxm-80g at 2.10 for", "expected a duration such as 90s, 30m, 3h, 2d or 1h30m after \"for\""),
    ("offer 8 h100-sxm-80g at 2.10 for 12", "the duration is \"12\"; \(durations)"),
    ("offer 8 h100-sxm-80g at 2.10 for 0h", "the duration is \"0h\"; \(durations)"),
    ("offer 8 h100-sxm-80g at 2.10 from later for 1h", "the time is \"later\"; \(times)"),
    ("offer 8 h100-sxm-80g at 2.10 for 1h for 2h", "\"for\" is given twice"),
    ("offer 8 h100-sxm-80g at 2.10 for 1h pieces of 2 in pieces of 3", "\"in\" is given twice"),
    (
      "offer 8 h100-sxm-80g at 2.10 for 1h until 18:00",
      "\"for\" and \"until\" both set when the window ends; use only one of them"
    ),
    (
      "bid 8 h100-sxm-80g at 2.10 for 1h within 2h by 18:00",
      "\"within\" and \"by\" both set when the window ends; use only one of them"
    ),
    ("offer 8 h100-sxm-80g at 2.10", "offer needs \"for DURATION\" or \"until TIME\"; \(offerUsage)"),
    ("bid 8 h100-sxm-80g at 2.10 within 3h", "bid needs \"for DURATION\" or \"until TIME\"; \(bidUsage)"),
    (
      "offer 8 h100-sxm-80g at 2.10 from +3h until +2h",
      "the end is \"+2h\"; allowed: a time after the start"
    ),
    (
      "offer 8 h100-sxm-80g at 2.10 until 2026-11-23T11:00Z",
      "the end is \"2026-11-23T11:00Z\"; allowed: a time after the start, which is now"
    ),
    (
      "offer 8 h100-sxm-80g at 2.10 for 1h in Europe",
      "the region is \"Europe\"; allowed: a continent or a country: EU, FR or EU-FR"
    ),
    ("offer 8 h100-sxm-80g at 2.10 for 1h in EU,NA", "an offer can have only one region"),
    ("bid 8 h100-sxm-80g at 2.10 for 1h in EU,eu", "\"eu\" is given twice"),
    ("offer 8 h100-sxm-80g at 2.10 for 1h pieces 2", "\"2\" is not understood; allowed here: of"),
    ("offer 8 h100-sxm-80g at 2.10 for 1h pieces of 0", "the piece is \"0\"; allowed: a whole number from 1"),
    ("offer 8 h100-sxm-80g at 2.10 for 1h lease at most 1h", "\"most\" is not understood; allowed here: least"),
    (
      "offer 8 h100-sxm-80g at 2.10 for 1h watts 4294967296",
      "the power in watts is \"4294967296\"; allowed: a whole number from 1 to 4294967295"
    ),
    ("offer 8 h100-sxm-80g at 2.10 for 1h expires", "expected \"in\" or \"at\" after \"expires\""),
    (
      "offer 8 h100-sxm-80g at 2.10 for 1h expires on Monday",
      "\"on\" is not understood; did you mean in? allowed here: in, at"
    ),
    (
      "offer 8 h100-sxm-80g at 2.10 for 1h expires in 100000000000d",
      "the time is \"100000000000d\"; allowed: a day and a time that exist, up to the end of the year 9999"
    ),
    ("cancel", "expected an order's id after \"cancel\""),
    (
      "cancel 3f2",
      "the order's id is \"3f2\"; allowed: 64 hexadecimal digits, or at least the first 4"
    ),
    (
      "why h100",
      "the order's id is \"h100\"; allowed: 64 hexadecimal digits, or at least the first 4"
    ),
    ("cancel 3f2a 3f2b", "unexpected extra word \"3f2b\"; usage: cancel ORDER | all | offers | bids"),
    (
      "orders every",
      "\"every\" is not understood; allowed here: all, mine, open, closed, offers, bids, last, a GPU class"
    ),
    ("book h300", "unknown GPU class \"h300\". Run `classes` to list them."),
    ("book h100-sxm-80g 5", "\"5\" is not understood; allowed here: top"),
    ("verify", "expected a file's path after \"verify\""),
    ("help me", "\"me\" is not a command. Run `help` to list the commands."),
    ("verify 'my file", "a closing quotation mark is missing"),
    ("status \u{1B}[31mred", "unexpected extra word \"\u{FFFD}[31mred\"; usage: status"),
  ]

  @Test("each error names the word and what is allowed", arguments: cases)
  func wording(line: String, expected: String) {
    #expect(message(line) == expected)
  }

  @Test("the mark is below the wrong word")
  func pointer() throws {
    let error = try #require(throws: CommandError.self) { try parse("offer  8 h100 at 2.10 for 12h") }
    #expect(error.pointer == "offer 8 h100 at 2.10 for 12h\n        ^^^^")
  }

  @Test("the mark is after the line when a word is missing")
  func pointerAtEnd() throws {
    let error = try #require(throws: CommandError.self) { try parse("offer 8 h100-sxm-80g at") }
    #expect(error.pointer == "offer 8 h100-sxm-80g at\n                        ^")
  }

  @Test("the mark is below an end that is before the start")
  func pointerAtEarlierPart() throws {
    let error = try #require(throws: CommandError.self) {
      try parse("offer 8 h100-sxm-80g at 2.10 until +2h from +3h")
    }
    #expect(error.words[error.position] == "+2h")
  }
}
