import Market
import Testing

@testable import Standing

@Suite("Standing offers while the node is catching up")
struct CatchUpPricingTests {
  private func follow(_ seller: inout Seller, index micros: Int64?) {
    seller.situation.follow(at: seller.time) { _ in micros.map { Price(micros: $0) } }
  }

  @Test("a fixed price goes on sale")
  func fixed() throws {
    var seller = try Seller("all at 2")
    seller.situation.hasRecentPrices = false
    #expect(!seller.book().isEmpty)
  }

  @Test("a new offer that follows the index waits for it", arguments: ["all at index", "all at index least 1"])
  func waits(line: String) throws {
    var seller = try Seller(line, gpuClass: "h100-sxm-80g")
    seller.situation.hasRecentPrices = false
    follow(&seller, index: 1_200_000)
    #expect(seller.book().isEmpty)
    #expect(seller.situation.troubles(at: seller.time).first?.contains("caught up") == true)

    seller.situation.hasRecentPrices = true
    follow(&seller, index: 2_000_000)
    #expect(seller.book().first?.hasPrefix("8 at 2.00") == true)
  }

  @Test("an offer that is on sale keeps its price, with or without an index", arguments: [Int64?.none, 2_000_000])
  func keeps(index: Int64?) throws {
    var seller = try Seller("all at index least 1", gpuClass: "h100-sxm-80g")
    follow(&seller, index: index)
    #expect(!seller.book().isEmpty)

    seller.situation.hasRecentPrices = false
    seller.time = seller.time + 2 * .hour
    follow(&seller, index: 1_200_000)
    #expect(seller.settle().isEmpty)
  }
}
