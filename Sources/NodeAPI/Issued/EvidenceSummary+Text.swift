import Market

/// An evidence file's figures as rows of text, for the terminal and the page.
extension EvidenceSummary {
  /// A heading with its rows.
  typealias Section = (title: String, rows: [(name: String, value: String)])

  /// The sections that have rows.
  var sections: [Section] {
    let all: [(String, [(String, String?)])] = [
      ("Signed by two parties", signedRows + claimRows(isCountersigned: true)),
      ("Only the provider's word", statedRows + statusRows),
      ("Signed only by the grantor", claimRows(isCountersigned: false)),
    ]
    let filled = all.map { title, rows in (title, rows.compactMap { name, value in value.map { (name, $0) } }) }
    return filled.filter { !$0.1.isEmpty }
  }

  func money(_ micros: Int64) -> String { "\(Decimal.format(micros: micros)) \(currency)" }

  /// A quantity with two decimals, rounded down.
  static func quantity(_ amount: Int64, per unit: Int64) -> String {
    Decimal.format(micros: Int128(amount) * 100 / Int128(unit) * 10_000)
  }

  private var signedRows: [(String, String?)] {
    guard signed.leases > 0 else { return [("leases", "none")] }
    let largest = Decimal.percent(basisPoints: signed.largestBuyerBasisPoints)
    let concentration =
      signed.buyers > 1 && signed.revenueMicros > 0 ? "; the largest has \(largest) of the revenue" : ""
    return [
      ("leases", "\(signed.leases), bought for \(money(signed.boughtMicros))"),
      ("buyers", "\(signed.buyers)\(concentration)"),
      ("machine checks", "\(signed.checked) in this file"), ("provider's failures", "\(signed.failed)"),
      ("readings", "\(Self.quantity(signed.gpuSeconds, per: 3600)) GPU-hours"),
      ("revenue", money(signed.revenueMicros)),
      ("per GPU-hour", signed.perGpuHourMicros.map(money)),
    ]
  }

  private var statedRows: [(String, String?)] {
    [
      ("paid by buyers", stated.paidMicros.map(money)),
      ("in service", stated.availableGpuSeconds.map { "\(Self.quantity($0, per: 3600)) GPU-hours" }),
      ("utilisation", stated.utilisationBasisPoints.map(Decimal.percent)),
      ("load in leases", stated.loadPercent.map { "\($0)%" }),
      ("energy", stated.joules.map { "\(Self.quantity($0, per: 3_600_000)) kWh" }),
      ("revenue per kWh", stated.perKwhMicros.map(money)),
      ("claims in its profile", stated.publishedClaims.map { "\($0)" }),
      ("earnings promised", stated.promisedBasisPoints.map(Decimal.percent)),
    ]
  }

  private func claimRows(isCountersigned: Bool) -> [(String, String?)] {
    claims.filter { $0.isCountersigned == isCountersigned }.map { (name(of: $0), $0.terms) }
  }

  private var statusRows: [(String, String?)] {
    claims.filter { $0.state != .pending }.map { claim in
      let state = claim.outcome?.rawValue ?? claim.state.rawValue
      return (name(of: claim), "\(state); \(money(claim.distributedMicros)) of proceeds credited")
    }
  }

  private func name(of claim: Claim) -> String { "\(claim.kind.rawValue) \(DocumentText.short(claim.id))" }
}

extension DocumentText {
  /// What an evidence file shows.
  public static func evidence(_ summary: EvidenceSummary, colours: Bool) -> String {
    var lines = [TerminalText.clean(summary.title)]
    for section in summary.sections {
      var table = TextTable([.init(""), .init("")])
      for row in section.rows { table.append([.init(row.name, .dim), .init(row.value)]) }
      lines += [
        "", TextStyle.bold.apply(to: section.title, colours: colours), table.render(colours: colours, width: 80),
      ]
    }
    return (lines + [""] + summary.cautions.map(TerminalText.clean)).joined(separator: "\n")
  }
}
