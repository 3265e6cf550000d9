import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("A node that has only part of the market, in words")
struct CatchUpTextTests {
  private let fetching = CatchUpDocument(.fetchingFeeds, fetchedFeeds: 12, totalFeeds: 20)
  private let emptyBook = BookDocument(gpuClass: "h100-sxm-80g", offers: [], bids: [])

  private func status(_ catchUp: CatchUpDocument?, isFull: Bool = false) -> StatusDocument {
    var status = StatusDocument(
      node: "aa", network: "bb", networkName: "test", version: "1", state: .running, trouble: nil, listen: nil,
      timeMs: 0, uptimeMs: 0, bookDigest: "cc", bookTimeMs: 0, orders: 0, feeds: 0, entries: 0, ownSequence: 0,
      peers: 1, trades: 0, ownTrades: 0, undecided: 0, frozenFeeds: 0)
    status.catchUp = catchUp
    status.newKeys = NewKeysDocument(keys: 3, usedBytes: 2 << 20, allowanceBytes: 256 << 20, full: isFull)
    return status
  }

  @Test("status shows the progress and the use of the allowance")
  func statusLines() {
    #expect(text().status(status(fetching)).contains("catching up with the market (12 of 20 feeds fetched)"))
    #expect(!text().status(status(nil)).contains("catching up"))
    #expect(text().status(status(nil)).contains("3 keys, using 2 of 256 MiB"))
  }

  @Test("a partial book is not called empty")
  func empty() {
    let expected = "The node is catching up with the market (12 of 20 feeds fetched), so orders may be missing."
    #expect(text().summary([], of: status(fetching)) == expected)
    #expect(text().book(emptyBook, of: status(fetching)) == expected)
    #expect(text().summary([], of: status(CatchUpDocument(.fetchingPrices))) == text().summary([]))
  }

  @Test("a wrong clock is named instead of an empty book or silent providers")
  func clock() {
    var wrong = status(nil)
    wrong.waitsFor = "clock"
    wrong.trouble = "this node's clock is 1h behind"
    var line = BookSummaryDocument(
      gpuClass: "h100-sxm-80g", offers: 0, gpusOffered: 0, bestOfferMicros: nil, bids: 0, gpusWanted: 0,
      bestBidMicros: nil)
    line.staleOffers = 2
    let expected = "Orders may be missing: this node's clock is 1h behind"
    #expect(text().summary([], of: wrong) == expected && text().summary([line], of: wrong) == expected)
    #expect(text().book(emptyBook, of: wrong, hiddenCount: 2) == expected)
  }

  @Test("providers are called silent only in a whole book")
  func silent() {
    var line = BookSummaryDocument(
      gpuClass: "h100-sxm-80g", offers: 0, gpusOffered: 0, bestOfferMicros: nil, bids: 0, gpusWanted: 0,
      bestBidMicros: nil)
    line.staleOffers = 2
    #expect(text().summary([line], of: status(nil)).contains("silent"))
    #expect(!text().summary([line], of: status(fetching)).contains("silent"))
  }

  @Test("the book names the setting to raise when the allowance is full")
  func full() {
    #expect(text().summary([], of: status(nil, isFull: true)).contains("new_key_allowance"))
    #expect(text().book(emptyBook, of: status(nil, isFull: true)).contains("new_key_allowance"))
    #expect(!text().book(emptyBook, of: status(nil)).contains("new_key_allowance"))
    #expect(text().book(emptyBook, of: status(nil), hiddenCount: 1) == "1 order from silent nodes is hidden.")
  }

  @Test("a typed order consents with one word")
  func consent() throws {
    let bid = "bid 1 h100-sxm-80g at 2 for 1h ioc"
    #expect(try !order(bid).partialMarket)
    #expect(try order("\(bid) partial-market").partialMarket == true)
    let body = try #require(try apiRequest("quote 1 h100-sxm-80g for 1h partial-market").body)
    #expect(try NodeJSON.decode(QuoteRequest.self, from: body).partialMarket == true)
  }
}
