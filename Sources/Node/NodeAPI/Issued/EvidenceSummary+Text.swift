import Market

/// An evidence file's figures as rows of text, which are part of the page's format. The terminal shows them too.
extension EvidenceSummary {
  /// A heading with its rows.
  package typealias Section = (title: String, rows: [(name: String, value: String)])

  /// The sections that have rows.
  package var sections: [Section] {
    let all: [(String, [(String, String?)])] = [
      ("Signed by two parties", signedRows + claimRows(isCountersigned: true)),
      ("Only the provider's word", statedRows + statusRows),
      ("Signed only by the grantor", claimRows(isCountersigned: false)),
      ("Checked by renters, for each GPU", (speedTests ?? []).map(row)),
    ]
    let filled = all.map { title, rows in (title, rows.compactMap { name, value in value.map { (name, $0) } }) }
    return filled.filter { !$0.1.isEmpty }
  }

  func money(_ micros: Int64) -> String { "\(IssuedText.amount(micros: micros)) \(currency)" }

  /// A quantity with two decimals, rounded down.
  static func quantity(_ amount: Int64, per unit: Int64) -> String {
    IssuedText.amount(micros: Int128(amount) * 100 / Int128(unit) * 10_000)
  }

  private var signedRows: [(String, String?)] {
    guard signed.leases > 0 else { return [("leases", "none")] }
    let largest = IssuedText.percent(basisPoints: signed.largestBuyerBasisPoints)
    let concentration =
      signed.buyers > 1 && signed.revenueMicros > 0 ? "; the largest has \(largest) of the revenue" : ""
    return [
      ("leases", "\(signed.leases), bought for \(money(signed.boughtMicros))"),
      ("buyers", "\(signed.buyers)\(concentration)"),
      ("machine checks", "\(signed.checked) in this file"), ("provider's failures", "\(signed.failed)"),
      ("readings", "\(Self.quantity(signed.gpuSeconds, per: 3600)) GPU-hours"),
      (stated.revenueMicros == nil ? "revenue" : "metered revenue", money(signed.revenueMicros)),
      ("per GPU-hour", signed.perGpuHourMicros.map(money)),
    ]
  }

  private var statedRows: [(String, String?)] {
    [
      ("revenue after corrections", stated.revenueMicros.map(money)),
      ("paid by buyers", stated.paidMicros.map(money)),
      ("in service", stated.availableGpuSeconds.map { "\(Self.quantity($0, per: 3600)) GPU-hours" }),
      ("utilisation", stated.utilisationBasisPoints.map(IssuedText.percent)),
      ("load in leases", stated.loadPercent.map { "\($0)%" }),
      ("energy", stated.joules.map { "\(Self.quantity($0, per: 3_600_000)) kWh" }),
      ("revenue per kWh", stated.perKwhMicros.map(money)),
      ("work per kWh", stated.gopPerKwh.map { "\($0) Gop, from checked compute and stated load and energy" }),
      ("claims in its profile", stated.publishedClaims.map { "\($0)" }),
      ("earnings promised", stated.promisedBasisPoints.map(IssuedText.percent)),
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

  private func row(of test: SpeedTest) -> (String, String?) {
    let units: KeyValuePairs<MachineSpeed.Figure, String> = [
      .compute: "Gop/s compute", .memory: "GB usable VRAM", .bandwidth: "GB/s VRAM speed",
      .disk: "GB/s disk speed (timed, not checked)",
    ]
    let found = test.report.found
    let figures = units.filter { found[$0.key] > 0 }.map { "\(Self.quantity(found[$0.key], per: 1000)) \($0.value)" }
    let facts = [
      "\(test.report.verdict.rawValue), signed by renter \(IssuedText.id(test.renter))",
      EvidenceFormat.moment(test.timeMs), test.gpuClass,
    ]
    return ("lease \(IssuedText.id(test.lease))", (facts + figures).joined(separator: "; "))
  }

  private func name(of claim: Claim) -> String { "\(claim.kind.rawValue) \(IssuedText.id(claim.id))" }
}
