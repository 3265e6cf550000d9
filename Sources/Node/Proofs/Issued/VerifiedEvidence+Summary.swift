import Accounts
import Claims
import Coordination
import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement

/// What the documents of an evidence file add up to. `verify` compares this, texts included, so it is part of the format.
extension VerifiedEvidence {
  private static let joulesPerKilowattHour: Int64 = 3_600_000
  private static let maximumIntervals: Int64 = 62
  /// The lengths of the charts' intervals in milliseconds: a minute, a quarter of an hour, an hour, six hours and a day.
  private static let intervalLengths: [TimeSpan] = [60_000, 900_000, 3_600_000, 21_600_000, 86_400_000]

  package var summary: EvidenceSummary {
    var summary = EvidenceSummary(title: title, currency: document.currency)
    summary.signed = signed
    summary.stated = stated
    summary.claims = claims.map(entry)
    summary.speedTests = speedTests.isEmpty ? nil : speedTests
    summary.intervals = intervals
    summary.cautions = cautions
    return summary
  }

  private var title: String {
    let subject = IssuedText.id(document.subject ?? "")
    let what =
      switch document.kind {
      case .lease: "lease \(subject) from"
      case .claim: "\(claims.first?.claim.kind.rawValue ?? "claim") \(subject) with"
      case .period: "the business of"
      }
    return "Evidence for \(what) \(Self.name(provider)), \(Self.moment(period.since)) to \(Self.moment(period.until))"
  }

  private static func name(_ node: NodeID) -> String { IssuedText.id(node.hex) }

  private static func moment(_ time: Timestamp) -> String { EvidenceFormat.moment(time) }

  private func money(_ micros: Int64) -> String { "\(IssuedText.amount(micros: micros)) \(document.currency)" }

  private var signed: EvidenceSummary.Signed {
    var signed = EvidenceSummary.Signed()
    let byBuyer = Dictionary(grouping: leases, by: \.sale.terms.buyer).values.map { $0.sum(\.revenueMicros) }
    signed.leases = leases.count
    signed.boughtMicros = leases.sum(\.sale.terms.total.micros)
    signed.buyers = byBuyer.count
    signed.checked = leases.count { $0.record.isCountersigned }
    signed.failed = leases.count { lease in
      guard let end = lease.record.agreedEnd?.end else { return false }
      return end.fault == .provider && !lease.record.isProperInterruption(end, of: lease.sale)
    }
    signed.gpuSeconds = leases.sum(\.gpuSeconds)
    signed.revenueMicros = leases.sum(\.revenueMicros)
    signed.largestBuyerBasisPoints = Claim.whole.scaled(by: byBuyer.max() ?? 0, over: signed.revenueMicros)
    if signed.gpuSeconds > 0 {
      signed.perGpuHourMicros = signed.revenueMicros.scaled(by: 3600, over: signed.gpuSeconds)
    }
    return signed
  }

  /// A renter signs the measurements in a reading without being able to check them, so they count as the provider's word.
  private var stated: EvidenceSummary.Stated {
    var stated = EvidenceSummary.Stated()
    if leases.contains(where: { $0.paidMicros != nil }) { stated.paidMicros = leases.sum { $0.paidMicros ?? 0 } }
    if leases.contains(where: { $0.statedRevenueMicros != nil }) {
      stated.revenueMicros = leases.sum { $0.statedRevenueMicros ?? $0.revenueMicros }
    }
    if !service.isEmpty {
      stated.availableGpuSeconds = service.gpuSeconds
      let billed = intervals.sum { min($0.gpuSeconds, $0.availableGpuSeconds) }
      stated.utilisationBasisPoints = Claim.whole.scaled(by: billed, over: service.gpuSeconds)
    }
    let measured = leases.filter { $0.joules > 0 }
    if !measured.isEmpty {
      let joules = measured.sum(\.joules)
      let load = measured.sum { $0.gpuSeconds.scaled(by: $0.reading?.evidence?.loadPercent ?? 0, over: 1) }
      stated.joules = joules
      stated.loadPercent = load / max(1, measured.sum(\.gpuSeconds))
      stated.perKwhMicros = measured.sum(\.revenueMicros).scaled(by: Self.joulesPerKilowattHour, over: joules)
    }
    let tested = measured.filter { $0.record.speedReport?.verdict == .passed }
    if !tested.isEmpty {
      stated.gopPerKwh = tested.sum(\.gigaOperations).scaled(by: Self.joulesPerKilowattHour, over: tested.sum(\.joules))
    }
    if let profile {
      stated.publishedClaims = profile.claims?.count ?? 0
      stated.promisedBasisPoints = profile.claims?.promisedBasisPoints ?? 0
    }
    return stated
  }

  private var speedTests: [EvidenceSummary.SpeedTest] {
    leases.compactMap { lease in
      guard let result = lease.record.speed?.statement else { return nil }
      return EvidenceSummary.SpeedTest(
        lease: result.trade.hex, renter: lease.sale.terms.buyer.hex, gpuClass: lease.sale.terms.gpuClass,
        timeMs: result.time, report: result.report)
    }
  }

  private func entry(_ file: ClaimFile) -> EvidenceSummary.Claim {
    let claim = file.claim
    let isRecorded = file.status.map { $0.outcome != .refused } ?? false
    let isCountersigned =
      claim.kind == .resale ? isRecorded : isRecorded && file.isAccepted(by: Set(file.beneficiaries))
    var entry = EvidenceSummary.Claim(
      id: file.id.hex, kind: ClaimDocument.Kind(claim.kind), terms: terms(of: file), isCountersigned: isCountersigned)
    entry.state = file.status.map { ClaimDocument.State($0.stage) } ?? .pending
    entry.outcome = file.status?.outcome.map(ClaimDocument.Outcome.init)
    entry.distributedMicros = file.distributedMicros
    return entry
  }

  private func terms(of file: ClaimFile) -> String {
    let claim = file.claim
    let span = "\(Self.moment(claim.start)) to \(Self.moment(claim.end))"
    guard let hours = claim.hours else {
      let earnings = (claim.earnings?.gpuClass ?? "all") + (claim.earnings?.machine.map { " of machine \($0)'s" } ?? "")
      let cap = claim.capMicros.map { ", up to \(money($0))" } ?? ""
      return
        "\(Self.name(file.beneficiary)) gets \(IssuedText.percent(basisPoints: claim.basisPoints)) of \(earnings) earnings, "
        + "\(span)\(cap), for \(money(claim.priceMicros))"
    }
    let gpuHours = IssuedText.amount(
      micros: hours.timetable.gpuSeconds.scaled(by: 100, over: 3600).scaled(by: 10_000, over: 1))
    let what = "\(gpuHours) GPU-hours of lease \(IssuedText.id(hours.lease.hex)), \(span)"
    guard let loan = claim.loan else { return "\(Self.name(claim.grantor)) resells \(what)" }
    return
      "\(Self.name(claim.grantor)) borrows \(money(claim.priceMicros)) from \(Self.name(claim.beneficiary)) against "
      + "\(what), and owes \(money(claim.capMicros ?? 0)) on \(Self.moment(loan.dueTime))"
  }

  /// The intervals from the start of the period until its end, or until the file was written if that is earlier.
  private var intervals: [EvidenceSummary.Interval] {
    let start = period.since
    let span = min(period.until, max(start + 1, document.writtenMs)) - start
    let day = Self.intervalLengths[Self.intervalLengths.count - 1]
    let fitting = Self.intervalLengths.first { span <= $0 * Self.maximumIntervals }
    let length = fitting ?? (span / Self.maximumIntervals / day + 1) * day
    return sequence(first: start) { $0 + length }.prefix { $0 < start + span }.map { since in
      let times = Period(since: since, until: since + length)
      var interval = EvidenceSummary.Interval(startMs: since)
      interval.revenueMicros = leases.sum { $0.part(of: $0.revenueMicros, in: times) }
      interval.gpuSeconds = leases.sum { $0.part(of: $0.gpuSeconds, in: times) }
      interval.joules = leases.sum { $0.part(of: $0.joules, in: times) }
      interval.availableGpuSeconds = service.part(from: times.since, to: times.until).gpuSeconds
      return interval
    }
  }

  private var cautions: [String] {
    var cautions = [
      "Two signatures show that two keys agree, not that they have two owners.",
      "The file's author chose what is in it, and claims may have changed since.",
    ]
    if !speedTests.isEmpty { cautions.append("Count a speed test only if you know the renter who signed it.") }
    if document.kind == .period, claims.contains(where: { $0.claim.kind != .share && $0.status?.salesCount ?? 0 > 0 }) {
      cautions.append("Resold leases count at their resale price, most of which the provider passes on.")
    }
    if document.kind == .period, let published = profile?.claims?.count, published > claims.count {
      cautions.append("The provider's profile lists \(published) claims, and this file has only \(claims.count).")
    }
    guard !otherProviderKeys.isEmpty else { return cautions }
    let keys = otherProviderKeys.sorted().map(Self.name).joined(separator: ", ")
    return [
      "Some documents have another key in the provider's place: \(keys). Nothing here proves that it is the provider's."
    ]
      + cautions
  }
}

extension VerifiedEvidence.Lease {
  fileprivate var reading: Reading? { record.agreedReading?.reading }
  fileprivate var gpuSeconds: Int64 { reading?.gpuSeconds ?? 0 }
  fileprivate var revenueMicros: Int64 { sale.micros(for: reading) }
  fileprivate var joules: Int64 { reading?.evidence?.joules ?? 0 }

  fileprivate var gigaOperations: Int64 {
    let atFullLoad = gpuSeconds.scaled(by: record.speedReport?.found[.compute] ?? 0, over: 1000)
    return atFullLoad.scaled(by: reading?.evidence?.loadPercent ?? 0, over: 100)
  }

  /// The part of a figure that falls into some times, if it is spread evenly over the time that the reading covers.
  fileprivate func part(of figure: Int64, in times: Period) -> Int64 {
    guard let end = reading?.time else { return 0 }
    let overlap = min(end, times.until) - max(sale.terms.start, times.since)
    return overlap > 0 ? figure.scaled(by: Int64(overlap), over: Int64(end - sale.terms.start)) : 0
  }
}
