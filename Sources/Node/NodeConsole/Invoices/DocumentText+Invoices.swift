import Market
import NodeAPI

/// Invoices and credit notes.
extension DocumentText {
  /// The list that `invoices` shows.
  public func invoices(_ invoices: [SalesInvoiceDocument]) -> String {
    guard !invoices.isEmpty else { return "No invoices yet. To issue one: invoices issue NODE MONTH" }
    let labels: [TextTable.Column] = [.init("NUMBER"), .init("ID"), .init("DATE"), .init("MONTH"), .init("PARTY")]
    let figures = ["NET", "TAX", "TOTAL"].map { TextTable.Column($0, .decimal) }
    var table = TextTable(labels + figures + [.init("NOTE")], spare: ["NET", "TAX", "DATE", "ID", "MONTH"])
    let uses = Dictionary(grouping: invoices, by: \.placeInSeries)
    for invoice in invoices {
      let party = "\(invoice.direction == .issued ? "to" : "from") \(invoice.name.prefix(24))"
      let amounts = [invoice.amounts.netCents, invoice.amounts.taxCents, invoice.roundedTotalCents]
      let sign: Int64 = invoice.kind == .invoice ? 1 : -1
      var row: [TextTable.Cell] = [.init(invoice.number, .cyan), .init(Self.short(invoice.id))]
      row += [.init(invoice.issueDate), .init(invoice.month), .init(party)]
      row += amounts.map { .init(Self.decimal(cents: sign * $0)) }
      let isDuplicate = uses[invoice.placeInSeries, default: []].count > 1
      let remarks = [invoice.remark, isDuplicate ? "number used twice" : nil].compactMap { $0 }
      table.append(row + [.init(remarks.joined(separator: "; "), .yellow)])
    }
    let legend = "In \(currency); credit notes are negative. To print one: invoices html ID"
    return render(table, notes: [legend])
  }

  /// What `invoices issue` has done.
  public func issued(_ result: InvoicingResultDocument, month: String) -> String {
    guard let node = result.invoices.first?.node else {
      return "Nothing to invoice for \(month). Only sales that both nodes have signed are billed."
    }
    let newNumbers = result.invoices.filter { result.newIds.contains($0.id) }.map(\.number)
    let headline = newNumbers.isEmpty ? "Nothing new for \(month)." : "Issued \(newNumbers.joined(separator: ", "))."
    var lines = [headline, invoices(result.invoices)]
    if result.unbilledMicros != 0 {
      lines.append(
        "The month's total has changed by \(money(result.unbilledMicros)) since then. "
          + "A later invoice will include that."
      )
      lines.append("To bill it now: invoices issue \(Self.short(node)) \(month) supplement")
    }
    return lines.joined(separator: "\n")
  }

  /// What `invoices cancel` has done.
  public func cancelled(_ result: InvoicingResultDocument) -> String {
    let cancellations = result.invoices.filter { result.newIds.contains($0.id) }
    guard let node = cancellations.first?.node else { return "It is already cancelled.\n" + invoices(result.invoices) }
    let headline = "Cancelled \(cancellations.compactMap(\.cancels).joined(separator: ", "))."
    let months = Set(cancellations.map(\.month)).sorted()
    let hints = months.map { "To replace it: invoices issue \(Self.short(node)) \($0)" }
    return ([headline, invoices(result.invoices)] + hints).joined(separator: "\n")
  }

  /// The question that a person answers before an invoice is cancelled.
  public func cancellationQuestion(_ invoice: SalesInvoiceDocument) -> String {
    let total = "\(Self.decimal(cents: invoice.roundedTotalCents)) \(invoice.amounts.currency)"
    return TerminalText.clean("Cancel \(invoice.number) to \(invoice.name), for \(total)?")
  }

  private static func decimal(cents: Int64) -> String { Decimal.format(micros: Int128(cents) * 10_000) }
}

extension SalesInvoiceDocument {
  /// The same for two documents only if their seller has lost the first one and issued its number again.
  fileprivate var placeInSeries: [String] { [direction.rawValue, node, number] }

  fileprivate var roundedTotalCents: Int64 { amounts.totalCents + (amounts.roundingCents ?? 0) }

  fileprivate var remark: String? {
    if isCancelled { return "cancelled" }
    if let cancels { return "cancels \(cancels)" }
    return corrects.map { "corrects \($0)" }
  }
}
