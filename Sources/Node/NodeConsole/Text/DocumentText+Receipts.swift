import Market
import NodeAPI

extension DocumentText {
  /// The list that `receipts` shows.
  public static func receipts(
    _ receipts: [ReceiptDocument], scope: ListScope, time: TimeText, colours: Bool, width: Int? = nil
  ) -> String {
    guard !receipts.isEmpty else {
      return scope == .mine
        ? "You have no receipts yet. You get one when both sides have signed a trade. "
          + "Run `trades` to see those in progress."
        : "No recent receipts are known. Run `book` to see the market."
    }
    var table = TextTable(
      [
        "TRADE", "CLASS", .init("GPUS", .right), .init("PRICE", .decimal), .init("TOTAL", .decimal), "CURRENCY", "FROM",
        "TO", "PROVIDER", "BUYER", "SIGNED", "PURCHASE",
      ], spare: ["SIGNED", "PURCHASE", "BUYER", "PROVIDER", "TO", "CURRENCY"])
    for document in receipts.reversed() {
      let lease = document.decoded
      table.append([
        .init(short(lease.trade), .cyan), .init(lease.gpuClass), .init(lease.gpus),
        .price(lease.priceMicros), .price(lease.totalMicros), .init(lease.currency), .init(time.short(lease.startMs)),
        .init(time.short(lease.endMs)), .init(short(lease.provider)), .init(short(lease.buyer)),
        .init(time.short(lease.confirmedMs ?? lease.acceptedMs)),
        .init(lease.purchase.map(short) ?? ""),
      ])
    }
    return table.render(colours: colours, width: width)
  }

  /// A line for each receipt of some files, and the sum where there is more than one.
  public static func verdicts(_ verdicts: [ReceiptVerdict], time: TimeText, colours: Bool) -> String {
    var lines = verdicts.map { verdict($0, time: time, colours: colours) }
    if verdicts.count > 1 { lines.append(sum(ReceiptSum(verdicts))) }
    return lines.joined(separator: "\n")
  }

  /// The line for one receipt.
  public static func verdict(_ verdict: ReceiptVerdict, time: TimeText, colours: Bool) -> String {
    let file = verdict.file.map { "\(TerminalText.clean($0)) " } ?? ""
    let valid = "\(TextStyle.green.apply(to: "valid", colours: colours))    \(file)"
    if let invoice = verdict.invoice {
      let text =
        "statement \(invoice.month) of \(short(invoice.issuer)): \(counted(invoice.lines, "line")), "
        + "\(Decimal.format(micros: invoice.grossMicros)) \(invoice.currency) charged, \(Decimal.format(micros: invoice.paidMicros)) paid"
      return valid + TerminalText.clean(text)
    }
    if let summary = verdict.evidence { return valid + evidence(summary, colours: colours) }
    if let report = verdict.shed { return valid + "signed by \(short(report.node))\n" + shed(report, time: time) }
    let fraud = verdict.fraud.map { Self.verdict($0, verdict.receipt, time: time) }
    if let text = fraud ?? verdict.brokenLease.map({ Self.verdict($0, time: time) }) {
      return valid + TerminalText.clean(text)
    }
    guard let lease = verdict.decoded, verdict.valid else {
      let why = TerminalText.clean(verdict.error ?? "")
      return "\(TextStyle.red.apply(to: "invalid", colours: colours))  \(file)receipt \(verdict.receipt): \(why)"
    }
    let window = time.short(from: lease.startMs, to: lease.endMs)
    let total = "\(Decimal.format(micros: lease.totalMicros)) \(lease.currency)"
    let text =
      "trade \(short(lease.trade)): \(lease.gpus) x \(lease.gpuClass), \(window), \(total), "
      + "provider \(short(lease.provider)), buyer \(short(lease.buyer))"
      + (lease.purchase.map { ", one of \(lease.purchaseLegs ?? 0) legs of purchase \(short($0))" } ?? "")
    let handovers = (verdict.handovers ?? []).map {
      "; key \(short($0.key)) was handed over to \(short($0.successor)) \(time.short($0.handedOverMs))"
    }.joined()
    return valid + TerminalText.clean(text + handovers)
  }

  /// The line under the receipts: `3 receipts: 2 valid, 1 invalid; 25.20 USD for 12.00 GPU-hours`.
  public static func sum(_ sum: ReceiptSum) -> String {
    if sum.brokenLeases > 0, sum.valid + sum.invalid == 0 {
      return "\(sum.frauds + sum.brokenLeases) proofs, all valid"
    }
    if sum.frauds > 0, sum.valid + sum.invalid == 0 { return "\(sum.frauds) proofs of fraud, all valid" }
    let repeated = sum.repeated > 0 ? ", \(sum.repeated) of them repeated" : ""
    let counts = "\(sum.valid + sum.invalid) receipts: \(sum.valid) valid\(repeated), \(sum.invalid) invalid"
    guard sum.valid > 0 else { return counts }
    let totals = sum.micros.sorted { $0.key < $1.key }.map { currency, micros in
      "\(Decimal.format(micros: micros)) \(TerminalText.clean(currency))"
    }
    let hours = Decimal.format(micros: sum.gpuSeconds * Int128(Decimal.microsPerUnit) / 3600)
    return "\(counts); \(totals.joined(separator: " and ")) for \(hours) GPU-hours"
  }
}
