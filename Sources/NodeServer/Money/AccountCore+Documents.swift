import Accounts
import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement

/// Accounts as the API shows them.
extension AccountCore {
  /// All accounts, the largest balance first.
  func documents(now: Timestamp) -> [AccountDocument] {
    ledger.pages.keys.map { document(of: $0, now: now) }.sorted {
      (abs($1.agreed.netMicros), $0.node) < (abs($0.agreed.netMicros), $1.node)
    }
  }

  func document(of node: NodeID, now: Timestamp) -> AccountDocument {
    let page = ledger[node]
    let (standing, conduct) = (standing(of: node, now: now), page.conduct(now: now))
    var document = AccountDocument(
      node: node.hex, currency: currency, agreed: BalanceDocument(page.agreed), claimed: BalanceDocument(page.claimed),
      limitMicros: limit(of: node),
      sells: standing.sells, buys: standing.buys, leasesKept: conduct.kept, leasesBroken: conduct.broken,
      leasesAccused: conduct.accused)
    guard let stated = conditions(of: node) else { return document }
    document.ways = stated.ways.map { "\($0.kind)" }
    document.name = stated.business.name.isEmpty ? nil : stated.business.name
    document.credit = CreditDocument(
      limitMicros: stated.limitMicros, pauseAfterMs: stated.pauseAfterMilliseconds,
      endAfterMs: stated.endAfterMilliseconds)
    return document
  }

  func history(of node: NodeID, now: Timestamp) -> AccountHistoryDocument {
    let lines =
      ledger[node].charges.filter { $0.sale.terms.start <= now || $0.proof.hasEnd }.flatMap(lines)
      + ledger[node].payments.map(line)
    return AccountHistoryDocument(
      account: document(of: node, now: now),
      lines: lines.sorted { ($0.timeMs, $0.id, $0.state) > ($1.timeMs, $1.id, $1.state) })
  }

  private func lines(_ charge: Charge) -> [AccountLineDocument] {
    let terms = charge.sale.terms
    let sign: Int64 = ledger.ownKeys.contains(terms.provider) ? 1 : -1
    let agreed = AccountLineDocument(
      id: charge.sale.trade.hex, kind: "lease", state: "agreed",
      timeMs: (charge.reading?.time ?? terms.start).milliseconds,
      amountMicros: sign * charge.agreedMicros, text: charge.text)
    guard charge.claimedMicros > 0 else { return [agreed] }
    var claimed = agreed
    (claimed.state, claimed.amountMicros, claimed.text) = (
      "claimed", sign * charge.claimedMicros, "the renter has not signed this part"
    )
    return [agreed, claimed]
  }

  func line(_ signed: SignedPayment) -> AccountLineDocument {
    let payment = signed.payment
    var line = AccountLineDocument(
      id: payment.id.hex, kind: "\(payment.kind)", state: "\(signed.state)", timeMs: payment.time.milliseconds,
      amountMicros: ledger.ownKeys.contains(payment.payer) ? payment.micros : -payment.micros, text: payment.text)
    line.reference = payment.reference
    // The payer chooses what it signs, so the payee has to see where that is not what it has asked for.
    if signed.state == .claimed, line.amountMicros < 0, let way = payment.way, !policy.ways.contains(way) {
      line.text = "not your address or not your rate: " + line.text
    }
    return line
  }
}

extension BalanceDocument {
  fileprivate init(_ sums: Balance) {
    self.init(
      soldMicros: sums.sold, boughtMicros: sums.bought, receivedMicros: sums.received, paidMicros: sums.paid,
      correctedMicros: sums.corrected, netMicros: sums.net)
  }
}

extension ReadingDocument {
  init?(_ lease: LeaseView, isOver: Bool) {
    guard let reading = lease.record.reading else { return nil }
    let charge = Charge(lease.sale, lease.record)
    self.init(
      agreedMicros: charge.agreedMicros, claimedMicros: charge.claimedMicros,
      gpuSeconds: charge.reading?.gpuSeconds ?? 0)
    objection =
      switch lease.objection {
      case .tooMuch: "the provider claims time in which the machine could not be used"
      case .unseen: "the provider claims more time than this node signs for unseen"
      case .noAnswer: "the machine does not answer"
      case nil: nil
      }
    if let pause = reading.pause, !isOver {
      (pauseReason, deadlineMs) = ("\(pause.reason)", pause.deadline.milliseconds)
    }
    if let found = reading.evidence {
      (source, joules, loadPercent, memoryMib) = (found.source, found.joules, found.loadPercent, found.memoryMiB)
    }
  }
}
