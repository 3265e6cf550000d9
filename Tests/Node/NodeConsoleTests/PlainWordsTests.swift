import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("Output that a newcomer has to understand")
struct PlainWordsTests {
  @Test(
    "a cost is rounded up to cents",
    arguments: [(0, "0.00"), (1, "0.01"), (31_425, "0.04"), (2_100_000, "2.10"), (-31_425, "-0.04")]
      as [(Int64, String)])
  func cost(micros: Int64, shown: String) {
    #expect(CostText.format(micros: micros) == shown)
  }

  @Test("a lease that its renter calls off is cancelled, and one whose image does not start has failed")
  func cancelled() {
    func heading(endedBy party: LeaseDocument.Ending.Party) -> String {
      let unused = lease(.failed) {
        $0.ending = .init(timeMs: 0, by: party, fault: .renter, reason: .givenUp)
        $0.markIfCancelled()
      }
      return text().rental(of: unused, login: "")
    }
    #expect(heading(endedBy: .renter).hasPrefix("lease 52c1 cancelled"))
    #expect(heading(endedBy: .provider).hasPrefix("lease 52c1 failed"))
  }

  @Test("the book says why a bid above the best offer has not traded", arguments: [400_000, 446_000] as [Int64])
  func crossed(bidMicros: Int64) {
    let line = BookSummaryDocument(
      gpuClass: "h100-sxm-80g", offers: 1, gpusOffered: 1, bestOfferMicros: 426_900, bids: 1, gpusWanted: 8,
      bestBidMicros: bidMicros)
    #expect(text().summary([line]).contains("why ORDER") == (bidMicros == 446_000))
  }
}
