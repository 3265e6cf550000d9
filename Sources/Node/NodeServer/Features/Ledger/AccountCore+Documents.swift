import Accounts
import Channels
import Coordination
import Deposits
import Leases
import LightningPayments
import Market
import NodeAPI
import NodeCrypto
import Payments
import ProviderTerms
import Settlement

/// Where a charge is found.
struct BilledTrade: Sendable {
  let trade: TradeID
  let counterparty: NodeID
}

/// Accounts as the API shows them.
extension AccountCore {
  /// All accounts, the largest balance first.
  func documents() -> [AccountDocument] {
    counterparties.map(document(of:)).sorted {
      (abs($1.agreed.netMicros), $0.node) < (abs($0.agreed.netMicros), $1.node)
    }
  }

  /// The charges for all leases, in the order of their ids. A trade that is delivered by hand has one once it is billed.
  var billedTrades: [BilledTrade] {
    counterparties.flatMap { node in
      journal(of: node).charges.compactMap { $1.isBilled ? BilledTrade(trade: $0, counterparty: node) : nil }
    }.sorted { $0.trade < $1.trade }
  }

  func chargeDocuments(of trades: some Sequence<BilledTrade>, rentalIDs: [TradeID: TradeID], now: Timestamp)
    -> [ChargeDocument]
  {
    trades.compactMap { billed in
      let journal = journal(of: billed.counterparty)
      guard let charge = journal.charges[billed.trade] else { return nil }
      let hasEnded = charge.record.hasEnd || charge.stopTime <= now
      return ChargeDocument(
        trade: billed.trade.hex, rental: (rentalIDs[billed.trade] ?? billed.trade).hex,
        chargedMicros: journal.bill(for: charge),
        deliveredGpuSeconds: charge.deliveredGPUSeconds, endedMs: hasEnded ? charge.stopTime : nil)
    }
  }

  func statusDocument(now: Timestamp) -> LedgerStatusDocument {
    var document = LedgerStatusDocument(
      strangerCostMicros: strangerBudget.spentMicros, strangerLimitMicros: strangerBudget.limitMicros,
      restoredMs: restoreTime)
    let warnings = policy.staleRateWarnings(now: now)
    document.warnings = warnings.isEmpty ? nil : warnings
    return document
  }

  /// - Parameter leaseCount: how many of the latest leases get their lines.
  func history(of node: NodeID, leaseCount: Int = .max, now: Timestamp) -> AccountHistoryDocument {
    let journal = journal(of: node)
    let sold = revenue(with: node, by: .own)
    let bought = revenue(with: node, by: .other)
    let leases = journal.charges.values.filter { $0.sale.terms.start <= now || $0.record.hasEnd }
    let places = leases.indices.map { (time: leases[$0].lineTime, trade: leases[$0].sale.trade, index: $0) }
    let leaseLines = places.sorted(by: >).prefix(leaseCount).flatMap { place in
      let charge = leases[place.index]
      let figures = (journal.isSold(charge) ? sold : bought)[charge.sale.trade]
      // What the renter has admitted for a lease is on the correction's line.
      return self.lines(charge, in: journal, unpaid: min(figures.unpaidMicros, journal.cost(of: charge)), now: now)
    }
    let lines =
      leaseLines
      + journal.payments.values.filter { $0.state != .agreed || $0.payment.paymentHash == nil }.map {
        line($0, now: now)
      }
      + lightningLines(of: journal.lightning)
      + journal.channels.channels.values.flatMap(Self.lines(of:)) + Self.postingLines(in: journal)
    return AccountHistoryDocument(
      account: document(of: node),
      lines: lines.sorted { ($0.timeMs, $0.id, $0.state.rawValue) > ($1.timeMs, $1.id, $1.state.rawValue) })
  }

  private func lines(_ charge: Charge, in journal: Journal, unpaid: Int64, now: Timestamp) -> [AccountLineDocument] {
    let sign: Int64 = journal.isSold(charge) ? 1 : -1
    var agreed = AccountLineDocument(
      id: charge.sale.trade.hex, kind: .lease, state: .agreed,
      timeMs: charge.lineTime,
      amountMicros: sign * charge.agreedMicros, text: charge.text)
    if !charge.isLease || charge.isByHand { agreed.byHand = true }
    var claimed = agreed
    if !charge.isBilled {
      let terms = charge.sale.terms
      let duration = DurationText.format(charge.sale.duration)
      agreed.text =
        "\(terms.gpus) x \(terms.gpuClass) for \(duration) at \(Decimal.format(micros: terms.price.micros)); "
        + (now < terms.end && (charge.isLease || getsBillByHand(charge.sale)) ? "billed at its end" : "not billed")
    }
    agreed.unpaidMicros = unpaid
    claimed.state = .claimed
    claimed.amountMicros = sign * journal.unconfirmedMicros(of: charge)
    claimed.text = charge.isByHand ? charge.text : "the renter has not signed this part"
    if charge.isByHand, charge.agreedMicros == 0, claimed.amountMicros != 0 { return [claimed] }
    return claimed.amountMicros == 0 ? [agreed] : [agreed, claimed]
  }

  private static func postingLines(in journal: Journal) -> [AccountLineDocument] {
    journal.postingsOfClaims.map(\.statement).filter { $0.micros > 0 }.map { posting in
      AccountLineDocument(
        id: posting.id.hex, kind: .claim, state: .agreed, timeMs: posting.time,
        amountMicros: journal.isIncoming(posting) ? posting.micros : -posting.micros, text: posting.text)
    }
  }

  /// A line for each month in which a channel has paid, with the claims that have redeemed that month's vouchers.
  private static func lines(of ledger: ChannelLedger) -> [AccountLineDocument] {
    let chainID = ledger.channel.terms.asset.chainID
    var total: Int64 = 0
    return ledger.payments.map { payment in
      let before = total
      total += payment.micros
      var line = AccountLineDocument(
        id: payment.id.hex, kind: .voucher, state: .agreed,
        timeMs: payment.voucher.statement.time,
        amountMicros: ledger.isIncoming ? -payment.micros : payment.micros, text: payment.text)
      let claims = (ledger.status?.collections ?? []).filter {
        $0.totalMicros > before && $0.totalMicros - $0.addedMicros < total
      }
      line.claims = claims.isEmpty ? nil : claims.map { TransactionDocument($0, chainID: chainID) }
      return line
    }
  }

  /// A line for each month's confirmed Lightning payments in one direction, since there are hundreds a day.
  private func lightningLines(of book: LightningBook) -> [AccountLineDocument] {
    struct Group: Hashable {
      let month: Month
      let kind: Payment.Kind
      let isIncoming: Bool
    }
    let agreed = book.entries.values.filter { $0.signed.state == .agreed }
    let groups = Dictionary(grouping: agreed) { entry in
      Group(month: Month(of: entry.signed.payment.time), kind: entry.signed.payment.kind, isIncoming: entry.isIncoming)
    }
    return groups.compactMap { group, entries in
      let payments = entries.map(\.signed.payment).sorted { ($0.time, $0.reference) < ($1.time, $1.reference) }
      guard let first = payments.first, let last = payments.last else { return nil }
      let micros = payments.sum(\.micros)
      let invoices = payments.count == 1 ? "1 invoice" : "\(payments.count) invoices"
      let fees = group.isIncoming ? 0 : RoutingFee.satoshis(for: payments.compactMap(lightningStatus.routingFee(of:)))
      let feeNote = fees > 0 ? ", and \(fees) sat in routing fees" : ""
      return AccountLineDocument(
        id: first.id.hex, kind: .init(group.kind), state: .agreed, timeMs: last.time,
        amountMicros: group.isIncoming ? -micros : micros,
        text: "\(payments.sum(\.sent)) sat by Lightning in \(group.month), \(invoices)\(feeNote)")
    }
  }

  func line(_ signed: SignedPayment, now: Timestamp) -> AccountLineDocument {
    let payment = signed.payment
    var line = AccountLineDocument(
      id: payment.id.hex, kind: .init(payment.kind), state: .init(name: "\(signed.state)"),
      timeMs: payment.time,
      amountMicros: ownKeys.contains(payment.payer) ? payment.micros : -payment.micros,
      text: payment.text)
    line.reference = payment.reference
    guard signed.state == .claimed, !ownKeys.contains(payment.author) else { return line }
    guard payment.paymentHash == nil else {
      line.warnings = ["Your node confirms this by itself once your Lightning wallet reports the payment."]
      return line
    }
    // The author chooses what it signs, so the owner has to see where that is not what it has asked for.
    if let method = payment.method, !policy.accepts(method) {
      let isRateOfPayer = policy.methods.contains { $0.destination == method.destination && $0.rate == nil }
      let doubt =
        isRateOfPayer ? "you state no rate, so the payer chose one" : "the address or rate does not match yours"
      line.text = "\(doubt): \(line.text)"
    }
    if payment.time < now - Self.paymentAgeMilliseconds { line.text = "dated more than a week ago: " + line.text }
    if payment.kind != .correction, let earlier = possibleDuplicate(of: payment) {
      line.warnings = [
        "You already confirmed \(earlier.reference) for about the same amount. Check that both payments arrived."
      ]
    }
    return line
  }
}

extension Charge {
  fileprivate var lineTime: Timestamp { reading?.time ?? sale.terms.start }
}

extension AccountLineDocument.Kind {
  fileprivate init(_ kind: Payment.Kind) {
    switch kind {
    case .payment: self = .payment
    case .refund: self = .refund
    case .correction: self = .correction
    }
  }
}

extension EarlyEndTerm {
  init(_ document: EarlyEndDocument) { self = document == .used ? .timeUsed : .wholeWindow }
}
