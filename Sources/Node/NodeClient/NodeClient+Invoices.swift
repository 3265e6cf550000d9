import NodeAPI

extension APIRoute {
  /// `GET /v1/sales-invoices`, with all nodes or with one.
  public static func salesInvoices(node: String? = nil) -> Self where Answer == [SalesInvoiceDocument] {
    Self(target: "sales-invoices" + (node.map { "?node=\(NodeClient.percentEncoded($0))" } ?? ""))
  }

  /// `GET /v1/sales-invoices/{invoice}`.
  public static func salesInvoice(_ invoice: String) -> Self where Answer == SalesInvoiceDocument {
    Self(target: "sales-invoices/\(NodeClient.percentEncoded(invoice))")
  }

  /// `POST /v1/accounts/{node}/invoices`.
  public static func issueInvoices(_ node: String, _ request: InvoiceRequest) -> Self
  where Answer == InvoicingResultDocument {
    Self(target: "accounts/\(NodeClient.percentEncoded(node))/invoices", body: request)
  }

  /// `POST /v1/sales-invoices/{invoice}/cancel`.
  public static func cancelInvoice(_ invoice: String) -> Self where Answer == InvoicingResultDocument {
    Self(target: "sales-invoices/\(NodeClient.percentEncoded(invoice))/cancel", body: [String: String]())
  }
}

extension NodeClient {
  /// An invoice or credit note as a file: `GET /v1/sales-invoices/{invoice}?format=…`.
  public func file(ofInvoice invoice: String, as format: SalesInvoiceFormat) async throws(NodeClientError) -> String {
    let target = "/v1/sales-invoices/\(Self.percentEncoded(invoice))?format=\(format.rawValue)"
    return String(decoding: try await send(.GET, target), as: UTF8.self)
  }
}
