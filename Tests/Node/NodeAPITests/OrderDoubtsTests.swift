import Foundation
import NodeAPI
import TestFiles
import Testing

@testable import APIFixtures

@Suite("What looks like a mistake in an order")
struct OrderDoubtsTests {
  private struct Table: Decodable {
    struct PriceCase: Decodable {
      struct Prices: Decodable {
        let ask: Int64?
        let bid: Int64?
        let lastTrade: Int64?
      }

      let side: OrderDocument.Side
      let price: Int64
      let classes: [Prices]
      let text: String?
    }

    let prices: [PriceCase]

    static func read() throws -> Table {
      let file = repositoryRoot.appending(path: "Tests/Fixtures/order-doubts.json")
      return try JSONDecoder().decode(Table.self, from: Data(contentsOf: file))
    }
  }

  @Test("a price far from all known ones is doubted, most of all where it costs the owner")
  func prices() throws {
    let cases = try Table.read().prices
    #expect(cases.count > 15)
    for one in cases {
      let classes = one.classes.map { OrderDoubts.ClassPrices(ask: $0.ask, bid: $0.bid, lastTrade: $0.lastTrade) }
      #expect(OrderDoubts.price(one.side, one.price, among: classes) == one.text, "\(one)")
    }
  }

  @Test("GPUs that are on offer already are named")
  func gpus() {
    let text = OrderDoubts.gpus(2, of: "h100-sxm-80g", amongAll: 10)
    #expect(text.hasPrefix("With this offer, 10 GPUs of h100-sxm-80g are on offer for that time, 8 of them in other"))
  }

  @Test("the largest prices do not overflow")
  func largest() {
    let most = OrderDoubts.ClassPrices(ask: .max)
    #expect(OrderDoubts.price(.bid, .max, among: [most]) == nil)
    #expect(OrderDoubts.price(.bid, 1, among: [most])?.contains("less than a thousandth of the best offer") == true)
    #expect(OrderDoubts.price(.bid, .max, among: [.init(ask: 1)])?.contains("times the best offer 0.000001.") == true)
  }
}
