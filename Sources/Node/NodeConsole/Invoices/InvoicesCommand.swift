import Market
import NodeAPI

/// A parsed line about invoices. An invoice is named by its number or by its id.
public enum InvoicesCommand: Hashable, Sendable {
  /// `invoices html INVOICE` or `invoices xml INVOICE`.
  case export(invoice: String, SalesInvoiceFormat)
  /// `invoices cancel INVOICE`.
  case cancel(invoice: String)
}

struct InvoicesDeclaration: CommandDeclaration {
  private static let actions = ["issue", "html", "xml", "cancel"]

  let name = "invoices"
  let usage = "invoices [NODE | issue … | html … | xml … | cancel …]"
  let summary = "List, issue, export and cancel invoices."
  let details = """
    An invoice or credit note is sent to the customer's node, and cannot be changed
    once it is issued.

      invoices [NODE]             list the invoices you have issued and received
      invoices issue NODE MONTH   issue the month's invoice, unless it exists
        … supplement              also bill what has changed since it was issued
      invoices html INVOICE       print it as a web page
      invoices xml INVOICE        print it as EN 16931 XML
      invoices cancel INVOICE     cancel it, so that you can issue it again

    INVOICE is a number or an id from the list. MONTH is in UTC.

    Example: invoices issue 7f3a 2026-12
    """

  func parse(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    guard let word = reader.upcoming else { return list(node: nil) }
    if word.isLowercaseHexadecimal { return list(node: try parser.nodeID(&reader)) }
    if reader.accept("issue") { return try issue(&reader, with: parser) }
    if reader.accept("cancel") { return .invoices(.cancel(invoice: try invoice(&reader))) }

    let action = try reader.next("an action")
    guard let format = SalesInvoiceFormat(rawValue: word) else {
      throw reader.failure(.unknownWord(action, allowed: Self.actions))
    }
    return .invoices(.export(invoice: try invoice(&reader), format))
  }

  func complete(after arguments: [String], with completion: CommandCompletion) -> [String] {
    if arguments.isEmpty { return Self.actions }
    return arguments.first == "issue" && arguments.count == 3 ? ["supplement"] : []
  }

  private func list(node: String?) -> Command {
    .call(API.salesInvoices, query: ["node": node]) { $0.invoices($1) }
  }

  private func issue(_ reader: inout WordReader, with parser: CommandParser) throws(CommandError) -> Command {
    let node = try parser.nodeID(&reader)
    let month = try reader.value("month", allowed: Month.allowed) { Month($0) == nil ? nil : $0 }
    let request = InvoiceRequest(month: month, supplement: reader.accept("supplement"))
    return .call(API.issueInvoices, node, body: request) { $0.issued($1, month: month) }
  }

  private func invoice(_ reader: inout WordReader) throws(CommandError) -> String {
    try reader.next("an invoice's number or id")
  }
}
