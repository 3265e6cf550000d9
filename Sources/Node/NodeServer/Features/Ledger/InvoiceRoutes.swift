import Accounts
import HTTPTypes
import Hummingbird
import Invoicing
import Market
import NIOCore
import NodeAPI
import NodeCrypto

/// Invoices and credit notes.
extension APIServer {
  func addInvoiceRoutes(_ api: RouterGroup<BasicRequestContext>, _ ledger: LedgerRuntime) {
    api.get("sales-invoices") { request, _ in
      var node: NodeID?
      if let digits = request.uri.queryParameters["node"] { node = try await counterparty(String(digits), ledger) }
      let documents = await ledger.snapshot.filedInvoices(with: node).map(\.document)
      return try json(page(of: documents, request, id: \.id))
    }
    api.get("sales-invoices/:invoice") { request, context in
      let format = try fileFormat(request)
      let filed = try await findInvoice(context, ledger)
      guard let format else { return try json(filed.document) }
      return file(of: filed.invoice, as: format)
    }
    api.post("accounts/:node/invoices") { request, context in
      let wanted: InvoiceRequest = try await document(of: request)
      guard let month = Month(wanted.month) else {
        throw Problem.badRequest("month is \"\(wanted.month.excerpt)\"; allowed: \(Month.allowed)")
      }
      let node = try await counterparty(context, ledger)
      return try await json(ledger.issue(.month(month, wanted.supplement == true ? .supplement : .once), to: node))
    }
    api.post("sales-invoices/:invoice/cancel") { _, context in
      let filed = try await findInvoice(context, ledger)
      guard filed.seller == .own else {
        throw Problem.notNow("You did not issue this invoice", "only the seller can cancel \(filed.invoice.number)")
      }
      return try await json(ledger.issue(.cancellation(of: filed.invoice), to: filed.node))
    }
  }

  /// The file format that a request asks for; nil for JSON.
  private func fileFormat(_ request: Request) throws -> SalesInvoiceFormat? {
    guard let name = request.uri.queryParameters["format"].map(String.init), name != "json" else { return nil }
    guard let format = SalesInvoiceFormat(rawValue: name) else {
      throw Problem.badRequest("format is \"\(name.excerpt)\"; allowed: json, html, xml")
    }
    return format
  }

  /// The invoice that a path names by its number, or by the first digits of its id.
  private func findInvoice(_ context: BasicRequestContext, _ ledger: LedgerRuntime) async throws -> FiledInvoice {
    let text = try context.parameters.require("invoice")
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
    let headers: HTTPFields = [
      .contentType: "\(mediaType); charset=utf-8",
      .contentDisposition: "attachment; filename=\(invoice.number).\(format.rawValue)",
    ]
    return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(string: text + "\n")))
  }
}
