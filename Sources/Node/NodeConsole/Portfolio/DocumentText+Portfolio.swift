import Market
import NodeAPI

/// Holdings and claims.
extension DocumentText {
  /// How many sales `claim` lists. `--json` has all of them.
  private static let shownSales = 10

  /// What `holdings` shows.
  public func portfolio(_ portfolio: PortfolioDocument) -> String {
    guard !portfolio.holdings.isEmpty || !portfolio.claims.isEmpty else {
      return
        "You hold no hours, shares or pledges. Hours that you buy appear here, and you can sell them with `resell`."
    }
    let parts = [
      portfolio.holdings.isEmpty ? nil : holdings(portfolio.holdings),
      portfolio.claims.isEmpty ? nil : claims(portfolio.claims),
    ]
    return parts.compactMap { $0 }.joined(separator: "\n\n")
  }

  private func holdings(_ holdings: [HoldingDocument]) -> String {
    let figures = ["HOURS", "COST", "BIDS PAY", "VALUE", "GAIN"].map { TextTable.Column($0, .decimal) }
    var table = TextTable(
      [.init("LEASE"), .init("CLASS"), .init("FROM")] + figures + [.init("DETAILS")], spare: ["FROM", "CLASS"])
    for holding in holdings {
      var cells: [TextTable.Cell] = [
        .init(Self.short(holding.lease), .cyan), .init(holding.gpuClass),
        .init(time.short(holding.block.startMs)), .init(gpuHours(holding.heldGpuSeconds)),
      ]
      cells += [cell(holding.costMicros), cell(holding.bidMicros), holding.valueMicros.map { cell($0) } ?? "no price"]
      cells += [holding.gainMicros.map { cell($0, $0 < 0 ? .red : .green) } ?? "", .init(details(of: holding))]
      table.append(cells)
    }
    let legend = [
      "In GPU-hours and \(currency), after the provider's fee. For hours that no bid would",
      "buy, VALUE uses the lowest price at which others offer them. If only some hours",
      "have a price, the rest count at their cost.",
    ]
    return render(table, notes: legend)
  }

  private func details(of holding: HoldingDocument) -> String {
    let result = holding.soldGainMicros < 0 ? "loss" : "gain"
    let parts: [String?] = [
      holding.onSaleGpuSeconds > 0 ? "\(gpuHours(holding.onSaleGpuSeconds)) on sale" : nil,
      holding.pledgedGpuSeconds > 0 ? "\(gpuHours(holding.pledgedGpuSeconds)) pledged" : nil,
      holding.soldGpuSeconds > 0
        ? "\(gpuHours(holding.soldGpuSeconds)) sold at a \(result) of \(money(abs(holding.soldGainMicros)))" : nil,
      holding.feeBasisPoints == nil && holding.subletting == nil ? "its provider does not allow resale" : nil,
    ]
    return parts.compactMap { $0 }.joined(separator: "; ")
  }

  private func claims(_ claims: [ClaimDocument]) -> String {
    var table = TextTable(["CLAIM", "KIND", "STATE", "YOU", .init("PROCEEDS", .decimal), "DETAILS"])
    for claim in claims.reversed() {
      table.append([
        .init(Self.short(claim.id), .cyan), .init(claim.kind.rawValue), .init(claim.stateText, claim.stateStyle),
        .init(claim.roleText), cell(claim.proceedsMicros), .init(terms(of: claim)),
      ])
    }
    let notes = claims.reversed().flatMap { claim in
      alerts(of: claim).map { style("\(Self.short(claim.id)): \($0)", .yellow) }
    }
    return ([render(table)] + notes).joined(separator: "\n")
  }

  /// A claim's warnings, and the next step if that is the owner's.
  private func alerts(of claim: ClaimDocument) -> [String] {
    guard claim.needsAnswer, let step = nextStep(of: claim) else { return claim.warnings }
    return claim.warnings + [step]
  }

  /// What was agreed, in one line.
  public func terms(of claim: ClaimDocument) -> String {
    guard let hours = claim.hours else {
      var text = "\(Decimal.percent(basisPoints: claim.basisPoints)) of \(Self.short(claim.provider))'s "
      text +=
        "\(claim.gpuClass.map { "\($0) " } ?? "")earnings\(claim.machine.map { " of \($0)" } ?? "") until \(time.short(claim.endMs))"
      text += claim.capMicros.map { ", up to \(money($0))" } ?? ""
      return text + (claim.priceMicros > 0 ? ", for \(money(claim.priceMicros))" : "")
    }
    let what = "\(gpuHours(hours.gpuSeconds)) GPU-hours of lease \(Self.short(hours.lease))"
    guard let due = claim.dueMs else {
      return "\(what) at \(Decimal.format(micros: hours.askMicros)), \(gpuHours(hours.soldGpuSeconds)) sold"
    }
    return
      "\(money(claim.priceMicros)) against \(what), \(money(claim.capMicros ?? 0)) due \(time.short(due))"
  }

  /// What is new of a claim, in one line.
  public func claimNotice(_ claim: ClaimDocument) -> String {
    let sentences = [terms(of: claim) + "."] + alerts(of: claim)
    return "\(heading(of: claim)): \(TerminalText.clean(sentences.joined(separator: " ")))"
  }

  public func claim(_ claim: ClaimDocument) -> String {
    var lines = [heading(of: claim) + (claim.note.map { ": \(TerminalText.clean($0))" } ?? ""), facts(of: claim)]
    if let sales = claim.sales, !sales.isEmpty { lines += ["", self.sales(sales)] }
    lines += (claim.statements ?? []).map {
      "Statement for \($0.month): \(counted($0.sales, "sale")), \(money($0.proceedsMicros))."
    }
    if let periods = claim.unknownPeriods {
      lines.append("Your node was away, and could not check for unreported sales \(list(periods)).")
    }
    lines += claim.warnings.map { style($0, .yellow) } + [nextStep(of: claim)].compactMap { $0.map(TerminalText.clean) }
    return lines.joined(separator: "\n")
  }

  /// A claim's terms and figures, a row each.
  public func facts(of claim: ClaimDocument) -> String {
    var table = TextTable(["", ""])
    for (name, value) in claim.hours.map({ rows(of: claim, hours: $0) }) ?? rows(ofShare: claim) {
      if let value { table.append(name, value) }
    }
    return render(table)
  }

  private func heading(of claim: ClaimDocument) -> String {
    "\(claim.kind.rawValue) \(style(Self.short(claim.id), .cyan)) \(style(claim.stateText, claim.stateStyle))"
  }

  /// Some GPUs and their time, such as `2 GPUs, 14:00 to 18:00`.
  func block(_ block: GPUBlockDocument) -> String {
    "\(counted(block.gpus, "GPU")), \(time.short(from: block.startMs, to: block.endMs))"
  }

  private func rows(of claim: ClaimDocument, hours: ClaimHoursDocument) -> [(String, String?)] {
    let isPledge = claim.kind == .pledge
    var rows: [(String, String?)] = [
      ("lease", "\(Self.short(hours.lease)), \(claim.gpuClass ?? ""), from \(Self.short(claim.provider))"),
      (isPledge ? "borrower" : "seller", claim.role == .grantor ? nil : Self.short(claim.grantor)),
      ("lender", isPledge && claim.role != .beneficiary ? Self.short(claim.beneficiary) : nil),
    ]
    rows += hours.blocks.map { ("hours", block($0)) }
    if let due = claim.dueMs {
      rows.append(("loan", money(claim.priceMicros)))
      rows.append(("debt", "\(money(claim.outstandingMicros ?? 0)), due \(time.short(due))"))
      let ratio = Decimal.percent(basisPoints: claim.warningBasisPoints ?? 0)
      let value = hours.valueMicros.map(money) ?? "no market price for these hours"
      rows.append(
        ("value", claim.state == .closed ? nil : "\(value); you are warned if it falls below \(ratio) of the debt"))
      rows.append(("based on", hours.pricedGpuSeconds.map { "other nodes' orders for \(gpuHours($0)) GPU-hours" }))
      let limits = "no hour is valued above its cost or far above the reference price"
      rows.append(("cost", hours.costMicros.map { "\(money($0)); \(limits)" }))
    }
    let fee = Decimal.percent(basisPoints: 10_000 - claim.basisPoints)
    let isSelling = !isPledge || claim.state == .foreclosed
    return rows + [
      (isSelling ? "price" : "sale opens at", "\(price(hours.askMicros)); the provider keeps \(fee)"),
      (
        "sold",
        hours.soldGpuSeconds > 0 ? "\(gpuHours(hours.soldGpuSeconds)) of \(gpuHours(hours.gpuSeconds)) GPU-hours" : nil
      ),
      ("charged", hours.chargedMicros.flatMap { $0 > 0 ? "\(money($0)) for the hours, at the lease's price" : nil }),
      ("proceeds", claim.proceedsMicros > 0 ? money(claim.proceedsMicros) : nil),
      (
        "expected", hours.expectedMicros > 0 ? "\(money(hours.expectedMicros)), once the leases are over and paid" : nil
      ),
    ]
  }

  private func rows(ofShare claim: ClaimDocument) -> [(String, String?)] {
    let gpus = claim.gpuClass.map { "its \($0) GPUs" } ?? "all its GPUs"
    let earnings = gpus + (claim.machine.map { " in machine \($0)" } ?? "") + " earn"
    return [
      ("provider", Self.short(claim.provider)), ("holder", Self.short(claim.beneficiary)),
      ("offered to", claim.transferee.map(Self.short)),
      ("share", "\(Decimal.percent(basisPoints: claim.basisPoints)) of what \(earnings)"),
      ("period", time.short(from: claim.startMs, to: claim.endMs)),
      ("cap", claim.capMicros.map { "\(money($0)), of which \(money(claim.outstandingMicros ?? 0)) are left" }),
      ("price", claim.priceMicros > 0 ? money(claim.priceMicros) : nil),
      (
        "others hold",
        claim.promisedBasisPoints.map { "\(Decimal.percent(basisPoints: $0)), according to the provider" }
      ),
      ("proceeds", claim.proceedsMicros > 0 ? money(claim.proceedsMicros) : nil),
    ]
  }

  private func sales(_ sales: [ClaimSaleDocument]) -> String {
    let figures = ["PRICE", "PAID", "PROCEEDS"].map { TextTable.Column($0, .decimal) }
    var table = TextTable([.init("SALE"), .init("GPUS", .right), .init("FROM"), .init("TO")] + figures, spare: ["TO"])
    if sales.count > Self.shownSales {
      table.appendRule("\(counted(sales.count - Self.shownSales, "earlier sale"))")
    }
    for sale in sales.suffix(Self.shownSales) {
      table.append([
        .init(Self.short(sale.trade), .cyan), .init(sale.block.gpus),
        .init(time.short(sale.block.startMs)),
        .init(time.short(sale.block.endMs)), cell(sale.priceMicros), cell(sale.paidMicros),
        cell(sale.proceedsMicros),
      ])
    }
    return render(table)
  }

  /// What a claim waits for, or what the owner can do about it.
  private func nextStep(of claim: ClaimDocument) -> String? {
    let command = "claim \(Self.short(claim.id))"
    let deadline = claim.deadlineMs.map { " by \(time.short($0))" } ?? ""
    if let payable = claim.payableMicros {
      return "You need to pay \(money(payable))\(deadline). A funded wallet pays automatically; "
        + "otherwise: pay \(Self.short(claim.provider))"
    }
    if claim.actions.contains(.accept) { return "Answer\(deadline): \(command) accept, or \(command) decline" }
    if claim.actions.contains(.foreclose) { return "To sell the pledged hours: \(command) foreclose" }
    if claim.actions.contains(.repay) { return "To repay the loan and release the hours: \(command) repay" }
    switch claim.state {
    case .pending: return "The provider has not answered yet. Keep your node running until it has."
    case .unsecured: return "Waiting for the hours to be paid for."
    case .offered: return "Waiting for \(Self.short(claim.beneficiary)) to accept\(deadline)."
    case .accepted: return "Waiting for \(Self.short(claim.beneficiary)) to pay\(deadline)."
    case .active where claim.actions.contains(.reprice):
      return "To change it: \(command) reprice PRICE, or \(command) withdraw"
    case .active, .foreclosed, .closing, .closed: return nil
    }
  }
}

extension ClaimDocument {
  /// The state as people say it.
  public var stateText: String {
    switch state {
    case .closed: outcome?.rawValue ?? state.rawValue
    case .active where kind == .resale: hours?.offers.isEmpty == false ? "on sale" : isSoldOut ? "sold" : "not listed"
    default: state.rawValue
    }
  }

  /// Whether it cannot advance without the owner.
  public var needsAnswer: Bool { payableMicros != nil || actions.contains(.accept) || actions.contains(.foreclose) }

  private var isSoldOut: Bool { hours.map { $0.soldGpuSeconds > 0 } ?? false }

  fileprivate var stateStyle: TextStyle { state == .active ? .green : state == .closed ? .dim : .yellow }

  fileprivate var roleText: String {
    switch (role, kind) {
    case (.provider, _), (.grantor, .share): "provider"
    case (_, .resale): "seller"
    case (.grantor, .pledge): "borrower"
    case (_, .pledge): "lender"
    case (.beneficiary, .share): "holder"
    case (.formerBeneficiary, .share): "former holder"
    }
  }
}

/// Decides when a claim is news to a person: when its state, its sales or its warnings have changed.
public struct ClaimNotices: Sendable {
  private struct Told: Equatable, Sendable {
    let state: ClaimDocument.State
    let parties: [String?]
    let soldGpuSeconds: Int64?
    let warningCount: Int
  }

  private var told: [String: Told] = [:]

  /// What `claims` show is already known.
  public init(after claims: [ClaimDocument]) {
    for claim in claims { _ = isNews(claim) }
  }

  /// Whether a claim has changed in a way that was not told yet.
  public mutating func isNews(_ claim: ClaimDocument) -> Bool {
    let now = Told(
      state: claim.state, parties: [claim.beneficiary, claim.transferee], soldGpuSeconds: claim.hours?.soldGpuSeconds,
      warningCount: claim.warnings.count)
    return told.updateValue(now, forKey: claim.id) != now && claim.state != .pending
  }
}
