import Market
import NodeAPI

/// Accounts, bills and earnings.
extension DocumentText {
  /// The list that `accounts` shows.
  public func accounts(_ accounts: [AccountDocument], ledger: LedgerStatusDocument? = nil) -> String {
    let notes = ledger.map(notes) ?? []
    guard !accounts.isEmpty else {
      return (["No accounts yet. Your first trade opens one."] + notes).joined(separator: "\n")
    }
    let titles = ["CHARGED", "PAID", "BALANCE", "UNCONFIRMED", "BOOKED"]
    var table = TextTable([.init("NODE")] + titles.map { .init($0, .decimal) }, spare: ["CHARGED", "PAID"])
    for account in accounts {
      let (net, paid) = (account.agreed.netMicros, account.agreed.receivedMicros - account.agreed.paidMicros)
      let booked = (account.openSalesMicros ?? 0) - (account.openPurchasesMicros ?? 0)
      table.append([
        .init(node(account.node, named: account.name), .cyan), cell(net + paid), cell(paid), cell(net, .bold),
        cell(account.claimed.netMicros, .yellow), booked == 0 ? "" : cell(booked),
      ])
    }
    let legend = "In \(currency). A positive balance is owed to you; a negative one is what you owe."
    let advances = accounts.filter { $0.paidAheadMicros != nil || $0.receivedAheadMicros != nil }.map(balance)
    let lines = [render(table, notes: [legend])] + advances + accounts.flatMap(tasks) + notes
    return lines.joined(separator: "\n")
  }

  /// What concerns all accounts together.
  private func notes(_ ledger: LedgerStatusDocument) -> [String] {
    var lines: [String] = []
    if ledger.strangerCostMicros > 0 {
      let limit = money(ledger.strangerLimitMicros)
      lines.append(
        "Strangers are using \(cost(ledger.strangerCostMicros)) of their shared \(limit) credit for 30 days.")
    }
    if let limit = ledger.monthLimitMicros, let spent = ledger.monthSpentMicros {
      lines.append("You have spent or committed \(cost(spent)) of this month's \(money(limit)).")
    }
    if let restored = ledger.restoredMs {
      lines.append(
        "This node was restored \(time.short(restored)). An account is missing here if its trades are "
          + "no longer in the feeds and its node has not been online since.")
    }
    return lines + warningLines(ledger.warnings)
  }

  private func warningLines(_ warnings: [String]?) -> [String] {
    (warnings ?? []).map { style($0, .yellow) }
  }

  /// What an account waits for.
  public func tasks(_ account: AccountDocument) -> [String] {
    account.tasks.map { [$0.problem, $0.remedy].compactMap(\.self).joined(separator: " ") }
  }

  /// An account with its lines.
  public func history(_ history: AccountHistoryDocument) -> String {
    let account = history.account
    // A customer's own terms would read like those that it has with this node.
    let hasBought = account.agreed.boughtMicros + account.claimed.boughtMicros + (account.bookedMicros ?? 0) > 0
    let isCustomer = !hasBought && history.lines.contains { $0.kind == .lease || $0.kind == .correction }
    var lines = [balance(account), "Its credit limit with you is \(money(account.limitMicros))."]
    lines += (isCustomer ? [] : account.creditText) + [account.conductText, ""]
    if let micros = account.openSalesMicros { lines.insert("It has booked hours for \(cost(micros)).", at: 1) }
    if let micros = account.openPurchasesMicros { lines.insert("You have booked hours for \(cost(micros)).", at: 1) }
    if let deposit = account.depositMicros, deposit > 0 {
      lines.insert("A deposit of \(money(deposit)) covers further leases.", at: 1)
    }
    if let doubt = account.doubt { lines.insert(style("Caution: \(doubt).", .yellow), at: 1) }
    lines += history.lines.map(line)
    if account.claimed.soldMicros > 0 {
      lines.insert("It has not confirmed a further \(cost(account.claimed.soldMicros)).", at: 1)
      lines.append("To waive the unconfirmed amount: waive \(Self.short(account.node))")
    }
    for line in history.lines where line.awaitsConfirmation {
      lines.append("If you got these hours: confirm \(Self.short(line.id))")
    }
    for line in history.lines
    where line.state == .claimed && line.amountMicros < 0 && [.payment, .refund].contains(line.kind) {
      lines.append("Once you have received \(line.reference ?? ""): confirm \(Self.short(line.id))")
    }
    return lines.joined(separator: "\n")
  }

  /// A lease or a payment, in two lines, and its warnings.
  public func line(_ line: AccountLineDocument) -> String {
    let state = line.state == .claimed ? "unconfirmed" : line.state.rawValue
    let name = "\(line.kind.rawValue) \(style(Self.short(line.id), .cyan))"
    return "\(time.short(line.timeMs))  \(name)  \(money(line.amountMicros))  "
      + "\(style(state, line.state == .agreed ? .green : .yellow))\n  \(style(line.text, .dim))"
      + warningLines(line.warnings).map { "\n  " + $0 }.joined()
      + (line.claims ?? []).map { "\n  " + transaction($0).replacing("\n", with: "\n  ") }.joined()
  }

  /// Who owes whom, in a sentence.
  public func balance(_ account: AccountDocument) -> String {
    account.balanceText(naming: TerminalText.clean(IdentifierPrefix.short(account.node, named: account.name)))
  }

  /// What a buyer should know of the providers in a quote.
  func providers(_ pieces: [QuoteDocument.Piece]) -> [String] {
    pieces.compactMap(\.account).distinct(by: \.node).flatMap { account in
      let hasHistory =
        account.agreed.netMicros != 0 || account.leasesKept + account.leasesBroken + account.leasesAccused > 0
      return account.creditText + (hasHistory ? ["\(balance(account)) \(account.conductText)"] : [])
    }
  }

  /// How to pay.
  public func bill(_ bill: BillDocument) -> String {
    let (payment, node) = (bill.payment, Self.short(bill.node))
    if let former = bill.formerDestination {
      return [
        "\(node) asks for payment to an address that you have not paid before.", "before  \(former)",
        "now     \(bill.destination ?? "")",
        "Check it with the owner. If it is correct, repeat the command and add: to ADDRESS",
      ]
      .map(TerminalText.clean).joined(separator: "\n")
    }
    let others = bill.ways.filter { $0 != payment.way }
    let rows: [String?] = [
      bill.link, "send       \(bill.sent ?? "\(Decimal.format(micros: bill.amountMicros)) \(currency)")",
      "to         \(bill.destination ?? "\(node), which lists no payment method; ask its owner")",
      payment.reference.map { "reference  \($0)" },
      payment.rateMicros.map {
        "worth      \(money(bill.amountMicros)) at \(Decimal.format(micros: $0)), from \(payment.rateSource ?? "")"
      },
      others.isEmpty ? nil : "or by      \(others.joined(separator: ", "))",
    ]
    let details = rows.compactMap { $0 }.map(TerminalText.clean)
    return (code(bill.code ?? []) + details + warningLines(bill.warnings)).joined(separator: "\n")
  }

  /// The line that notes the payment of a bill. Of a stranger's words it keeps none that a shell would act on.
  public func noting(_ bill: BillDocument) -> String {
    let payment = bill.payment
    let source =
      payment.rateSource?.filter { $0.isASCII && ($0.isLetter || $0.isNumber || " .,:/-".contains($0)) } ?? ""
    let parts: [String?] = [
      "paid \(Self.short(bill.node)) \(Decimal.format(micros: bill.amountMicros))", payment.way.map { "by \($0)" },
      payment.rateMicros.map { "rate \(Decimal.format(micros: $0)) from '\(source)'" },
      payment.reference.map { "reference \($0)" }, payment.kind == "refund" ? "refund" : nil,
    ]
    return "When you have paid:\n  " + parts.compactMap { $0 }.joined(separator: " ")
  }

  /// A QR code with two rows in a line. The blocks are the light parts, as `qrencode -t UTF8` has them.
  func code(_ rows: [String]) -> [String] {
    guard !rows.isEmpty else { return [] }
    let (margin, dark) = (4, rows.map { $0.map { $0 == "1" } })
    func bit(_ x: Int, _ y: Int) -> Int {
      dark.indices.contains(y) && dark[y].indices.contains(x) && dark[y][x] ? 1 : 0
    }
    let blocks = ["█", "▀", "▄", " "]
    return stride(from: -margin, to: rows.count + margin, by: 2).map { y in
      let line = (-margin..<rows.count + margin).map { x -> String in blocks[2 * bit(x, y) + bit(x, y + 1)] }.joined()
      return colours ? "\u{1B}[97;40m\(line)\u{1B}[0m" : line
    }
  }

  /// The table that `earnings` shows.
  public func earnings(_ rows: [EarningsDocument]) -> String {
    guard !rows.isEmpty else { return "No earnings yet. A sale counts once both nodes have signed for its amount." }
    let figures = ["SOLD", "IDLE", "EARNED", "TAX", "UNCONFIRMED", "BOOKED", "PER kWh"].map {
      TextTable.Column($0, .decimal)
    }
    var table = TextTable(
      [.init("MONTH"), .init("CLASS"), .init("MACHINE")] + figures, spare: ["UNCONFIRMED", "MACHINE", "IDLE"])
    let hasTax = rows.contains { $0.taxMicros != 0 }
    for row in rows {
      let isMetered = row.source == .leases
      var cells: [TextTable.Cell] = [
        .init(row.month), .init(isMetered ? row.gpuClass : row.source.rawValue.replacing("_", with: " ")),
      ]
      cells.append(.init(String(row.machine.prefix(16))))
      cells += [row.soldGpuSeconds, row.idleGpuSeconds].map { .init(isMetered ? gpuHours($0) : "") }
      cells += [cell(row.agreedMicros - row.taxMicros, .bold), hasTax ? cell(row.taxMicros) : ""]
      cells += [cell(row.claimedMicros, .yellow), row.bookedMicros.map { cell($0) } ?? ""]
      cells += [row.perKwhMicros.map { cell($0 / 10_000 * 10_000) } ?? ""]
      table.append(cells)
    }
    let legend = "In GPU-hours and \(currency)." + (hasTax ? " Customers owe EARNED plus TAX." : "")
    return render(table, notes: [legend])
  }

  func cell(_ micros: Int64, _ style: TextStyle = .plain) -> TextTable.Cell {
    .init(CostText.format(micros: micros), micros == 0 ? .dim : style)
  }
}
