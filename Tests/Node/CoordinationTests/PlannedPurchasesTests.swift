import Coordination
import Market
import NodeCrypto
import TestIdentifiers
import Testing

@Suite("The purchases that wallets pay ahead for")
struct PlannedPurchasesTests {
  @Test("a new bid's payment covers the bids in the book, but none that has expired")
  func expired() {
    let (expired, open, new) = (purchase(from: "expired"), purchase(from: "open"), purchase(from: "new"))
    var planned = PlannedPurchases()
    _ = planned.replaceResting(with: [([expired], 1000), ([open], 1001)], now: 0)
    _ = planned.add([new], now: 1000)
    #expect(planned.all == [open, new])
  }

  private func purchase(from provider: NodeID) -> PlannedPurchase { .lightning(provider: provider, []) }
}
