import Market
import NodeCrypto
import Records

/// Makes a seller's next invoices and credit notes for one customer.
///
/// It only computes them. They count as issued once the caller has signed and stored them.
public struct InvoiceIssuer: Sendable {
  /// What to do when the month is already invoiced.
  public enum Mode: Sendable {
    /// Issue nothing. Later changes go on the documents of a later month.
    case once
    /// Issue further documents for what has changed since.
    case supplement
  }

  private let settings: InvoiceSettings
  private let seller: NodeID
  private let customer: Customer
  private let currency: String
  private let bankAccount: BankAccount?
  private let today: CalendarDate
  private let firstNumber: InvoiceNumber
  private var history: InvoiceHistory
  /// What the customer has paid of the sales on each line.
  private var paidMicros: [LineKey: Int128] = [:]

  /// An issuer that continues a customer's history.
  ///
  /// - Parameters:
  ///   - seller: the seller's present key, which will sign the documents.
  ///   - currency: the market's currency.
  ///   - bankAccount: the seller's account, for the invoices that have an amount due.
  ///   - history: everything that the seller has issued to this customer, under any of their keys.
  ///   - otherSeries: the number series of the seller's other customers, which a new series must differ from.
  /// - Throws: if the history has a gap, or a date after today.
  public init(
    settings: InvoiceSettings, seller: NodeID, customer: Customer, currency: String, bankAccount: BankAccount? = nil,
    history: InvoiceHistory, otherSeries: Set<String>, today: CalendarDate
  ) throws(InvoicingError) {
    if let gap = history.firstGap { throw .missingInvoice(gap) }
    if let latest = history.invoices.last?.issueDate, latest > today {
      throw .clockBehind(today: today, latest: latest)
    }
    self.settings = settings
    self.seller = seller
    self.customer = customer
    self.currency = currency
    self.bankAccount = bankAccount
    self.history = history
    self.today = today

    // Anyone can make two keys that start with the same 12 digits.
    let digits = customer.node.hex.uppercased()
    let candidates = InvoiceNumber.seriesLengths.map { String(digits.prefix($0)) }
    let unused = candidates.first { candidate in !otherSeries.contains { $0.hasPrefix(candidate) } }
    firstNumber = InvoiceNumber(firstFor: history.invoices.first?.number.series ?? unused ?? digits, from: seller)
  }

  /// The new documents for a month: invoices for what is not yet billed, then credit notes for reductions.
  ///
  /// They also cover changes to earlier months that are already invoiced. An earlier month that was never invoiced is
  /// left alone, because the seller may have billed it some other way.
  ///
  /// - Parameter sales: all of the account's sales and corrections, whether they are billed or not.
  /// - Returns: nothing if there is nothing to bill, or if the month is invoiced and the mode is ``Mode/once``.
  public func invoices(for month: Month, sales: [BillableItem], mode: Mode) throws(InvoicingError) -> [Invoice] {
    guard month <= today.month else { throw .futureMonth(month) }
    let invoicedMonths = history.invoicedMonths
    if mode == .once, invoicedMonths.contains(month) { return [] }

    let items = history.unbilled(of: sales).filter { item in
      item.month == month || (item.month < month && invoicedMonths.contains(item.month))
    }
    var issuer = self
    for sale in sales where sale.micros > sale.dueMicros {
      issuer.paidMicros[LineKey(month: sale.month, item: sale.item), default: 0] += Int128(sale.micros - sale.dueMicros)
    }
    try issuer.bill(items.filter { $0.micros > 0 }, in: month)
    try issuer.credit(items.filter { $0.micros < 0 }, in: month)
    return issuer.documents(since: history)
  }

  /// The documents that cancel one of the history, along with the credit notes that correct it.
  ///
  /// What they billed counts as unbilled again, so issuing their months again replaces them.
  ///
  /// - Returns: nothing if the document is already cancelled.
  public func cancellations(of invoice: Invoice) throws(InvoicingError) -> [Invoice] {
    guard !invoice.isCancellation else { throw .cancellationIsFinal(invoice.number) }
    guard !history.isCancelled(invoice) else { return [] }
    let correction = Invoice.Relation.corrects(invoice.reference)
    let creditNotes = history.inForce.filter { $0.relation == correction }

    var issuer = self
    for cancelled in creditNotes + [invoice] {
      var cancellation = successor(of: cancelled)
      cancellation.kind = cancelled.kind.opposite
      cancellation.relation = .cancels(cancelled.reference)
      try issuer.append(cancellation)
    }
    return issuer.documents(since: history)
  }

  // MARK: Invoices and credit notes

  private mutating func bill(_ items: [BillableItem], in month: Month) throws(InvoicingError) {
    guard !items.isEmpty else { return }
    try append(items, to: draft(.invoice, for: month))
  }

  /// Issues a credit note for each invoice that the reductions apply to, with the tax that this invoice charged.
  private mutating func credit(_ reductions: [BillableItem], in month: Month) throws(InvoicingError) {
    guard !reductions.isEmpty else { return }
    let invoices = history.inForce.filter { $0.kind == .invoice && $0.month <= month }
    guard let latest = invoices.indices.last else {
      try append(reductions, to: draft(.creditNote, for: month))
      return
    }

    var billedBy: [LineKey: Int] = [:]
    for (index, invoice) in invoices.enumerated() {
      for line in invoice.lines { billedBy[LineKey(month: line.month, item: line.item)] = index }
    }
    // A correction in the account does not name a lease, so it applies to the latest invoice.
    let groups = Dictionary(grouping: reductions) { billedBy[LineKey(month: $0.month, item: $0.item)] ?? latest }
    for (index, items) in groups.sorted(by: { $0.key < $1.key }) {
      var creditNote = successor(of: invoices[index])
      creditNote.kind = .creditNote
      creditNote.month = month
      creditNote.relation = .corrects(invoices[index].reference)
      try append(items, to: creditNote)
    }
  }

  /// A document without lines that follows the present settings.
  private func draft(_ kind: Invoice.Kind, for month: Month) throws(InvoicingError) -> Invoice {
    let sellerParty = try settings.sellerParty(node: seller)
    let customerParty = try settings.party(for: customer)
    let tax = try settings.taxTreatment(for: customer)
    if tax == .reverseCharge {
      if sellerParty.country.isInEU, sellerParty.vatNumber == nil {
        throw .sellerVATNumberRequired(prefix: sellerParty.country.vatPrefix)
      }
      if customerParty.vatNumber == nil {
        throw .customerVATNumberRequired(customer: customer.node, prefix: customerParty.country.vatPrefix)
      }
    }
    let exchangeRate = tax.basisPoints > 0 ? try settings.exchangeRate(from: currency, in: month) : nil
    return Invoice(
      kind: kind, number: firstNumber, month: month, issueDate: today, dueDate: today, currency: currency,
      seller: sellerParty, customer: customerParty, tax: tax, exchangeRate: exchangeRate, relation: nil, lines: [],
      note: settings.note)
  }

  /// A copy of an earlier document between the keys that the two nodes have now.
  private func successor(of earlier: Invoice) -> Invoice {
    var document = earlier
    document.prepaid = nil
    document.annotate(rounding: earlier.rounding, bankAccount: nil)
    document.seller.node = seller
    document.customer.node = customer.node
    return document
  }

  // MARK: Amounts

  /// The document with its net amounts, and with what it asks the customer to pay.
  ///
  /// `pay` rounds a debt up to cents. The amount due is chosen so that all open documents together ask for the same.
  private func priced(_ draft: Invoice) throws(InvoicingError) -> Invoice {
    let ledgerMicros = try draft.lines.checkedLedgerMicros()
    var extended = history
    extended.append(draft)
    let openBefore = history.openMicros(paid: paidMicros)
    let openAfter = extended.openMicros(paid: paidMicros)

    let change = Cents(roundingUp: openAfter) - amountAsked(forOpen: openBefore)
    let due = Cents(openAfter == openBefore ? 0 : max(0, draft.kind.sign * change.count))
    let hasPayment = draft.kind == .invoice && openAfter - openBefore < ledgerMicros
    let billed = Cents(roundingUp: ledgerMicros + history.roundingCarryMicros)
    let wantedTotal = hasPayment ? max(due, billed) : due

    var document = draft
    document.lines = try draft.lines.priced(tax: draft.tax, total: wantedTotal)
    let asksForPayment = draft.kind == .invoice && due.count > 0
    document.annotate(rounding: wantedTotal - document.total, bankAccount: asksForPayment ? bankAccount : nil)
    document.prepaid = wantedTotal - due
    return document
  }

  /// What the documents so far still ask for, given the part of their amounts that is open.
  private func amountAsked(forOpen openMicros: Int64) -> Cents {
    let asked = Cents((openMicros - history.roundingCarryMicros).scaled(by: 1, over: Cents.microsPerCent))
    guard !paidMicros.isEmpty else { return asked }
    // A wallet pays exact amounts, which settles a document without what was added to round it.
    return openMicros == 0 ? Cents(0) : min(asked, Cents(roundingUp: openMicros))
  }

  // MARK: Numbering

  /// Adds as many documents like `template` as the items need.
  private mutating func append(_ items: [BillableItem], to template: Invoice) throws(InvoicingError) {
    for lines in items.map(InvoiceLine.init(billing:)).batched() {
      var document = template
      document.lines = lines
      try append(priced(document))
    }
  }

  /// Numbers and dates a document, and adds it to the history.
  private mutating func append(_ draft: Invoice) throws(InvoicingError) {
    var document = draft
    document.number = history.nextNumber ?? firstNumber
    document.issueDate = today
    document.dueDate = document.kind == .invoice ? today.adding(days: settings.dueDays) : today
    do {
      // Decoding applies the customer's checks, so nothing is issued that its node would refuse.
      history.append(try Invoice(decoding: document.encoded()))
    } catch {
      throw .invalid(error)
    }
  }

  private func documents(since earlier: InvoiceHistory) -> [Invoice] {
    Array(history.invoices.dropFirst(earlier.invoices.count))
  }
}
