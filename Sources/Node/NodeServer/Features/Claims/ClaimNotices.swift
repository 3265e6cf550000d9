import Accounts
import Claims
import Coordination
import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement

/// What the owner is told about claims.
@LedgerActor
final class ClaimNotices: NoticeSource {
  /// How often closed claims are checked. A provider's report about one becomes overdue only after a day or more.
  private static let reviewMilliseconds: TimeSpan = 3_600_000

  private let portfolio: Portfolio
  private let watch: LedgerWatch<ClaimID>
  private var warned: Set<ClaimID> = []
  private var reviewedAt = Timestamp.zero

  init(portfolio: Portfolio) {
    self.portfolio = portfolio
    watch = LedgerWatch(portfolio.ledger) { $0.claims }
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) async -> Findings? {
    let changed = watch.take().union(exchange(&warned, with: []))
    let isReviewDue = abs(now - reviewedAt) >= Self.reviewMilliseconds
    if isReviewDue { reviewedAt = now }
    let views = await portfolio.views(changed: isReviewDue ? nil : changed)

    let core = portfolio.ledger.core
    let currency = core.accounts.currency
    var findings = Findings(events: core.liveLeases(as: .renter).compactMap { $0.stageNotice(now: now) })
    for view in views {
      let claim = view.document
      if claim.role != .provider { findings.events += view.events(claim, currency: currency, now: now) }
      guard let notice = view.warning(claim) else { continue }
      findings.problems.append(notice)
      warned.insert(view.file.id)
    }
    findings.problems += core.accounts.payoutsByHand.map { node, micros in
      let message =
        "You owe \(node.short()) \(Decimal.format(micros: micros)) \(currency) from claims, and no wallet can pay it. "
        + "`p2pnode pay \(node.short())` shows how to pay."
      return Notice(.payoutDue, subject: node.hex, message, counterparty: node, amountMicros: micros)
    }
    findings.problems += core.accounts.heldPayouts.map { node, micros in
      let message =
        "You owe \(node.short()) \(Decimal.format(micros: micros)) \(currency) from claims. Your wallet waits, because "
        + "buyers can take bank transfers back. Once you trust their payments: p2pnode payout \(node.short())"
      return Notice(.payoutDue, subject: node.hex, message, counterparty: node, amountMicros: micros)
    }
    return findings
  }
}

extension ClaimView {
  /// What is wrong with the claim, including the provider's note while it is in force.
  func warning(_ claim: ClaimDocument) -> Notice? {
    let note = file.status?.outcome == nil ? claim.note : nil
    let warnings = [note?.asSentence].compactMap { $0 } + claim.warnings
    guard !warnings.isEmpty, claim.state != .pending else { return nil }
    let message = "\(claim.title): \(warnings.joined(separator: " ")) \(claim.hint)"
    var notice = Notice(.claimWarning, subject: claim.id, message)
    notice.revision = "\(claim.warnings.count) \(findings.count)\(note ?? "")"
    return notice
  }

  /// The latest change of the claim's state, undelivered hours, each sale, and each statement.
  func events(_ claim: ClaimDocument, currency: String, now: Timestamp) -> [Findings.Event] {
    guard let status = file.status else { return [] }
    func event(_ subject: String, at time: Timestamp, _ message: String) -> Findings.Event {
      let text = "\(claim.title) \(message) \(claim.hint)"
      return (Notice(.claim, subject: "\(claim.id) \(subject)", text, lease: file.claim.hours?.lease), time)
    }
    var events: [Findings.Event] = []
    let times = [status.closedAt, status.foreclosedAt, status.activatedAt, status.acceptedAt, status.offeredAt]
    if let time = times.compactMap({ $0 }).max(), status.stage != .closing {
      let state = claim.actions.contains(.accept) ? "offered to you" : claim.outcome?.rawValue ?? claim.state.rawValue
      let reason = file.isOpen || status.note.isEmpty ? "" : ": \(status.note)"
      events.append(event(state, at: claim.transferee == nil ? time : now, "is \(state)\(reason)."))
    }
    if status.excusedGPUSeconds > 0 {
      let message = "has hours that the provider did not deliver. Their cost is credited."
      events.append(event("undelivered", at: min(now, file.claim.end), message))
    }
    for sale in file.claim.hours == nil ? [] : file.sales {
      let terms = sale.terms
      let hours =
        "\(EvidenceFormat.moment(terms.start)) to \(EvidenceFormat.moment(terms.end))"
      let price = "\(Decimal.format(micros: terms.price.micros)) \(currency) per GPU-hour"
      events.append(
        event(sale.trade.hex, at: terms.deadline, "has sold \(terms.gpus) x \(terms.gpuClass), \(hours), at \(price)."))
    }
    for statement in file.statements where ownKeys.contains(statement.party) {
      let amount = "\(Decimal.format(micros: statement.micros)) \(currency)"
      let time = statement.month.times.upperBound
      events.append(event("\(statement.month)", at: time, "earned you \(amount) in \(statement.month)."))
    }
    return events
  }
}

extension ClaimDocument {
  fileprivate var title: String { "The \(kind.rawValue) \(IdentifierPrefix.short(id))" }
  fileprivate var hint: String { "See `p2pnode claim \(IdentifierPrefix.short(id))`." }
}

extension LeaseView {
  /// The warning that a running machine is about to lose or regain GPUs.
  fileprivate func stageNotice(now: Timestamp) -> Findings.Event? {
    let change = sale.stage(at: now).end
    guard state(now: now) == .ready, change < sale.terms.end, change - now <= LeaseDocument.noticeMs
    else {
      return nil
    }
    let gpus = sale.stage(at: change).gpus
    let kept = gpus == sale.terms.gpus ? "all" : "\(gpus)"
    let what = gpus == 0 ? "stops" : "restarts with \(kept) of its \(sale.terms.gpus) GPUs"
    let message =
      "Lease \(sale.trade.short()) \(what) at \(EvidenceFormat.moment(change)) because some of its hours "
      + "are resold or pledged. Save your work in /workspace."
    return (Notice(.claim, subject: "\(sale.trade.hex) \(change)", message, lease: sale.trade), now)
  }
}
