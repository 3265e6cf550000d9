import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// What the owner signs: payments, answers to payments, and waivers.
extension AccountCore {
  /// A payment from this node, or a correction in the other's favour, with a reference that the two have not used.
  public func draft(_ kind: Payment.Kind, with node: NodeID, micros: Int64, now: Timestamp) -> Payment {
    let isCorrection = kind == .correction
    let payer = isCorrection ? node : own
    let payee = isCorrection ? own : node
    var payment = Payment(
      kind, payer: payer, payee: payee, reference: "", time: now, micros: micros, currency: currency)
    for count in 1... {
      payment.reference = "\(isCorrection ? "COR" : "GPU")-\(payer.short(8))-\(payee.short(4))-\(count)".uppercased()
      if accounts[node]?.record[payment.key] == nil { break }
    }
    return payment
  }

  /// Signs a payment that this node has made, or a correction. Noting the same again changes nothing.
  mutating func note(_ payment: Payment, now: Timestamp, into effects: inout [AccountEffect]) throws(DocumentError) {
    try payment.check()
    guard payment.author == own, let node = counterparty(of: payment) else {
      throw .cannotSign("payment \(payment.reference) is not from this node to another node")
    }
    if let known = accounts[node]?.record[payment.key]?.payment?.payment {
      if known.kind == payment.kind, known.micros == payment.micros, known.method == payment.method { return }
      let amount = Decimal.format(micros: known.micros)
      throw .cannotSign(
        "the reference \(payment.reference) is already used by a \(known.kind) of \(amount) \(currency); use a new one")
    }
    // The other node would refuse it, and the two would never finish comparing their records.
    if payment.kind == .correction, accounts[node]?.record.allowsCorrections != true {
      throw .cannotSign("there is nothing to correct: you have not traded with \(node.short())")
    }
    let waiting = accounts[node]?.record.waitingPayments.values.count { $0.author == own } ?? 0
    guard waiting < Self.maximumWaitingPayments else {
      throw .cannotSign("too many unconfirmed payments: the limit is \(Self.maximumWaitingPayments)")
    }
    add(.payment(.signed(payment, by: identity, network: network)), to: node, now: now, into: &effects)
  }

  /// Signs that exactly this payment was received, or that it was not. One that was declined can still be confirmed.
  mutating func answer(_ payment: Payment, wasReceived: Bool, now: Timestamp, into effects: inout [AccountEffect])
    throws(DocumentError)
  {
    guard payment.answerer == own, let node = counterparty(of: payment),
      let known = accounts[node]?.record[payment.key]?.payment, known.payment == payment
    else {
      throw .cannotSign("no other node has reported payment \(payment.reference) to this node's current key")
    }
    let answer: SignedPayment
    if wasReceived {
      answer = known.confirmed(by: identity, network: network)
    } else if known.state == .agreed {
      throw .cannotSign("payment \(payment.reference) is already confirmed and cannot be declined")
    } else if payment.kind == .correction {
      throw .cannotSign("\(payment.reference) is a correction in your favour and cannot be declined")
    } else {
      answer = known.countersigned(by: identity, as: .decliner, network: network)
    }
    add(.payment(answer), to: node, now: now, into: &effects)
  }

  /// Notes this node's unanswered payments again if the other owner has replaced the key that they name.
  func readdressPayments(in account: inout Account) {
    // Only a finished comparison shows that the former key has not answered.
    guard account.keys.count > 1, account.replica.isShared else { return }
    let stranded = account.record.waitingPayments.values.filter {
      ownKeys.contains($0.author) && $0.answerer != account.node
    }
    for payment in stranded.sorted(by: { $0.key < $1.key }) {
      let readdressed = payment.addressed(by: own, to: account.node)
      let versions = ownKeys.flatMap { author in account.keys.map { payment.addressed(by: author, to: $0) } }
      let isAnswered = versions.compactMap { account.record[$0.key]?.payment }.contains { $0.state != .claimed }
      guard !isAnswered, account.record[readdressed.key] == nil else { continue }
      account.add(.payment(.signed(readdressed, by: identity, network: network)), isOwn: true)
    }
  }

  /// The claims against a node that this one can waive: those of leases that are over, the oldest first.
  public func waivableClaims(against node: NodeID, now: Timestamp) -> [Charge] {
    let journal = journal(of: node)
    return journal.unconfirmedCharges.filter { journal.isSold($0) && ($0.record.hasEnd || $0.sale.terms.end <= now) }
  }

  /// Gives up what is claimed for a lease.
  mutating func waive(_ trade: TradeID, of node: NodeID, now: Timestamp, into effects: inout [AccountEffect])
    throws(DocumentError)
  {
    guard let charge = waivableClaims(against: node, now: now).first(where: { $0.sale.trade == trade }) else {
      throw .cannotSign(
        "lease \(trade.short()) has nothing to waive; only unconfirmed time of a sold lease that has ended can be waived"
      )
    }
    // Only the open part is waived. What a correction has settled must not become free for another claim.
    let waived = accounts[node]?.journal.waived[trade] ?? 0
    let micros = min(waived + journal(of: node).unconfirmedMicros(of: charge), Payment.amounts.upperBound)
    let waiver = Waiver(trade: trade, renter: node, micros: micros, time: now)
    add(.waiver(waiver.signed(by: identity, network: network)), to: node, now: now, into: &effects)
  }

  /// Takes an account that is in doubt as complete.
  mutating func acceptBalance(with node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    guard var account = accounts.removeValue(forKey: node) else { return }
    advanceRecovery(of: &account, to: .accepted, into: &effects)
    accounts[node] = account
    proceed(node, now: now, into: &effects)
  }

  /// Lets the wallet pay out all that claims have credited to a node so far.
  mutating func releasePayouts(to node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    guard let micros = accounts[node]?.journal.creditedMicros else { return }
    accounts[node]?.releasedMicros = micros
    accounts[node]?.store(StoredRow(releasedTo: node, micros: micros))
    proceed(node, now: now, into: &effects)
    effects.append(.wakeWallet)
  }

  /// Adds an entry that this node has signed.
  mutating func add(_ entry: AccountEntry, to node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    ensureAccount(with: node)
    accounts[node]?.add(entry, isOwn: true)
    proceed(node, now: now, into: &effects)
  }
}
