import Foundation
import Market
import Testing

@testable import Standing

@Suite("How far the index can move a price")
struct IndexLimitsTests {
  /// Its reference price is 1.87.
  private static let known = "h100-sxm-80g"

  /// The price an hour later, with the index at `micros`; nil if nothing is on sale.
  private func price(of seller: inout Seller, atIndex micros: Int64) -> String? {
    seller.time = seller.time + .hour
    seller.situation.follow(at: seller.time) { _ in Price(micros: micros) }
    return seller.situation.runs(at: seller.time).first?.runs.first?.price.micros.decimal
  }

  @Test(
    "a false index moves the price no further than the reference price or the owner's minimum allows",
    arguments: [
      ("all at index - 10%", ["0.8415", "1.80", "5.049"]),
      ("all at index - 10% least 0.50", ["0.50", "1.80", "5.049"]),
      ("all at index - 10% least 4", ["4.00", "4.00", "10.80"]),
    ])
  func limits(line: String, expected: [String]) throws {
    var seller = try Seller(line, gpuClass: Self.known)
    #expect([10_000, 2_000_000, 900_000_000].compactMap { price(of: &seller, atIndex: $0) } == expected)
  }

  @Test("the owner sees the limits and what they rest on")
  func explanation() throws {
    let situation = try Seller("all at index", gpuClass: Self.known).situation
    let limits = IndexLimits(of: situation.shares[0], factor: 1_000_000, in: situation)
    #expect(limits?.explanation == "kept between 0.935 and 5.61 by the reference price of 1.87")
  }

  @Test("without a reference price, a new standing offer needs a minimum price")
  func noReference() throws {
    var seller = try Seller("all at index")
    #expect(price(of: &seller, atIndex: 10_000) == nil)
    #expect(seller.situation.troubles(at: seller.time).first?.contains("`least`") == true)
    try seller.go(by: ["all at index least 1"])
    #expect(price(of: &seller, atIndex: 10_000) == "1.00")
  }

  @Test("a standing offer from an earlier version keeps selling, above a floor that does not slide")
  func inherited() throws {
    var seller = try Seller("all at index")
    var stored = Data(#"{"0 index": {"micros": 2000000, "indexMicros": 2000000, "lookedMs": 0}}"#.utf8)
    for _ in 0..<3 {
      seller.situation.followed = try JSONDecoder().decode([String: FollowedPrice].self, from: stored)
      #expect(price(of: &seller, atIndex: 10_000) == "1.00")
      stored = try JSONEncoder().encode(seller.situation.followed)
    }
  }
}
