import Leases
import Market
import NodeCrypto
import Settlement

/// What the owner does: noting, confirming and declining payments.
extension AccountCore {
  /// A payment from this node, or a correction in the other's favour, with a reference that the two have not used.
  public func draft(_ kind: Payment.Kind, with node: NodeID, micros: Int64, now: Timestamp) -> Payment {
    let (payer, payee) = kind == .correction ? (node, own) : (own, node)
    var payment = Payment(
      kind, payer: payer, payee: payee, reference: "", time: now, micros: micros, currency: currency)
    for count in 1... {
      payment.reference = "\(kind == .correction ? "COR" : "GPU")-\(payer.short(8))-\(payee.short(4))-\(count)"
        .uppercased()
      if accounts[node]?.record.payments[payment.key] == nil { break }
    }
    return payment
  }

  /// Signs a payment that this node has made, or a correction. Noting the same again changes nothing.
  ///
  /// - Returns: the payment that has the reference.
  @discardableResult
  public mutating func note(_ payment: Payment, now: Timestamp, into effects: inout [AccountEffect])
    throws(DocumentError) -> Payment
  {
    try payment.check()
    let node = payment.payer == own ? payment.payee : payment.payer
    let account = accounts[node] ?? Account()
    if let known = account.record.payments[payment.key]?.payment {
      if (known.kind, known.micros, known.way) == (payment.kind, payment.micros, payment.way) { return known }
      throw .field(
        "the reference",
        value: "\(payment.reference), which a \(known.kind) of \(Decimal.format(micros: known.micros)) \(currency) has",
        allowed: "one that was not used before")
    }
    guard claims(of: own, in: account) < Self.mostClaims, account.record.payments.count < Self.mostPayments else {
      throw .field(
        "this payment", value: "one too many",
        allowed: "\(Self.mostClaims) that wait for the other node, and \(Self.mostPayments) in all")
    }
    open(node)
    accounts[node]?.record.insert(SignedPayment(payment, by: identity, network: network))
    proceed(node, now: now, into: &effects)
    return payment
  }

  /// Signs that exactly this payment has come, or that it has not. One that was declined can still be confirmed.
  public mutating func answer(_ payment: Payment, hasCome: Bool, now: Timestamp, into effects: inout [AccountEffect])
    throws(DocumentError)
  {
    guard let known = accounts[payment.payer]?.record.payments[payment.key], known.payment == payment,
      known.author != own
    else {
      throw .field(
        "the payment", value: payment.reference, allowed: "one that another node says it has made to this key")
    }
    guard known.state != .agreed || hasCome else {
      throw .field("payment \(payment.reference)", value: "final", allowed: "one that was not confirmed")
    }
    accounts[payment.payer]?.record.insert(
      hasCome ? known.countersigned(by: identity, network: network) : known.declined(by: identity, network: network))
    proceed(payment.payer, now: now, into: &effects)
  }

  /// The payments that a program may confirm: those that went by one of this node's ways at its own rate, and are dated
  /// within a week of now. The payer chooses the date, which decides the month of the invoice.
  ///
  /// `earlier` counts the payments of the same amount that come first. Where a transfer has no
  /// reference, there have to be more transfers than that.
  public func expected(now: Timestamp) -> [(payment: Payment, earlier: Int)] {
    let waiting = accounts.values.flatMap { account in
      let number = account.record.conditions[own]?.statement.number ?? 0
      return account.record.payments.values.filter { $0.state == .claimed && $0.author != own }.map(\.payment).filter {
        guard let way = $0.way, policy.ways.contains(way), abs($0.time - now) <= 7 * 86_400_000 else { return false }
        return way.kind != .token || number > 0 && $0.sent % 1_000_000 == number * 100
      }
    }
    guard !waiting.isEmpty else { return [] }
    var counted = accounts.values.flatMap(\.record.payments.values).filter {
      $0.state == .agreed && $0.payment.payee == own
    }.map(\.payment)
    return waiting.sorted { ($0.time, $0.key) < ($1.time, $1.key) }.map { payment in
      defer { counted.append(payment) }
      // What was confirmed by hand may name another way than it took.
      let earlier = counted.count {
        $0.sent == payment.sent || $0.payer == payment.payer && $0.micros == payment.micros
      }
      return (payment, earlier)
    }
  }
}
