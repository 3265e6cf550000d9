import Accounts
import HTTPTypes
import Hummingbird
import Invoicing
import Market
import NIOCore
import NodeAPI
import NodeCrypto

/// Invoices and credit notes.
struct InvoiceRoutes: Sendable {
  let ledger: LedgerRuntime

  func addRoutes(to routes: inout Routes) {
    routes.add(API.salesInvoices) { request in
      var other: NodeID?
      if let digits = request.query("node") { other = try await ledger.counterparty(digits) }
      let documents = await ledger.snapshot.filedInvoices(with: other).map(\.document)
      return try request.page(of: documents, id: \.id)
    }
    routes.addResponse(API.salesInvoice) { request in
      let name = try request.word("format", among: ["json", "html", "xml"]) ?? "json"
      let filed = try await findInvoice(request)
      guard let format = SalesInvoiceFormat(rawValue: name) else { return try Response.json(filed.document) }
      return file(of: filed.invoice, as: format)
    }
    routes.add(API.issueInvoices) { request in
      let wanted: InvoiceRequest = try await request.body()
      let month = try Month(requested: wanted.month)
      let other = try await ledger.counterparty(request.parameter("node"))
      return try await ledger.issue(.month(month, wanted.supplement ? .supplement : .once), to: other)
    }
    routes.add(API.cancelInvoice) { request in
      let filed = try await findInvoice(request)
      guard filed.seller == .own else {
        throw Problem.notNow("You did not issue this invoice", "only the seller can cancel \(filed.invoice.number)")
      }
      return try await ledger.issue(.cancellation(of: filed.invoice), to: filed.node)
    }
  }

  /// The invoice that a path names by its number, or by the first digits of its id.
  private func findInvoice(_ request: RouteRequest<some Any>) async throws -> FiledInvoice {
    let text = try request.parameter("invoice")
    let number = InvoiceNumber(text)
    let prefix = IdentifierPrefix(text.lowercased())
    guard number != nil || prefix != nil else {
      let allowed =
        "a number such as 7F3A9C21B0DE-0001, or the first \(IdentifierPrefix.shortest) or more digits of an id"
      throw Problem.badRequest("invoice is \"\(text.excerpt)\"; allowed: \(allowed)")
    }
    let all = await ledger.snapshot.filedInvoices(with: nil)
    let matches = all.filter { $0.invoice.number == number || prefix?.matches($0.id) == true }
    guard let match = matches.first else {
      throw Problem.notFound("invoice \(text) was not found; `invoices` lists your invoices")
    }
    guard matches.count == 1 else {
      // Every seller numbers a customer's invoices alike.
      let candidates = matches.prefix(3).map { "\($0.id.short(16)) with \($0.node.short())" }.joined(separator: ", ")
      throw Problem.badRequest("\(matches.count) invoices match \(text); use one of these ids: \(candidates)")
    }
    return match
  }

  private func file(of invoice: Invoice, as format: SalesInvoiceFormat) -> Response {
    let (mediaType, text) =
      switch format {
      case .html: ("text/html", invoice.html())
      case .xml: ("application/xml", invoice.xml())
      }
    return .download(text, named: "\(invoice.number).\(format.rawValue)", mediaType: mediaType)
  }
}
