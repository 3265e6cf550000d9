import NodeAPI
import NodeClient

/// Invoices and credit notes.
extension CommandInterpreter {
  func perform(_ command: InvoicesCommand, _ text: DocumentText) async throws(NodeClientError) -> CommandResult {
    switch command {
    case .list(let node):
      return show(try await client.call(.salesInvoices(node: node)), text.invoices)
    case .issue(let node, let request):
      return show(try await client.call(.issueInvoices(node, request))) { text.issued($0, month: request.month) }
    case .export(let invoice, let format):
      let file = try await client.file(ofInvoice: invoice, as: format)
      // Printing adds the final line break again.
      return show([format.rawValue: file]) { _ in file.hasSuffix("\n") ? String(file.dropLast()) : file }
    case .cancel(let name):
      let invoice = try await client.call(.salesInvoice(name))
      if let question, invoice.direction == .issued, await !question(text.cancellationQuestion(invoice)) {
        return CommandResult(failure: "Nothing was cancelled.", isSuccess: false)
      }
      return show(try await client.call(.cancelInvoice(invoice.id)), text.cancelled)
    }
  }
}
