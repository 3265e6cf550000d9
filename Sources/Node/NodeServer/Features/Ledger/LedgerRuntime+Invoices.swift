import Accounts
import Invoicing
import Market
import NodeAPI
import NodeCrypto

extension LedgerRuntime {
  /// Issues what an order adds to a customer's invoices, and answers once that is on disk.
  func issue(_ order: InvoiceOrder, to customer: NodeID) async throws -> InvoicingResultDocument {
    // A connected customer first states its present details, and returns any invoice that this node lacks.
    await ask([customer], opens: false)
    let newIDs = try perform { accounts in
      do throws(InvoiceRefusal) {
        let invoices = try accounts.newInvoices(to: customer, order, now: clock.now)
        return ([.issue(invoices)], invoices.map(\.id))
      } catch {
        throw Problem.notNow("The invoice cannot be issued", error.text(about: customer))
      }
    }
    return try await whenStored("the invoice") { accounts in
      let issued = accounts.filedInvoices(with: customer).filter { $0.seller == .own }
      guard Set(issued.map(\.id)).isSuperset(of: newIDs) else { return nil }
      let shown = issued.filter { $0.invoice.month == order.month || newIDs.contains($0.id) }
      return InvoicingResultDocument(
        invoices: shown.map(\.document), newIds: newIDs.map(\.hex),
        unbilledMicros: accounts.unbilledMicros(to: customer, in: order.month))
    }
  }
}

extension InvoiceOrder {
  fileprivate var month: Month {
    switch self {
    case .month(let month, _): month
    case .cancellation(let invoice): invoice.month
    }
  }
}

extension InvoiceRefusal {
  fileprivate func text(about customer: NodeID) -> String {
    let remedy = "check your own records, then run: accept \(customer.short())"
    switch self {
    case .inDoubt(let doubt):
      return "\(doubt.text(about: customer)). Wait for that node, or \(remedy)"
    case .invoicing(let error):
      return error.description
    }
  }
}
