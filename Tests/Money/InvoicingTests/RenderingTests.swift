import Foundation
import Invoicing
import Market
import TestFiles
import Testing

@Suite("HTML and XML of invoices")
struct RenderingTests {
  private static let folder = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath().deletingLastPathComponent()
  private static let python = repositoryRoot.appending(path: ".build/python/bin/python3")
  private static let hasPython = FileManager.default.isExecutableFile(atPath: python.path)
  private static let hostileText = "</p><script>alert(\"1\")</script> &amp; ]]> \u{FFFF}"

  /// What the validator says about one file.
  private struct Report: Decodable {
    let violations: [String]
    /// Business terms as factur-x reads them, by their numbers in EN 16931.
    let terms: [String: String]
  }

  @Test("text from a stranger stays text in the HTML")
  func escaping() throws {
    let page = try Self.hostileInvoice().html()
    #expect(!page.contains("<script"))
    #expect(page.contains("&lt;/p&gt;&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt; &amp;amp;"))
  }

  @Test("the HTML states what article 226 of the VAT Directive requires")
  func contents() throws {
    var seller = TestSeller()
    seller.settings.note = "HRB 12345"
    seller.sell(seconds: 5400, at: 2_380_000)
    let page = try seller.issueOne().html()
    let expected = [
      "Invoice ABABABABABAB11111111-0001", "2026-12-05", "2026-11-01 to 2026-11-30", "Rechenwerk GmbH", "Hafenstraße 1",
      "VAT number: DE 136 695 976", "Modelle AG", "Ring 2", "VAT number: DE811907980", "GPU time, h100", "1.50 GPU-h",
      "<td>2.00</td>", "<td>19.00%</td>", "3.00 USD", "0.57 USD", "3.57 USD", "0.52 EUR", "HRB 12345",
    ]
    #expect(expected.filter { !page.contains($0) } == [])
  }

  @Test(
    "a paid invoice asks for nothing, and its cancellation states no payment",
    arguments: ["", "HRB 12345", String(repeating: "x", count: Invoice.maximumNoteBytes)])
  func prepaid(note: String) throws {
    var seller = TestSeller()
    seller.settings.note = note
    seller.sell(seconds: 5400, at: 2_380_000)
    seller.sales[0].dueMicros = 0
    let invoice = try seller.issueOne()
    #expect(invoice.xml().contains("<ram:TotalPrepaidAmount>3.57<"))
    #expect(invoice.xml().contains("<ram:DuePayableAmount>0.00<"))
    #expect(invoice.html().contains("Paid in full."))
    #expect(InvoiceHistory([invoice]).unbilled(of: seller.sales).isEmpty)
    let cancellations = try seller.cancel(invoice)
    #expect(cancellations.map(\.note) == [note])
    #expect(cancellations.map(\.lines.count) == [1])
  }

  @Test(
    "factur-x accepts every kind of document by schema and Schematron, and reads the same figures",
    .enabled(if: hasPython, "needs the Python packages that scripts/setup --tests installs"))
  func validation() throws {
    let documents = try Self.documentsOfEveryKind()
    // The last file shows that the validator can fail: its total is wrong.
    let wrongTotal = documents[0].xml().replacing("<ram:GrandTotalAmount>", with: "<ram:GrandTotalAmount>9")
    let reports = try Self.validate(documents.map { $0.xml() } + [wrongTotal])
    try #require(reports.count == documents.count + 1)

    for (document, report) in zip(documents, reports) {
      #expect(report.violations == [], "\(document.kind), \(document.tax)")
      #expect(report.terms["BT-1"] == "\(document.number)")
      #expect(report.terms["BT-2"] == "\(document.issueDate)")
      #expect(report.terms["BT-3"] == (document.kind == .invoice ? "380" : "381"))
      #expect(report.terms["BT-44"] == document.customer.name.replacing("\u{FFFF}", with: "\u{FFFD}"))
      #expect(report.terms["BT-109"] == "\(document.net)")
      #expect(report.terms["BT-112"] == "\(document.total)")
      #expect(report.terms["BT-114"] == document.rounding?.description)
      #expect(report.terms["BT-83"] == document.bankAccount.map { _ in "\(document.number)" })
      #expect(report.terms["BT-115"] == "\(document.due)")
    }
    #expect(reports[documents.count].violations.contains { $0.contains("BR-CO-15") })
  }

  private static func hostileInvoice() throws -> Invoice {
    var seller = TestSeller()
    let details = BusinessDetails(name: hostileText, address: hostileText, country: Country("DE"), taxID: hostileText)
    seller.customer = Customer(node: seller.customer.node, stated: details)
    seller.bankAccount = BankAccount(.details(hostileText), holder: hostileText)
    seller.adjust(by: 590_000, description: hostileText)
    return try seller.issueOne()
  }

  /// An invoice, a credit note and their cancellations under each tax treatment.
  private static func documentsOfEveryKind() throws -> [Invoice] {
    let variations: [(inout TestSeller) -> Void] = [
      { $0.settings.note = "HRB 12345" },
      { $0.settings.note = String(repeating: "x", count: Invoice.maximumNoteBytes) },
      { $0.currency = "EUR" },
      { $0.customer = TestSeller.customer(in: "GR", taxID: "EL094259216") },
      { $0.customer = TestSeller.customer(in: "GB", taxID: "GB123456789") },
      { seller in
        seller.settings.seller.taxID = "22/345/67890"
        seller.settings.taxBasisPoints = 0
        seller.settings.taxExemption = "Kleinunternehmer, § 19 UStG"
      },
    ]
    var documents: [Invoice] = []
    for vary in variations {
      var seller = TestSeller()
      seller.bankAccount = TestSeller.account
      vary(&seller)
      seller.sell(seconds: 1, at: 2_000_000)
      seller.sell(seconds: 123_457, at: 2_345_678, gpuClass: "a100")
      seller.adjust(by: 10_170_000, description: "Machine handed over by hand")
      seller.adjust(by: -333_333)
      seller.sales[1].dueMicros = 0
      try seller.issue()
      try seller.cancel(seller.issued[0])
      documents += seller.issued
    }
    return documents + [try hostileInvoice()]
  }

  private static func validate(_ files: [String]) throws -> [Report] {
    let input = Pipe()
    let output = Pipe()
    let process = Process()
    process.executableURL = python
    process.arguments = [folder.appendingPathComponent("Validator/validate.py").path]
    process.standardInput = input
    process.standardOutput = output
    try process.run()
    try input.fileHandleForWriting.write(contentsOf: JSONEncoder().encode(files))
    try input.fileHandleForWriting.close()
    let answer = try output.fileHandleForReading.readToEnd() ?? Data()
    process.waitUntilExit()
    try #require(process.terminationStatus == 0)
    return try JSONDecoder().decode([Report].self, from: answer)
  }
}
