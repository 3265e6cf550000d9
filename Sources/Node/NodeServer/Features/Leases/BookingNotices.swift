import Accounts
import Leases
import Market
import NodeAPI
import NodeCrypto
import Settlement

/// Tells a buyer of the bookings that it may not be watching, so that none is lost in silence.
@LedgerActor
final class BookingNotices: NoticeSource {
  private let leases: LeaseRuntime
  private let watch: LedgerWatch<TradeID>

  init(leases: LeaseRuntime) {
    self.leases = leases
    watch = LedgerWatch(leases.ledger) { $0.leases }
  }

  func findings(unknownTo board: NoticeBoard, now: Timestamp) -> Findings? {
    guard leases.isRestored else { return nil }
    let ledger = leases.ledger.core
    let sales = Set(ledger.liveSales.map(\.trade)).union(watch.take()).sorted().compactMap { leases.sales[$0] }
    var findings = Findings()
    for sale in sales where sale.terms.buyer == leases.own {
      let lease = leases.core.lease(sale.trade)
      let key = Notice.Key(kind: .purchase, subject: sale.trade.hex)
      if board.isNews(key, at: sale.terms.deadline, now: now), isBookingOrLateFill(sale) {
        findings.events.append((purchaseNotice(sale), sale.terms.deadline))
      }
      guard let lease, lease.record.hasLapsed || (lease.coverDeadline != nil && !lease.record.hasEnd) else { continue }
      let rental = RentalDocument(of: leases.document(sale, now: now), nowMs: now)
      if lease.record.hasLapsed, let lapse = rental[.ended] {
        let notice = rental.notice(.bookingLapsed, subject: rental.current.id.hex, about: lapse)
        findings.events.append((notice, lease.endTime ?? now))
      } else if let dueMicros = rental.current.coverDueMicros, let warning = rental[.paused] {
        var notice = rental.notice(.bookingUnpaid, subject: rental.current.id.hex, about: warning)
        notice.amountMicros = dueMicros
        notice.revision = "\(dueMicros)"
        findings.problems.append(notice)
      }
    }
    findings.events += billNotices(in: ledger.accounts, now: now).map { ($0, now) }
    return findings
  }

  /// A buyer who rents for now, or extends a rental, needs no notice of that.
  private func isBookingOrLateFill(_ sale: Sale) -> Bool {
    guard sale.terms.taker == leases.own else { return true }
    let isExtension = leases.core.lease(sale.trade)?.record.setup?.setup.continues != nil
    return !isExtension && sale.terms.start - sale.terms.deadline > leases.core.rules.immediateMilliseconds
  }

  private func purchaseNotice(_ sale: Sale) -> Notice {
    let terms = sale.terms
    let duration = DurationText.format(sale.duration)
    let message =
      "Bought \(terms.gpus) x \(terms.gpuClass) from \(terms.provider.short()) for \(duration) from "
      + "\(terms.start.utcMinute), at \(Decimal.format(micros: terms.total.micros)) \(terms.currency) in total "
      + "(lease \(sale.trade.short()))."
    return Notice(
      .purchase, subject: sale.trade.hex, message, lease: sale.trade, counterparty: terms.provider,
      amountMicros: terms.total.micros)
  }

  /// One a day for each provider whose bills wait for the owner.
  private func billNotices(in accounts: AccountCore, now: Timestamp) -> [Notice] {
    accounts.counterparties.compactMap { provider in
      let micros = accounts.journal(of: provider).unconfirmedByHandMicros
      guard micros > 0 else { return nil }
      let message =
        "Node \(provider.short()) has billed \(Decimal.format(micros: micros)) \(accounts.currency) for hours that it "
        + "delivered by hand. To confirm and pay: p2pnode pay \(provider.short())"
      let day = UTCText.format(now).prefix(10)
      return Notice(.bill, subject: "\(provider.hex) \(day)", message, counterparty: provider, amountMicros: micros)
    }
  }
}
