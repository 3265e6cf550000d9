import Foundation
import Market
import NodeAPI
import NodeClient
import Testing

@Suite("Trading next week's hours without a worker", .timeLimit(.minutes(10)))
struct ForwardMarketTests {
  private static let dayMs: TimeSpan = 86_400_000
  private static let fourDaysSeconds: Int64 = 4 * 86_400
  /// The start of next week's Monday. The epoch was a Thursday.
  private let mondayMs = Timestamp.zero + ((Int64(Date().timeIntervalSince1970) / 86_400 + 3) / 7 * 7 + 4) * dayMs

  /// Some days of that week, counted from Monday as 0.
  private func days(_ range: Range<Int64>) -> String {
    let (start, end) = (mondayMs + range.lowerBound * Self.dayMs, mondayMs + range.upperBound * Self.dayMs)
    return
      "from \(UTCText.format(start)) until \(UTCText.format(end))"
  }

  private func start(_ nodes: [TestNode]) async throws {
    try await nodes[0].start()
    for node in nodes.dropFirst() { try await node.start(peers: [try await nodes[0].address()]) }
  }

  private func node(_ name: String, in market: TestMarket) throws -> TestNode {
    let node = try market.node(name)
    let months = Set((Int64(0)..<7).map { "\(Month(of: mondayMs + Self.dayMs * $0))" })
    let rates = months.sorted().map { "\($0) 0.92 EUR from ECB" }
    try node.configure(
      """
      pay: {transfer: {account: IBAN DE89 3704 0044 0532 0130 00, holder: \(name) GmbH}}
      invoice:
        name: \(name) GmbH
        address: Hafenstraße 1, Hamburg
        country: DE
        tax_id: DE136695976
        tax_percent: 19
        exchange_rates: \(rates)

      """)
    return node
  }

  @Test("16 GPUs from two providers are bought, partly sold on, confirmed, invoiced and paid, and all sums agree")
  func story() async throws {
    try await TestMarket.with { market in
      let nodes = try ["flat", "stepped", "trader", "customer"].map { try node($0, in: market) }
      let (flat, stepped, trader, customer) = (nodes[0], nodes[1], nodes[2], nodes[3])
      try await start(nodes)
      try await agreement(of: nodes)
      let _: OrderDocument = try await flat.document("offer", "8 h100-sxm-80g at 2.10 \(days(0..<7))")
      let _: OrderDocument = try await stepped.document("offer", "8 h100-sxm-80g at 2.00 \(days(0..<3))")
      let _: OrderDocument = try await stepped.document("offer", "8 h100-sxm-80g at 2.30 \(days(3..<7))")
      try await agreement(of: nodes)

      let tooLow: QuoteDocument = try await trader.document("quote", "16 h100-sxm-80g at 2.25 \(days(1..<5)) split")
      #expect(tooLow.cheapest.gpus == 8)
      let bid: OrderDocument = try await trader.document("bid", "16 h100-sxm-80g at 2.30 \(days(1..<5)) split")
      #expect(bid.placedWith?.count == 2)
      let holdings = try await eventually("the trader holds three purchases") {
        let holdings = try await trader.client.call(API.holdings)
        return holdings.count == 3 ? holdings : nil
      }
      #expect(holdings.map(\.heldGpuSeconds).reduce(0, +) == 16 * Self.fourDaysSeconds)

      let resold = try #require(holdings.first { $0.priceMicros == 2_100_000 }).lease
      #expect(try await !trader.command("resell", resold, "at 2.50 gpus 9").isSuccess)
      #expect(try await trader.command("resell", resold, "at 2.60 gpus 4").isSuccess)
      let repriced: [OrderDocument] = try await trader.document("resell", resold, "at 2.50")
      #expect(repriced.map(\.gpus) == [4])
      for word in ["cancel", "end"] {
        #expect(try await trader.command(word, resold).error.contains("arrange this with the provider"))
      }
      try await agreement(of: nodes)
      let _: OrderDocument = try await customer.document("bid", "4 h100-sxm-80g at 2.50 \(days(1..<5))")
      try await eventually("the trader has sold them on") {
        let holding = try await trader.client.call(API.holdings).first { $0.lease == resold }
        return holding?.heldGpuSeconds == 4 * Self.fourDaysSeconds && holding?.soldGainMicros == 153_600_000
      }

      let sales: [(seller: TestNode, buyer: TestNode, micros: Int64)] = [
        (flat, trader, 1_612_800_000), (stepped, trader, 1_651_200_000), (trader, customer, 960_000_000),
      ]
      for (seller, buyer, micros) in sales {
        try await seller.account("the sale is booked") { $0.openSalesMicros == micros }
        try await buyer.account("the purchase is booked") { $0.openPurchasesMicros == micros }
        #expect(try await seller.client.call(API.earnings).compactMap(\.bookedMicros).reduce(0, +) == micros)
      }

      for node in nodes { _ = try await node.stop() }
      let saturday = try market.clockVariables(at: mondayMs + 5 * Self.dayMs + 3_600_000)
      for node in nodes { node.setEnvironment(saturday) }
      try await start(nodes)
      for (seller, buyer, micros) in sales { try await settle(micros, from: buyer, to: seller) }
      #expect(try await trader.client.call(API.holdings).allSatisfy { $0.heldGpuSeconds == 0 })
    }
  }

  private func settle(_ micros: Int64, from buyer: TestNode, to seller: TestNode) async throws {
    let (sellerID, buyerID) = (try seller.id(), try buyer.id())
    let billed = try await buyer.account("the bill has arrived") { $0.toConfirmMicros == micros }
    #expect(billed.agreed.netMicros == 0)
    #expect(try await buyer.command("pay", sellerID).error.contains("not confirmed"))
    for line in try await buyer.client.call(API.account, sellerID).lines where line.awaitsConfirmation {
      #expect(try await buyer.command("confirm", line.id).isSuccess)
    }
    try await seller.account("it is a debt") { $0.node == buyerID && $0.agreed.netMicros == micros }

    let earnings = try await seller.client.call(API.earnings)
    #expect(earnings.map(\.agreedMicros).reduce(0, +) == micros)
    for month in Set(earnings.map(\.month)) {
      let _: InvoicingResultDocument = try await seller.document("invoices", "issue", buyerID, month)
    }
    try await eventually("the buyer has the invoices") {
      let received = try await buyer.client.call(API.salesInvoices).filter { $0.node == sellerID }
      return received.map(\.amounts.totalCents).reduce(0, +) == micros / 10_000
    }

    try await buyer.pay(buyer.document("pay", sellerID), to: seller)
    try await seller.account("it is paid") { $0.agreed.receivedMicros == micros && $0.agreed.netMicros == 0 }
    try await buyer.account("it is paid") { $0.agreed.paidMicros == micros && $0.agreed.netMicros == 0 }
  }

  @Test("no view promises billing by use, and the seller hears of a cancellation")
  func cancelling() async throws {
    try await TestMarket.with { market in
      let (seller, buyer) = (try market.node("seller"), try market.node("buyer"))
      try await start([buyer, seller])
      let _: OrderDocument = try await seller.document("offer", "2 h100-sxm-80g at 2 \(days(1..<2))")
      let _: OrderDocument = try await buyer.document("bid", "1 h100-sxm-80g at 2 \(days(1..<2))")
      try await buyer.account("the seller has stated its terms") { $0.credit?.earlyEnd == .window }
      let lease = try await eventually("the hours are held") { try await buyer.client.call(API.holdings).first }.lease
      for words in [["quote", "1 h100-sxm-80g \(days(1..<2))"], ["lease", lease]] {
        try await eventually("`\(words[0])` names the whole price") {
          let text = try await buyer.command(words[0], words[1]).output
          return text.contains("ending early costs the whole lease") && !text.contains("the time used")
        }
      }

      let booked = try await buyer.client.call(API.lease, lease)
      #expect(booked.freeUntilMs.map { $0 < booked.startMs } == true)
      #expect(try await buyer.command("lease", lease).output.contains("free to end"))
      #expect(try await !buyer.command("trades").output.contains("cancelled"))

      #expect(try await buyer.command("end", lease, "--yes").isSuccess)
      try await eventually("the cancellation is news") {
        try await seller.command("news").output.contains("was cancelled")
      }
      for node in [seller, buyer] {
        try await eventually("the trade is marked") { try await node.command("trades").output.contains("cancelled") }
      }
      let cancelled = try await buyer.command("lease", lease).output
      #expect(cancelled.contains("booked from") && !cancelled.contains("free to end"))
      #expect(try await !buyer.client.call(API.news).contains { $0.kind == .ended })
    }
  }

  @Test("a node that starts paused sells nothing until it resumes")
  func paused() async throws {
    try await TestMarket.with { market in
      let (seller, buyer) = (try market.node("seller"), try market.node("buyer"))
      try await start([buyer, seller])
      let _: OrderDocument = try await seller.document("offer", "1 h100-sxm-80g at 2 \(days(1..<2))")
      try await seller.kill()
      let _: OrderDocument = try await buyer.document("bid", "1 h100-sxm-80g at 1 \(days(1..<2))")
      #expect(try await seller.start(peers: [try await buyer.address()], options: ["--paused"]).paused == true)
      let _: OrderDocument = try await seller.document("offer", "1 h100-sxm-80g at 1 \(days(1..<2))")
      #expect(try await agreement(of: [buyer, seller]).allSatisfy { $0.trades == 0 })
      #expect(try await seller.client.call(API.orders).count { $0.state == .open } == 2)

      #expect(try await seller.command("resume").isSuccess)
      try await agreement(of: [buyer, seller], trades: 1)
    }
  }
}
