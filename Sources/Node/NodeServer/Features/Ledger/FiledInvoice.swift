import Accounts
import Invoicing
import NodeAPI
import NodeCrypto

/// An invoice or credit note, with its place in this node's accounts.
struct FiledInvoice: Sendable {
  let invoice: Invoice
  let id: Digest
  /// The other node's present key.
  let node: NodeID
  let seller: AccountSide
  let isCancelled: Bool

  var document: SalesInvoiceDocument {
    var amounts = SalesInvoiceDocument.Amounts(
      currency: invoice.currency, netCents: invoice.net.count, taxCents: invoice.taxAmount.count,
      totalCents: invoice.total.count, ledgerMicros: invoice.ledgerMicros)
    amounts.roundingCents = invoice.rounding?.count
    let otherParty = seller == .own ? invoice.customer : invoice.seller
    var document = SalesInvoiceDocument(
      id: id.hex, number: "\(invoice.number)", kind: invoice.kind == .invoice ? .invoice : .creditNote,
      direction: seller == .own ? .issued : .received, node: node.hex, name: otherParty.name, month: "\(invoice.month)",
      issueDate: "\(invoice.issueDate)", dueDate: "\(invoice.dueDate)", amounts: amounts, isCancelled: isCancelled)
    switch invoice.relation {
    case .corrects(let earlier): document.corrects = "\(earlier.number)"
    case .cancels(let earlier): document.cancels = "\(earlier.number)"
    case nil: break
    }
    return document
  }
}

extension AccountCore {
  /// What this node has issued to and received from one node, or with nil all nodes, the oldest first.
  func filedInvoices(with only: NodeID?) -> [FiledInvoice] {
    var filed: [FiledInvoice] = []
    for node in only.map({ [$0] }) ?? counterparties {
      for seller in AccountSide.allCases {
        let history = invoices(with: node, by: seller)
        filed += history.invoices.map {
          FiledInvoice(invoice: $0, id: $0.id, node: node, seller: seller, isCancelled: history.isCancelled($0))
        }
      }
    }
    return filed.sorted { left, right in
      (left.invoice.issueDate, left.invoice.number, left.id) < (right.invoice.issueDate, right.invoice.number, right.id)
    }
  }
}
