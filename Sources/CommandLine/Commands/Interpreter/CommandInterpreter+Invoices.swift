import CommandSupport
import NodeAPI
import NodeClient
import NodeConsole

/// Invoices and credit notes.
extension CommandInterpreter {
  func perform(_ command: InvoicesCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .export(let invoice, let format):
      let file = try await client.text(API.salesInvoice, invoice, query: ["format": format.rawValue])
      // Printing adds the final line break again.
      return show([format.rawValue: file]) { _ in file.hasSuffix("\n") ? String(file.dropLast()) : file }
    case .cancel(let name):
      let invoice = try await client.call(API.salesInvoiceDocument, name)
      if let question, invoice.direction == .issued, await !question(text.cancellationQuestion(invoice)) {
        return .declined("Nothing was cancelled.")
      }
      return show(try await client.call(API.cancelInvoice, invoice.id), text.cancelled)
    }
  }
}
