import Foundation
import Market
import NodeAPI
import NodeClient
import Testing

/// A German seller without a worker, and a French business that has bought from it and admitted a debt of 11.90 USD.
private struct SellerAndCustomer {
  static let sellerSettings = """
    pay:
      transfer: {account: IBAN DE89 3704 0044 0532 0130 00, holder: Rechenwerk GmbH}
    invoice:
      name: Rechenwerk GmbH
      address: Hafenstraße 1, Hamburg
      country: DE
      tax_id: DE136695976
      tax_percent: 19

    """
  private static let customerSettings = """
    invoice: {name: Modèles & <Fils>, address: "3 rue Haute, Lyon", country: FR, tax_id: FR40303265045, tax_percent: 20}
    """

  let seller: TestNode
  let customer: TestNode
  let sellerID: String
  let customerID: String
  /// The month in which the debt is booked.
  let month: String

  init(in market: TestMarket) async throws {
    let seller = try market.node("seller")
    let customer = try market.node("customer")
    try seller.configure(Self.sellerSettings)
    try customer.configure(Self.customerSettings)
    let sellerID = try await seller.start().node
    let customerID = try await customer.start(peers: [try await seller.address()]).node
    try await agreement(of: [seller, customer])
    _ = try await seller.client.place(.offer(gpus: 2, priceMicros: 35_700_000))
    _ = try await customer.client.place(.bid(gpus: 2, priceMicros: 35_700_000))
    try await agreement(of: [seller, customer], trades: 1)

    let debt: AccountLineDocument = try await customer.document("correct", sellerID, "11.90", "by hand")
    try await eventually("the seller has signed the debt") {
      try await seller.client.call(API.accounts).first?.agreed.netMicros == 11_900_000
    }
    self.seller = seller
    self.customer = customer
    self.sellerID = sellerID
    self.customerID = customerID
    month = "\(Month(of: debt.timeMs))"
  }

  func issue() async throws -> InvoicingResultDocument {
    try await seller.document("invoices", "issue", customerID, month)
  }

  /// The HTML and XML of every document that a node has.
  func files(at node: TestNode) async throws -> [String] {
    var files: [String] = []
    for invoice in try await node.client.call(API.salesInvoices) {
      for format in SalesInvoiceFormat.allCases {
        files.append(try await node.command("invoices", format.rawValue, invoice.number).output)
      }
    }
    return files
  }

  func waitUntilCustomerHas(_ count: Int) async throws {
    try await eventually("the customer has \(count) documents") {
      try await customer.client.call(API.salesInvoices).count == count
    }
  }

  /// The tax in the month's sales according to the seller's earnings and to its statement of account.
  func taxMicros() async throws -> [Int64] {
    let earnings = try await seller.client.call(API.earnings)
    let statement = try await seller.command("invoice", "--month", month, "--format", "json").output
    #expect(try await seller.command("verify", "-", input: statement).isSuccess)
    let stated: StatementDocument = try NodeJSON.decode(from: statement.utf8)
    return [earnings.map(\.taxMicros).reduce(0, +), stated.taxMicros]
  }

  /// The seller's evidence states this revenue, none of it paid, and verifies in every form.
  func expectEvidence(revenueMicros: Int64) async throws {
    let allTime = ["start_ms": "0", "end_ms": "\(Timestamp.maximum)"]
    var evidence = try await seller.client.call(API.evidenceDocument, query: allTime)
    #expect(evidence.summary?.stated.revenueMicros == revenueMicros && evidence.summary?.stated.paidMicros == 0)
    for format in EvidenceFormat.allCases {
      let verdict = try await seller.command("verify", "-", input: format.text(evidence))
      #expect(verdict.isSuccess && verdict.output.contains("revenue after corrections"), "\(verdict)")
    }
    evidence.leases[0].revenueMicros = .max
    let raised = try await seller.command("verify", "-", input: NodeJSON.text(evidence))
    #expect(raised.output.contains("the revenue is not between"), "\(raised)")
  }

  /// Replaces the seller's data directory with one that has only its key.
  func loseSellersDisk(in market: TestMarket) async throws {
    try await seller.kill()
    let lost = market.directory.file("lost")
    try FileManager.default.moveItem(atPath: seller.directory, toPath: lost)
    try FileManager.default.createDirectory(
      atPath: seller.directory, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
    try FileManager.default.copyItem(atPath: lost + "/identity.key", toPath: seller.file("identity.key"))
    try #require(try await seller.command("init", "--network", market.networkFile).isSuccess)
  }
}

extension NodeProcessTests {
  @Suite("Invoices", .serialized, .timeLimit(.minutes(10)))
  struct InvoiceTests {
    @Test("the customer receives an invoice, and a seller restored from its key shows the same one and numbers on")
    func restore() async throws {
      try await TestMarket.with { market in
        let pair = try await SellerAndCustomer(in: market)
        let invoice = try #require(try await pair.issue().invoices.first)
        let series = "\(pair.customerID.prefix(12))\(try pair.seller.id().prefix(8))".uppercased()
        #expect(invoice.number == series + "-0001")
        #expect(invoice.amounts.totalCents == 1190 && invoice.amounts.taxCents == 0)
        let files = try await pair.files(at: pair.seller)
        #expect(files.count == 2 && files.allSatisfy { $0.contains("Reverse charge") && $0.contains("&lt;Fils&gt;") })
        #expect(files.allSatisfy { $0.contains(">DE89370400440532013000<") })

        try await pair.waitUntilCustomerHas(1)
        #expect(try await pair.files(at: pair.customer) == files)
        #expect(try await pair.customer.command("invoices").output.contains("from Rechenwerk GmbH"))
        #expect(try await pair.customer.command("invoices", "cancel", invoice.id).error.contains("only the seller"))

        // The seller comes back without its settings, and at first reaches only a node that has the feeds.
        let bystander = try market.node("bystander")
        try await bystander.start(peers: [try await pair.seller.address()])
        try await agreement(of: [pair.seller, pair.customer, bystander])
        _ = try await pair.customer.stop()
        try await pair.loseSellersDisk(in: market)
        try await pair.seller.start(peers: [try await bystander.address()])
        try await eventually("the statement works and warns") {
          let statement = try await pair.seller.command("invoice", "--month", pair.month)
          return statement.isSuccess && statement.error.contains("may be incomplete")
        }
        let refusal = try await pair.seller.command("invoices", "issue", pair.customerID, pair.month)
        #expect(!refusal.isSuccess && refusal.error.contains("may be incomplete"))

        try await pair.customer.start(peers: [try await pair.seller.address()])
        let again = try await eventually("the account is back") { try await pair.issue() as InvoicingResultDocument }
        #expect(again.invoices == [invoice] && again.newIds.isEmpty)
        #expect(try await pair.files(at: pair.seller) == files)

        let cancellation: InvoicingResultDocument = try await pair.seller.document("invoices", "cancel", invoice.number)
        #expect(cancellation.invoices.map { $0.number.suffix(4) } == ["0001", "0002"])
        #expect(cancellation.unbilledMicros == 11_900_000)
        let reissue = try await pair.seller.command("invoices", "issue", pair.customerID, pair.month)
        #expect(reissue.error.contains("invoice.name is not set"))
        try await pair.waitUntilCustomerHas(2)
      }
    }

    @Test("the notice of an invoice names what is left to pay")
    func notice() async throws {
      try await TestMarket.with { market in
        let pair = try await SellerAndCustomer(in: market)
        let payment: AccountLineDocument = try await pair.customer.document(
          "paid", pair.sellerID, "5", "by", "bank", "reference", "first")
        try await eventually("the seller confirms") { try await pair.seller.command("confirm", payment.id).isSuccess }
        try await pair.seller.account("the payment counts") { $0.agreed.netMicros == 6_900_000 }
        _ = try await pair.issue()
        try await eventually("the customer is told") { pair.customer.log.contains("with 6.90 USD due on") }
      }
    }

    @Test("invoices, earnings, evidence and the statement show the same sales and tax, also after the rate changes")
    func sameMoney() async throws {
      try await TestMarket.with { market in
        let pair = try await SellerAndCustomer(in: market)
        #expect(try await pair.taxMicros() == [0, 0], "reverse charge, not the customer's own 20%")

        func restartSeller(rate: Int) async throws {
          _ = try await pair.seller.stop()
          try pair.seller.configure(
            SellerAndCustomer.sellerSettings + """
                exchange_rates: ["\(pair.month) 0.92 EUR from ECB"]
                customers: [{node: \(pair.customerID), tax: \(rate)}]
              """)
          try await pair.seller.start(peers: [try await pair.customer.address()])
        }
        try await restartSeller(rate: 19)
        #expect(try await pair.seller.command("correct", pair.customerID, "2.38", "slow disk").isSuccess)
        try await eventually("the correction is agreed") {
          try await pair.seller.client.call(API.accounts).first?.agreed.netMicros == 9_520_000
        }
        let documents = try await pair.issue().invoices
        #expect(documents.map(\.kind) == [.invoice, .creditNote])
        #expect(documents.map(\.amounts.totalCents) == [1190, 238])
        #expect(documents.map(\.amounts.taxCents) == [190, 38])

        try await restartSeller(rate: 7)
        #expect(try await pair.issue().invoices == documents)
        #expect(try await pair.taxMicros() == [1_520_000, 1_520_000])
        let earnings = try await pair.seller.client.call(API.earnings)
        #expect(earnings.map(\.agreedMicros) == [0, 11_900_000, -2_380_000], "the first row has the booked trade")
        let standing = try await pair.seller.client.call(API.standing)
        #expect(standing.today.first?.earnedMicros == 8_000_000)
        #expect(try await pair.customer.client.call(API.earnings).isEmpty)
        try await pair.expectEvidence(revenueMicros: 9_520_000)
      }
    }
  }
}
