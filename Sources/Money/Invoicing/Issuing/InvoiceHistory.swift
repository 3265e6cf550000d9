import Market
import NodeCrypto

/// The invoices and credit notes that a seller has issued to one customer.
///
/// This is all the state that invoicing has. The next number, the months that are invoiced, the amounts that are billed
/// and the rounding that is carried forward all follow from the documents.
public struct InvoiceHistory: Sendable {
  /// The documents in the order in which they were issued.
  public private(set) var invoices: [Invoice]
  private var cancelledIDs: Set<Digest>

  /// A history from documents in any order.
  public init(_ invoices: some Sequence<Invoice>) {
    self.invoices = invoices.sorted { left, right in
      // Two documents share a number only if the seller lost the first one and did not know.
      if left.issueDate == right.issueDate, left.number == right.number { return left.id < right.id }
      return (left.issueDate, left.number) < (right.issueDate, right.number)
    }
    cancelledIDs = Set(self.invoices.filter(\.isCancellation).compactMap { $0.relation?.reference.id })
  }

  /// Whether a later document has cancelled this one.
  public func isCancelled(_ invoice: Invoice) -> Bool { !cancelledIDs.isEmpty && cancelledIDs.contains(invoice.id) }

  /// What the sales and the issued documents differ by, one item for each line that is still to be billed or credited.
  ///
  /// - Complexity: O(*n* log *n*) in the number of sales and issued lines.
  public func unbilled(of sales: [BillableItem]) -> [BillableItem] {
    let reversedLines = invoices.flatMap { invoice in
      invoice.lines.map { line in
        BillableItem(
          month: line.month,
          item: line.item,
          gpuSeconds: -invoice.kind.sign * line.gpuSeconds,
          micros: -invoice.kind.sign * line.ledgerMicros)
      }
    }
    return (sales + reversedLines).grouped()
  }

  /// The tax treatment under which each item was last billed; nil for an item that is on no document in force.
  public func taxTreatments(of items: [BillableItem]) -> [TaxTreatment?] {
    var treatments: [LineKey: TaxTreatment] = [:]
    for invoice in inForce {
      for line in invoice.lines { treatments[LineKey(month: line.month, item: line.item)] = invoice.tax }
    }
    return items.map { treatments[LineKey(month: $0.month, item: $0.item)] }
  }

  /// The months that are invoiced. A cancellation reopens its month until the month is issued again.
  var invoicedMonths: Set<Month> {
    var months: Set<Month> = []
    for invoice in invoices {
      if invoice.isCancellation {
        months.remove(invoice.month)
      } else {
        months.insert(invoice.month)
      }
    }
    return months
  }

  /// The documents that are neither cancelled nor cancellations.
  var inForce: [Invoice] { invoices.filter { !$0.isCancellation && !isCancelled($0) } }

  /// The billed amounts minus the totals that they were rounded to, in micro-units. The next document makes up for it.
  var roundingCarryMicros: Int64 {
    let carry = invoices.reduce(Int128(0)) { carry, invoice in
      carry + Int128(invoice.kind.sign) * (Int128(invoice.ledgerMicros) - invoice.roundedTotal.micros)
    }
    return Int64(clamping: carry)
  }

  /// The part of the billed amounts that is neither paid nor credited, in micro-units. Payments settle what was billed
  /// earlier first.
  ///
  /// - Parameter paidMicros: what the customer has paid of the sales on each line.
  func openMicros(paid paidMicros: [LineKey: Int128]) -> Int64 {
    var billedMicros: [LineKey: Int128] = [:]
    for invoice in invoices {
      for line in invoice.lines {
        billedMicros[LineKey(month: line.month, item: line.item), default: 0] +=
          Int128(invoice.kind.sign * line.ledgerMicros)
      }
    }
    let open = billedMicros.reduce(Int128(0)) { sum, billed in
      sum + billed.value - min(max(0, billed.value), paidMicros[billed.key] ?? 0)
    }
    return Int64(clamping: open)
  }

  /// The number after the last one; nil if a new series has to begin.
  var nextNumber: InvoiceNumber? {
    // Earlier versions named a series after the customer alone, so a seller's other nodes may have the same one.
    let customerDigits = invoices.first?.customer.node.hex.uppercased() ?? ""
    guard let series = invoices.map(\.number.series).first(where: { !customerDigits.hasPrefix($0) }) else { return nil }
    let sequences = invoices.map(\.number).filter { $0.series == series }.map(\.sequence)
    return InvoiceNumber(series: series, sequence: (sequences.max() ?? 0) + 1)
  }

  /// The first number that is missing before a later one of its series.
  var firstGap: InvoiceNumber? {
    var lastSequences: [String: Int] = [:]
    for number in invoices.map(\.number).sorted() {
      let expected = lastSequences[number.series, default: 0] + 1
      guard number.sequence <= expected else { return InvoiceNumber(series: number.series, sequence: expected) }
      lastSequences[number.series] = number.sequence
    }
    return nil
  }

  mutating func append(_ invoice: Invoice) {
    invoices.append(invoice)
    if case .cancels(let cancelled) = invoice.relation { cancelledIDs.insert(cancelled.id) }
  }
}
