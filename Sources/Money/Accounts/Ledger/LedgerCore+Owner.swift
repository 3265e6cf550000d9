import Claims
import Invoicing
import Leases
import Lightning
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// What the owner signs or decides in an account.
public enum AccountAction: Sendable {
  /// Sign a payment that this node has made, or a correction. Noting the same again changes nothing.
  case note(Payment)
  /// Sign that a payment was received, or that it was not.
  case answer(Payment, wasReceived: Bool)
  /// Give up what is claimed for a lease.
  case waive(TradeID, renter: NodeID)
  /// Sign that the hours of a purchase were delivered by hand.
  case confirmDelivery(Sale)
  /// Cancel such a purchase within its free minutes.
  case cancel(Sale)
  /// Sign the documents from ``AccountCore/newInvoices(to:_:now:)``.
  case issue([Invoice])
  /// Take an account that is in doubt as complete.
  case acceptBalance(NodeID)
  /// Let the wallet pay what ``AccountCore/heldPayouts`` lists for a node.
  case releasePayouts(to: NodeID)
  /// Decide what has become of a Lightning payment whose outcome the wallet leaves open.
  case resolvePayment(PaymentHash, wasPaid: Bool)
}

/// What a new key could not finish, because only the present one can sign for it.
public struct UnfinishedBusiness: Sendable {
  /// The leases that are not over, or whose last reading is still to be made or signed.
  public let leases: [TradeID]
  /// The payments that wait for a second signature.
  public let payments: [Payment]
  /// The resales and pledges whose hours this node still has to offer or to hold.
  public let claims: [ClaimID]
  /// Whether this node was restored and still waits for claims that its profile lists. A new key has no such profile, so
  /// it could promise the same hours or earnings again.
  public let lacksClaims: Bool
  /// Whether a Lightning payment may be under way.
  public let isPaying: Bool

  /// Whether the key can be replaced without losing anything.
  public var isEmpty: Bool { leases.isEmpty && payments.isEmpty && claims.isEmpty && !lacksClaims && !isPaying }
}

extension LedgerCore {
  /// Carries out what the owner wants. It counts once the effects' rows are on disk.
  ///
  /// - Throws: why the account does not allow it; nothing has changed then.
  public mutating func perform(_ action: AccountAction, now: Timestamp, into effects: inout [LedgerEffect])
    throws(DocumentError)
  {
    var produced: [AccountEffect] = []
    switch action {
    case .note(let payment): try accounts.note(payment, now: now, into: &produced)
    case .answer(let payment, let wasReceived):
      // A reading that arrived a moment ago has to count as debt from before the payment.
      review(claims: accounts.claims.openClaims(with: payment.payer).map(\.id), now: now, into: &effects)
      try accounts.answer(payment, wasReceived: wasReceived, now: now, into: &produced)
    case .waive(let trade, let renter): try accounts.waive(trade, of: renter, now: now, into: &produced)
    case .confirmDelivery(let sale): try confirmByHand(sale, now: now, into: &effects)
    case .cancel(let sale): try cancelByHand(sale, now: now, into: &effects)
    case .issue(let invoices): accounts.issue(invoices, now: now, into: &produced)
    case .acceptBalance(let node): accounts.acceptBalance(with: node, now: now, into: &produced)
    case .releasePayouts(let node): accounts.releasePayouts(to: node, now: now, into: &produced)
    case .resolvePayment(let hash, let wasPaid):
      try accounts.resolvePayment(hash, wasPaid: wasPaid, now: now, into: &produced)
    }
    forward(produced, now: now, into: &effects)
  }

  /// What the provider still claims for a lease, counting a reading that is not on disk yet.
  public func unconfirmedMicros(of lease: LeaseView) -> Int64 {
    guard let receipt = receipts[lease.sale.trade] else { return 0 }
    let journal = accounts.journal(of: lease.sale.node(lease.own.other))
    return journal.unconfirmedMicros(of: Charge(lease.sale, receipt: receipt, record: lease.record))
  }

  /// What has to be finished before the node's key is replaced.
  ///
  /// - Complexity: O(recent leases + accounts).
  public func unfinishedBusiness(now: Timestamp) -> UnfinishedBusiness {
    let open = leases.leases.filter { !$0.isFinished(rules, now: now) }.map(\.sale.trade)
    let unconfirmed = ungreeted.keys.flatMap { undelivered[$0] }.filter { sales[$0].map { now < $0.terms.end } == true }
    let payments = accounts.waitingPayments.filter { $0.payer == own || $0.payee == own }
    let claims = accounts.claims.live.filter { file in
      file.claim.provider == own && file.isOpen && file.status != nil && now < file.remainingHours(in: file.status).end
    }
    return UnfinishedBusiness(
      leases: open + unconfirmed.sorted(), payments: payments, claims: claims.map(\.id),
      lacksClaims: !accounts.hasAllClaims(now: now), isPaying: !accounts.lightningStatus.pendingInvoices.isEmpty)
  }
}
