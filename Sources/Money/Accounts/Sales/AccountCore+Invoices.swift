import Invoicing
import Market
import NodeCrypto
import Payments
import Settlement

/// What the owner wants to issue to a customer.
public enum InvoiceOrder: Sendable {
  /// The invoices and credit notes for a month.
  case month(Month, InvoiceIssuer.Mode)
  /// The cancellation of a document that this node has issued.
  case cancellation(of: Invoice)
}

/// Why an account does not allow issuing an invoice.
public enum InvoiceRefusal: Error, Equatable, Sendable {
  /// After a restore, sales or invoices may be missing.
  case inDoubt(Doubt)
  /// A setting is missing, or the request is not possible.
  case invoicing(InvoicingError)
}

/// Sales and invoices.
extension AccountCore {
  /// One owner's sales in the account with a node.
  ///
  /// An entry has the tax rate at which it was invoiced. Until then it has the rate that an invoice would have now, or
  /// the seller's usual rate if that cannot be decided yet.
  ///
  /// - Complexity: O(n log n) in the account's entries.
  public func sales(with node: NodeID, by seller: AccountSide) -> [SalesEntry] {
    let expectedBasisPoints = expectedTaxBasisPoints(with: node, of: seller)
    var entries = journal(of: node).sales(by: seller, policy.rules, claims: claims)
    let invoiced = invoices(with: node, by: seller).taxTreatments(of: entries.map(\.billableItem))
    for index in entries.indices {
      entries[index].taxBasisPoints = invoiced[index]?.basisPoints ?? expectedBasisPoints
    }
    return entries
  }

  private func expectedTaxBasisPoints(with node: NodeID, of seller: AccountSide) -> Int64 {
    guard seller == .other else {
      return (try? policy.invoicing.taxTreatment(for: customer(node)))?.basisPoints ?? policy.business.taxBasisPoints
    }
    var theirs = InvoiceSettings()
    theirs.seller = customer(node).stated
    theirs.taxBasisPoints = conditions(of: node)?.business.taxBasisPoints ?? 0
    let treatment = try? theirs.taxTreatment(for: Customer(node: own, stated: policy.invoicing.seller))
    return treatment?.basisPoints ?? theirs.taxBasisPoints
  }

  /// What one owner has earned in the account with a node, and how much of that is paid.
  public func revenue(with node: NodeID, by seller: AccountSide) -> Revenue {
    let journal = journal(of: node)
    let pending = pendingClaimMicros(with: presentKey(of: node))
    var claimed = Revenue.Claims(pendingMicros: seller == .own ? pending.incoming : pending.outgoing)
    for (charge, files) in seller == .own ? claimedSales(in: journal) : [] {
      let sale = charge.sale
      if files.contains(where: { $0.claim.kind != .share }) { claimed.resales.insert(sale.trade) }
      claimed.reportedMicros[sale.trade] = files.flatMap { $0.reports(of: sale) }.map(\.paidMicros).max()
    }
    let entries = journal.sales(by: seller, policy.rules, claims: claims)
    return Revenue(of: seller, in: journal, entries: entries, claims: claimed, policy.rules)
  }

  /// The invoices and credit notes that one owner has issued in the account with a node, as far as they are on disk.
  public func invoices(with node: NodeID, by seller: AccountSide) -> InvoiceHistory {
    history(of: journal(of: node).invoices.values, by: seller)
  }

  /// Who another owner says it is: in its conditions if it buys from this node, and otherwise on its latest invoice.
  public func business(of node: NodeID) -> Business {
    var business = conditions(of: node)?.business ?? Business()
    let received = business.name.isEmpty ? journal(of: node).invoices.values.filter { side(of: $0) == .other } : []
    guard let seller = received.max(by: { ($0.issueDate, $0.seller.name) < ($1.issueDate, $1.seller.name) })?.seller
    else { return business }
    business.name = seller.name
    business.address = seller.address
    business.taxID = seller.taxID
    return business
  }

  /// What this node's sales to a customer in a month exceed its invoices by, in micro-units with tax.
  public func unbilledMicros(to node: NodeID, in month: Month) -> Int64 {
    let unbilled = invoices(with: node, by: .own).unbilled(of: billableItems(of: node))
    return unbilled.filter { $0.month == month }.sum(\.micros)
  }

  /// The documents that an order adds, without signing them. There are none if it has been carried out before.
  public func newInvoices(to node: NodeID, _ order: InvoiceOrder, now: Timestamp) throws(InvoiceRefusal) -> [Invoice] {
    guard let account = accounts[presentKey(of: node)] else { return [] }
    if let doubt = doubt(about: account) { throw .inDoubt(doubt) }

    let otherInvoices = accounts.values.filter { $0.node != account.node }.flatMap(\.record.invoices)
    let otherSeries = Set(otherInvoices.filter { side(of: $0) == .own }.map(\.number.series))
    do {
      // The record also has the invoices that are still being written, whose numbers are taken.
      let issuer = try InvoiceIssuer(
        settings: policy.invoicing, seller: own, customer: customer(node), currency: currency,
        bankAccount: bankAccountForInvoices, history: history(of: account.record.invoices, by: .own),
        otherSeries: otherSeries, today: CalendarDate(of: now))
      switch order {
      case .month(let month, let mode):
        return try issuer.invoices(for: month, sales: billableItems(of: node), mode: mode)
      case .cancellation(let invoice): return try issuer.cancellations(of: invoice)
      }
    } catch {
      throw .invoicing(error)
    }
  }

  /// Signs documents for one customer. They are written together, so a crash leaves no month half invoiced.
  mutating func issue(_ invoices: [Invoice], now: Timestamp, into effects: inout [AccountEffect]) {
    guard let node = invoices.first?.customer.node else { return }
    for invoice in invoices {
      accounts[node]?.add(.invoice(invoice.signed(by: identity, network: network)), isOwn: true)
    }
    proceed(node, now: now, into: &effects)
  }

  /// An invoice is in the market's currency, so an account that takes it comes first.
  private var bankAccountForInvoices: BankAccount? {
    let transfers = policy.methods.filter(\.isBankTransfer)
    guard let method = transfers.first(where: { $0.currency == currency }) ?? transfers.first else { return nil }
    return BankAccount(method.iban.map { .iban($0) } ?? .details(method.address), holder: method.holder)
  }

  private func side(of invoice: Invoice) -> AccountSide { ownKeys.contains(invoice.seller.node) ? .own : .other }

  private func history(of invoices: some Sequence<Invoice>, by seller: AccountSide) -> InvoiceHistory {
    InvoiceHistory(invoices.filter { side(of: $0) == seller })
  }

  private func billableItems(of node: NodeID) -> [BillableItem] {
    revenue(with: node, by: .own).billableItems
  }

  private func customer(_ node: NodeID) -> Customer {
    let key = presentKey(of: node)
    let formerKeys = accounts[key]?.keys.subtracting([key]).sorted() ?? []
    let business = conditions(of: key)?.business ?? Business()
    let stated = BusinessDetails(
      name: business.name, address: business.address, country: Country(business.country), taxID: business.taxID)
    return Customer(node: key, formerKeys: formerKeys, stated: stated)
  }
}
