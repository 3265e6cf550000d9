import Accounts
import NodeAPI
import NodeCrypto
import Payments

extension AccountCore {
  package func document(of node: NodeID) -> AccountDocument {
    let journal = journal(of: node)
    let status = creditStatus(of: node)
    var document = AccountDocument(
      node: node.hex, currency: currency, agreed: BalanceDocument(journal.agreed),
      claimed: BalanceDocument(journal.unconfirmed), limitMicros: status.limitMicros, sells: status.sells,
      buys: status.buys, leasesKept: journal.conduct.kept, leasesBroken: journal.conduct.broken,
      leasesAccused: journal.conduct.accused)
    document.bookedMicros = journal.bookedMicros
    func positive(_ micros: Int64) -> Int64? { micros > 0 ? micros : nil }
    document.openSalesMicros = positive(journal.booked.sold)
    document.openPurchasesMicros = positive(journal.booked.bought)
    document.toConfirmMicros = positive(journal.unconfirmedByHandMicros)
    document.paidAheadMicros = positive(journal.paidAhead.ours)
    document.receivedAheadMicros = positive(journal.paidAhead.theirs)
    document.fundsMicros = fundsMicros(at: node)
    if !journal.channels.channels.isEmpty {
      document.depositMicros = depositMicros(with: node) + coverMicros(of: node)
      document.voucherMicros = journal.channels.voucherMicros
    }
    if !journal.lightning.entries.isEmpty {
      document.lightningMicros = journal.lightning.receivedMicros + journal.lightning.paidMicros
      document.arrivingMicros = positive(lightningStatus.arrivingMicros(from: node))
    }
    document.sendingMicros = lightningStatus.paymentUnderWay(to: node)?.memo.micros
    document.returningMicros = positive(lightningStatus.returningMicros(from: node))
    document.invoiceCount = journal.invoices.count
    document.doubt = doubt(about: node)?.text(about: node)
    guard let stated = conditions(of: node) else { return document.worded }
    document.ways = stated.methods.map { "\($0.kind)" }
    document.methods = PaymentChoices(stated.methods, currency: currency).names
    let name = business(of: node).name
    document.name = name.isEmpty ? nil : name
    var credit = CreditDocument(
      limitMicros: stated.limitMicros, pauseAfterMs: stated.pauseAfterMilliseconds,
      endAfterMs: stated.endAfterMilliseconds)
    // Without a worker, nothing measures the time used.
    credit.earlyEnd = stated.terms.flatMap { $0.isMetered ? EarlyEndDocument($0.earlyEnd) : nil } ?? .window
    credit.admission = stated.terms.map { AdmissionDocument($0.admission) }
    credit.coverWithinMs = stated.terms?.coverWithinMilliseconds
    document.credit = credit
    return document.worded
  }
}

extension Doubt {
  /// Why the balance with a node may be incomplete, for people.
  package func text(about node: NodeID) -> String {
    let reason: String
    switch self {
    case .notCompared:
      reason = "this node was restored and has not yet compared the account with \(node.short())"
    case .missingReadings(let trades):
      let named = trades.map { $0.short() }.excerpt(upTo: 3)
      reason = "after the restore, \(node.short()) did not return all readings of lease \(named)"
    }
    return "the balance may be incomplete: \(reason)"
  }
}

extension AdmissionDocument {
  fileprivate init(_ admission: SalesTerms.Admission) {
    self =
      switch admission {
      case .onCredit: .credit
      case .coveredOnly: .covered
      case .refused: .refused
      }
  }
}

extension BalanceDocument {
  fileprivate init(_ sums: Balance) {
    self.init(
      soldMicros: sums.sold, boughtMicros: sums.bought, receivedMicros: sums.received, paidMicros: sums.paid,
      correctedMicros: sums.corrected, netMicros: sums.net)
    if sums.receivable != 0 || sums.payable != 0 { claimsMicros = sums.receivable - sums.payable }
  }
}
