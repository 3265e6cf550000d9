import Market
import Wire

extension InvoiceLine {
  /// A line for an unbilled item, without its net amount. A credit note's line states a reduction as a positive amount.
  init(billing item: BillableItem) {
    let sign = item.micros.signum()
    self.init(
      month: item.month,
      item: item.item,
      gpuSeconds: max(0, item.gpuSeconds.scaled(by: sign, over: 1)),
      ledgerMicros: Int64(clamping: item.micros.magnitude),
      net: Cents(0))
  }
}

extension [InvoiceLine] {
  /// The room for lines in one document. All other fields and the added lines together take less than 3,600 bytes.
  private static var maximumBytes: Int { Invoice.maximumBytes - 3600 }
  /// What a line's tag, length and net amount add to its encoding, at most.
  private static var overheadBytes: Int { 10 }

  /// The lines in batches that each fit in one document, along with the lines that say how to pay.
  func batched() -> [[InvoiceLine]] {
    var batches: [[InvoiceLine]] = []
    var batch: [InvoiceLine] = []
    var batchBytes = 0
    for line in self {
      let lineBytes = line.wire.encoded().count + Self.overheadBytes
      let hasMostLines = batch.count == Invoice.maximumLines - Invoice.maximumAddedLines
      let isFull = hasMostLines || batchBytes + lineBytes > Self.maximumBytes
      if isFull, !batch.isEmpty {
        batches.append(batch)
        batch = []
        batchBytes = 0
      }
      batch.append(line)
      batchBytes += lineBytes
    }
    return batch.isEmpty ? batches : batches + [batch]
  }

  /// What the lines bill together, in micro-units with tax.
  func checkedLedgerMicros() throws(InvoicingError) -> Int64 {
    let sum = reduce(Int128(0)) { $0 + Int128($1.ledgerMicros) }
    guard let ledgerMicros = Int64(exactly: sum), ledgerMicros <= Invoice.maximumMicros else {
      let allowed = "at most \(Decimal.format(micros: Invoice.maximumMicros))"
      throw .invalid(.field("the total", value: Decimal.format(micros: sum), allowed: allowed))
    }
    return ledgerMicros
  }

  /// The lines with net amounts that, with tax added, come as close as possible to a total.
  ///
  /// Prices include tax, but EN 16931 derives the tax from the net total. One more cent of net adds one or two cents to
  /// the total, so some totals cannot be reached, and the nearest one is at most a cent away.
  func priced(tax: TaxTreatment, total: Cents) throws(InvoicingError) -> [InvoiceLine] {
    let ledgerMicros = try checkedLedgerMicros()
    let netTotal = Self.netTotal(nearest: Int64(clamping: total.micros), tax: tax)

    // Rounding the running sum, not each line, makes the lines add up to the net total exactly.
    var runningMicros: Int64 = 0
    var runningCents: Int64 = 0
    return map { line in
      runningMicros += line.ledgerMicros
      let centsSoFar = netTotal.count.scaled(by: runningMicros, over: ledgerMicros)
      var priced = line
      priced.net = Cents(centsSoFar - runningCents)
      runningCents = centsSoFar
      return priced
    }
  }

  private static func netTotal(nearest grossMicros: Int64, tax: TaxTreatment) -> Cents {
    func distance(_ net: Cents) -> UInt128 { ((net + tax.amount(on: net)).micros - Int128(grossMicros)).magnitude }
    let estimate = tax.net(of: grossMicros) / Cents.microsPerCent
    let candidates = (Swift.max(0, estimate - 1)...estimate + 2).map { Cents($0) }
    return candidates.min { distance($0) < distance($1) } ?? Cents(estimate)
  }
}
