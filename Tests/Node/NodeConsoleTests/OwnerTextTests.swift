import Market
import NodeAPI
import NodeConsole
import Testing

@testable import APIFixtures

@Suite("Silent owners in words")
struct OwnerTextTests {
  private func event(_ owner: String = "3f2a", isSilent: Bool, orders: Int = 2) -> OwnerEventDocument {
    OwnerEventDocument(
      owner: owner, silent: isSilent, lastEntryMs: noon, orders: orders, gpuClasses: ["h100-sxm-80g"])
  }

  @Test("that an owner is silent or back is told in one line")
  func events() {
    #expect(
      text().owner(event(isSilent: true))
        == "3f2a is silent since Mon 12:00:00: its 2 orders for h100-sxm-80g are skipped until it is back")
    #expect(
      text().owner(event(isSilent: false, orders: 1))
        == "3f2a is back: its 1 order for h100-sxm-80g can be matched again")
    #expect(text().owner(event(isSilent: false, orders: 0)) == "3f2a is back")
    #expect(!text().owner(event("\u{1B}[2J", isSilent: true)).contains("\u{1B}"))
  }

  @Test("some silences are told a minute, and the return of those owners alone, each once")
  func notices() {
    var notices = OwnerNotices()
    let names = (0..<9).map { "owner \($0)" }
    func told(_ isSilent: Bool, after milliseconds: TimeSpan) -> Int {
      names.count { notices.isNews(event($0, isSilent: isSilent), now: noon + milliseconds) }
    }
    #expect(told(true, after: 0) == OwnerNotices.maximumPerMinute)
    #expect(told(true, after: 59_999) == 0)
    #expect(told(true, after: 60_000) == names.count - OwnerNotices.maximumPerMinute)
    #expect(told(false, after: 60_001) == names.count)
    #expect(told(false, after: 60_002) == 0)
  }

  @Test("why says for whom an order waits: the owner of a matching offer, or one that has a proposal")
  func why() {
    func lines(_ state: OrderDocument.State, _ owners: AwaitedOwnerDocument...) -> [Substring] {
      var document = WhyDocument(
        order: orderDocument(side: .bid) { $0.state = state }, counterOrders: 0, conditions: [], matching: 0,
        bestCounterPriceMicros: nil, undecided: 1)
      document.waitsForOwners = owners
      return text().why(document).split(separator: "\n").dropFirst().map { $0 }
    }
    func owner(_ because: String, retry: Timestamp? = nil, trades: Int = 0) -> AwaitedOwnerDocument {
      AwaitedOwnerDocument(
        owner: "3f2a", because: because, lastEntryMs: noon, retryMs: retry, trades: trades)
    }
    #expect(
      lines(.open, owner("silent"), owner("no_answer", retry: noon + hour)).prefix(2) == [
        "Waiting for 3f2a, silent since Mon 12:00:00: its matching offer is skipped until it is back.",
        "Waiting for 3f2a, which did not answer this node: its matching offer is skipped until Mon 13:00:00.",
      ])
    #expect(
      lines(.reserved, owner("silent", trades: 1)) == [
        "Waiting for 3f2a, silent since Mon 12:00:00: 1 trade proposed to it is still undecided."
      ])
    let one = owner("silent")
    #expect(lines(.reserved, one, one, one, one, one).last == "Waiting for 2 other nodes as well.")
  }

  @Test("stale offers are neither the best price nor the spread, and are counted")
  func stale() {
    var summary = BookSummaryDocument(
      gpuClass: "h100-sxm-80g", offers: 0, gpusOffered: 0, bestOfferMicros: nil, bids: 0, gpusWanted: 0,
      bestBidMicros: nil)
    summary.staleOffers = 1
    let shown = text().summary([summary]).split(separator: "\n")
    #expect(shown[1] == "h100-sxm-80g       0     0           -         -     0     0")
    #expect(
      shown[2]
        == "Prices in USD per GPU-hour, for any delivery time; `curve` has them by day. 1 order from silent nodes is hidden."
    )
    func ladder(_ offers: OrderDocument...) -> String {
      text().book(
        BookDocument(
          gpuClass: "h100-sxm-80g", offers: offers, bids: [orderDocument(side: .bid) { $0.priceMicros = 2_000_000 }]))
    }
    let silent = orderDocument {
      $0.priceMicros = 1_000_000
      $0.stale = true
    }
    #expect(ladder(silent, orderDocument()).contains("-- spread 0.10 USD per GPU-hour --"))
    #expect(ladder(silent).contains("-- only stale offers --"))
  }

  @Test("a second offer for the same time says how many GPUs are on offer now")
  func gpusOnOffer() {
    let order = orderDocument { $0.gpusOnOffer = 16 }
    #expect(text().order(order).hasSuffix("; you now have 16 x h100-sxm-80g on offer for that time"))
  }
}
