import Market
import NodeAPI
import Testing

@testable import APIFixtures

@Suite("The grammar of resales, shares and pledges")
struct PortfolioGrammarTests {
  private func request(_ line: String) throws -> ClaimRequest {
    guard case .portfolio(.grant(let request)) = try parse(line) else {
      return try #require(nil, "it is another command")
    }
    return request
  }

  @Test("a resale names a price, and may name GPUs and hours in any order")
  func resale() throws {
    var expected = ClaimRequest(.resale)
    expected.lease = "52c1"
    expected.askMicros = 2_600_000
    #expect(try request("resell 52c1 at 2.60") == expected)
    expected.gpus = 4
    expected.startMs = noon + hour
    expected.endMs = noon + 3 * hour
    #expect(try request("resell 52c1 for 2h 4 gpus from +1h at 2.60") == expected)
    #expect(try parse("resell lease-52c1 off") == .portfolio(.stopReselling(lease: "52c1")))
  }

  @Test("a share runs for calendar months")
  func share() throws {
    var expected = ClaimRequest(.share)
    expected.basisPoints = 3000
    expected.node = "9c1e"
    expected.endMs = noon + 365 * 24 * hour
    expected.capMicros = 5_000_000_000
    expected.priceMicros = 4_000_000_000
    #expect(try request("share 30% of all with 9c1e for 12 months up to 5000 at 4000") == expected)
  }

  @Test("a pledge is due at the start of a date")
  func pledge() throws {
    var expected = ClaimRequest(.pledge)
    expected.lease = "52c1"
    expected.node = "9c1e"
    expected.dueMs = 1_803_859_200_000
    expected.priceMicros = 500_000_000
    #expect(try request("pledge 52c1 to 9c1e until 2027-03-01 for 500") == expected)
    expected.capMicros = 520_000_000
    expected.warningBasisPoints = 15_050
    #expect(try request("pledge 52c1 to 9c1e until 2027-03-01 for 500 repay 520 warn at 150.5%") == expected)
  }

  @Test(
    "a mistake is named",
    arguments: [
      ("resell 52c1", "a price"), ("resell 52c1 at 2 for 2h", "from TIME"), ("resell 52c1 at 2 at 3", "at"),
      ("share 30 of all with 9c1e for 1 year", "with the percent sign"),
      ("share 100.01% of all with 9c1e for 1 year", "0.01% to 100%"), ("share 30% of all with 9c1e", "a duration"),
      ("pledge 52c1 to 9c1e for 500", "a due date"), ("claim 3f2a cancel", "withdraw"),
      ("prove 2026-12 until 2026-10", "2026-12 or later"),
    ])
  func mistakes(line: String, expected: String) {
    #expect(message(line).contains(expected), "\(message(line))")
  }
}
