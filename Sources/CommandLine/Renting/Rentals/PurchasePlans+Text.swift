import CommandSupport
import Market
import NodeAPI
import NodeConsole

/// Plans for a person.
extension PurchasePlans {
  /// Why nothing can be bought, with what to do.
  var failure: String {
    let why = reason ?? "nothing is available"
    let advice = "To see what is on offer: p2pnode book"
    guard !skipped.isEmpty else { return "\(why). \(advice)" }
    return why.hasSuffix(".") ? "\(why) No other machine fits your request. \(advice)" : why
  }

  static func showProgress(checked count: Int) {
    Terminal.write("Looking for a machine that works. Providers checked: \(count).", to: .error)
  }

  /// The machines as a table, and the providers that were passed over.
  func table(_ words: DocumentText) -> String {
    let columns: [TextTable.Column] = [
      .init("#"), .init("GPUS"), .init("CORES", .right), .init("RAM", .right), .init("DISK", .right), .init("REGION"),
      .init("FROM"), .init("SETUP", .right), .init("PER HOUR", .decimal), .init("TOTAL", .decimal), .init("PROVIDER"),
    ]
    var table = TextTable(columns, spare: ["PROVIDER", "REGION", "CORES", "DISK"])
    for (index, plan) in plans.enumerated() { table.append((["\(index + 1)"] + plan.cells(words)).map { .init($0) }) }
    let machines = table.render(colours: Terminal.showsColours(.error), width: Terminal.width(of: .error))
    let passedOver = skipped.prefix(3).compactMap(\.obstacle).map { TerminalText.clean("Skipped: \($0)") }
    let unusable =
      unusableProviders.map { ["Skipped as offline, unreachable or manual: \(counted($0, "provider"))."] } ?? []
    // The first plan's warnings follow the table anyway.
    let failed = plans.dropFirst().compactMap(\.quote.failureWarning)
    return ([machines] + passedOver + unusable + failed).joined(separator: "\n")
  }
}

extension PurchasePlan {
  /// Such as `from Mon 12:00 for 2h, at a total of 0.70 USD`.
  package func summary(_ words: DocumentText) -> String {
    let span = DurationText.format(terms.durationMs)
    let start = words.time.short(terms.startMs)
    guard !terms.isOpenEnded else {
      let end = words.time.short(terms.startMs + terms.durationMs)
      return "until you end it, or \(end) at the latest, for at most \(words.cost(terms.totalMicros))"
    }
    return "from \(start) for \(span), at a total of \(words.cost(terms.totalMicros))"
  }

  /// The notes and the warnings, one on each line.
  package var details: String { (notes + warnings).map(TerminalText.clean).joined(separator: "\n") }

  /// Nil if nothing has to be sent or fetched, which leaves the column out unless another plan needs it.
  private var setupText: String? {
    guard preparationMs == 0 else { return DurationText.brief(preparationMs) }
    return hasKeptDisk ? "kept" : nil
  }

  fileprivate func cells(_ words: DocumentText) -> [String] {
    let machine = quote.machine
    let tier = quote.interruptible == nil ? "" : ", interruptible"
    let texts = [
      "\(terms.gpus) x \(terms.gpuClass)\(tier)", machine?.text(of: .cores).map { String($0.prefix { $0 != " " }) },
      machine?.memoryMib.map(MachineDocument.size), machine?.diskMib.map(MachineDocument.size), region,
      words.time.short(terms.startMs), setupText, Decimal.format(micros: hourlyMicros),
      CostText.format(micros: terms.totalMicros), IdentifierPrefix.short(terms.provider, named: quote.providerName),
    ]
    return texts.map { $0 ?? "" }
  }
}
