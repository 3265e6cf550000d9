import Accounts
import Invoicing
import Market
import NodeCrypto

/// The problems in accounts that the owner is told about.
extension AccountCore {
  /// A notice for each renter that still owes money and has a lease that ended unpaid.
  func debtNotices(after leases: [SoldLease], now: Timestamp) -> [Notice] {
    let unpaid = leases.filter { $0.hasEndedUnpaid(now: now) }
    let byRenter = Dictionary(grouping: unpaid) { presentKey(of: $0.terms.buyer) }
    return byRenter.sorted { $0.key < $1.key }.compactMap { renter, leases in
      let owed = journal(of: renter).creditGiven
      guard owed > 0, let latest = leases.max(by: { $0.end < $1.end }) else { return nil }
      let message =
        "Lease \(latest.trade.short()) ended unpaid, and \(renter.short()) owes you \(amount(owed)). See `p2pnode "
        + "accounts \(renter.short())`."
      var notice = Notice(
        .debt, subject: renter.hex, message, lease: latest.trade, counterparty: renter, amountMicros: owed)
      notice.revision = latest.trade.hex
      return notice
    }
  }

  /// A notice for each payment that another node says it has made, and that the owner has not answered.
  ///
  /// - Parameter latest: payments with a later date are left out; nil leaves out none.
  func waitingPaymentNotices(datedUntil latest: Timestamp?, now: Timestamp) -> [Notice] {
    counterparties.flatMap { payer -> [Notice] in
      let journal = journal(of: payer)
      guard journal.unconfirmed.received > 0 else { return [] }
      let waiting = journal.payments.values.filter { $0.state == .claimed }.map(\.payment).filter { payment in
        journal.isIncoming(payment) && payment.kind != .correction && !ownKeys.contains(payment.author)
          && payment.time <= latest ?? .maximum && !lightningStatus.isArriving(payment, now: now)
      }
      return waiting.sorted { $0.id < $1.id }.map { payment in
        let message =
          "Node \(payer.short()) says it has paid you \(amount(payment.micros)). Check that the money has arrived, "
          + "then confirm it; `p2pnode accounts \(payer.short())` shows how."
        return Notice(
          .paymentWaiting, subject: payment.id.hex, message, counterparty: payer, amountMicros: payment.micros)
      }
    }
  }

  /// An event for each invoice of another node that may be news.
  func invoiceEvents(now: Timestamp) -> [Findings.Event] {
    let earliest = CalendarDate(of: now - NoticeBoard.eventLifeMilliseconds)
    let isRecent: (Invoice) -> Bool = { $0.kind == .invoice && $0.issueDate > earliest }
    let sellers = counterparties.filter { node in
      let journal = journal(of: node)
      return journal.agreed.net < 0 && journal.invoices.values.contains(where: isRecent)
    }
    return sellers.flatMap { seller in
      invoices(with: seller, by: .other).invoices.filter(isRecent).map { invoice in
        let message =
          "Node \(seller.short()) has sent you invoice \(invoice.number), with \(invoice.due) \(invoice.currency) due on "
          + "\(invoice.dueDate). See `p2pnode invoices`, and pay with `p2pnode pay \(seller.short())`."
        let notice = Notice(
          .invoice, subject: invoice.id.hex, message, counterparty: seller, amountMicros: invoice.ledgerMicros)
        return (notice, now)
      }
    }
  }

  private func amount(_ micros: Int64) -> String { "\(Decimal.format(micros: micros)) \(currency)" }
}

extension RefusedEntry {
  func notice(about node: NodeID) -> Notice {
    let refusal =
      switch refuser {
      case .own: "Your node does not accept \(name) from \(node.short())."
      case .other: "Node \(node.short()) does not accept \(name)."
      }
    let advice =
      "The rest of the account works, but your balances may differ. Check both clocks, and compare `p2pnode accounts "
      + "\(node.short())` with that node's owner."
    return Notice(.entryRefused, subject: node.hex, "\(refusal) \(advice)", counterparty: node)
  }
}
