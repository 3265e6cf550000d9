import Accounts
import Coordination
import Market
import NodeAPI
import NodeCrypto
import Payments
import Records

/// The payer's side: from a request to a payment, and to the bill that shows how to make it.
extension AccountCore {
  /// - Parameter hasUncoveredBooking: whether a booking with the payee is about to lapse.
  func bill(_ payee: NodeID, _ request: PaymentRequest, hasUncoveredBooking: Bool = false, now: Timestamp) throws
    -> BillDocument
  {
    let choices = PaymentChoices(conditions(of: payee)?.methods ?? [], currency: currency)
    let journal = journal(of: payee)
    if choices.names.isEmpty, request.amountMicros != nil, journal.charges.isEmpty, journal.agreed.net >= 0 {
      throw Problem.notNow("No way to pay is known", Self.noMethodText(payee))
    }
    let used = methodsUsed(toPay: payee)
    var completed = request
    completed.amountMicros = try request.amountMicros ?? amountOwed(to: payee, withCover: hasUncoveredBooking, now: now)
    completed.way = request.way ?? choices.preferredMethod(lastUsed: used.last).map(choices.name(of:))

    // Cash has no fractions of a cent either. What goes by bank or token is rounded in its own currency.
    let isByHand = completed.way == nil || completed.way == "\(PaymentMethod.Kind.other)"
    if isByHand, request.amountMicros == nil {
      let cent = Decimal.microsPerUnit / 100
      completed.amountMicros = completed.amountMicros.map { ($0 + cent - 1) / cent * cent }
    }
    let payment = try payment(with: payee, completed, now: now)
    completed.amountMicros = payment.micros
    completed.reference = payment.reference
    completed.way = payment.method.map(choices.name(of:)) ?? completed.way
    completed.address = payment.method?.address
    completed.rateMicros = payment.method?.rate?.micros
    completed.rateSource = payment.method?.rate?.source
    var bill = BillDocument(node: payee.hex, payment: completed, amountMicros: payment.micros, ways: choices.names)
    guard let method = payment.method else { return bill }

    if let fault = method.addressFault {
      throw Problem.notNow(
        "The payee's address is invalid",
        "money sent to \(method.destination) would be lost: \(fault). Ask the owner of \(payee.short()) to correct it")
    }
    bill.sent = "\(payment.sentText) \(method.currency)"
    bill.destination = method.destination
    if let date = method.rate?.staleDate(now: now) {
      bill.warnings = ["The rate is from \(date) and may be out of date. Check it before you pay."]
    }
    let wasPaidBefore = used.contains { $0.destination == method.destination || $0.hasSameIBAN(as: method) }
    let isKnownDestination = request.address != nil || wasPaidBefore
    if let last = used.last, !isKnownDestination {
      bill.formerDestination = last.destination
    } else {
      bill.link = payment.link
      bill.code = payment.codeText.flatMap(QRCode.rows(of:))
    }
    return bill
  }

  /// The payment that a request describes.
  func payment(with other: NodeID, _ request: PaymentRequest, now: Timestamp) throws -> Payment {
    guard let kind = Payment.Kind.allCases.first(where: { "\($0)" == request.kind ?? "payment" }) else {
      throw Problem.badRequest("kind is \"\(request.kind?.excerpt ?? "")\"; allowed: payment, refund, correction")
    }
    guard let micros = request.amountMicros else {
      throw Problem.badRequest("the amount is required and must be more than 0 \(currency)")
    }
    var payment = draft(kind, with: other, micros: micros, now: now)
    payment.reference = request.reference ?? payment.reference
    payment.note = request.note ?? ""
    do throws(DocumentError) {
      try payment.check()
    } catch {
      throw Problem.badRequest(error.description)
    }
    guard let name = request.way, kind != .correction else {
      guard request.rateMicros == nil else {
        throw Problem.badRequest("a rate needs a payment method; name the method or leave out the rate")
      }
      return payment
    }

    let stated = conditions(of: other)
    let choices = PaymentChoices(stated?.methods ?? [], currency: currency)
    guard let stated, var method = choices.method(named: name, hasRate: request.rateMicros != nil) else {
      let names = choices.names.joined(separator: ", ")
      guard !names.isEmpty else { throw Problem.badRequest(Self.noMethodText(other)) }
      throw Problem.badRequest("the payment method is \"\(name.excerpt)\"; allowed: \(names)")
    }
    if let address = request.address, address != method.address {
      throw Problem.badRequest(
        "the address \"\(address.excerpt)\" does not match the payee's address, \(method.address)")
    }
    method.rate = method.currency == currency ? nil : try rate(of: method, request)
    payment.send(by: method, account: stated.number)
    return payment
  }

  private static func noMethodText(_ payee: NodeID) -> String {
    "\(payee.short()) has named no payment method to your node. A provider tells only its customers, so rent or book "
      + "first, and then pay. Otherwise ask its owner"
  }

  private func amountOwed(to payee: NodeID, withCover: Bool, now: Timestamp) throws -> Int64 {
    if let doubt = doubt(about: payee) {
      throw Problem.notNow("The balance may be incomplete", "\(doubt.text(about: payee)); specify the amount to pay")
    }
    let journal = journal(of: payee)
    // What a renter has paid for hours that are still to be billed is no debt to it.
    let neededAdvance = min(journal.paidAhead.theirs, journal.booked.sold + journal.unconfirmed.sold)
    let debt = min(
      suggestedPaymentMicros(to: payee, now: now), neededAdvance > 0 ? -journal.agreed.net - neededAdvance : .max)
    let owed = max(debt, withCover ? document(of: payee).coverDueMicros : 0)
    guard owed > 0 else {
      if journal.unconfirmedByHandMicros > 0 {
        throw Problem.notNow(
          "Nothing is confirmed",
          "\(payee.short()) has billed hours that you have not confirmed; `accounts \(payee.short())` shows how to")
      }
      if neededAdvance > 0 {
        throw Problem.notNow(
          "Nothing is owed", "\(payee.short()) has paid ahead for its bookings; specify an amount to refund")
      }
      let waiting = journal.unconfirmed.paid > 0 ? " apart from payments that it has not confirmed yet" : ""
      throw Problem.notNow(
        "Nothing is owed", "you owe \(payee.short()) nothing now\(waiting); specify an amount to pay in advance")
    }
    return owed
  }

  /// The methods of this node's payments to a payee, the oldest first. A declined payment may have gone astray, so it
  /// does not count.
  private func methodsUsed(toPay payee: NodeID) -> [PaymentMethod] {
    let journal = journal(of: payee)
    let payments = journal.payments.values.filter { $0.state != .declined }.map(\.payment)
    let outgoing = payments.filter { !journal.isIncoming($0) && $0.kind != .correction && $0.paymentHash == nil }
    return outgoing.sorted { $0.time < $1.time }.compactMap(\.method)
  }

  /// The payee's rate, unless the request states another.
  private func rate(of method: PaymentMethod, _ request: PaymentRequest) throws -> Rate {
    let overridesRate = request.rateMicros != nil && request.rateMicros != method.rate?.micros
    if let stated = method.rate, !overridesRate { return stated }
    guard let micros = request.rateMicros else {
      throw Problem.badRequest(
        "the payee takes \(method.currency) but states no rate for it. Ask it to set one, or give the rate that you have "
          + "agreed on, as in: rate 1.08 from ECB")
    }
    guard let rate = Rate(micros: micros, source: request.rateSource ?? "") else {
      throw Problem.badRequest(
        "a rate for \(method.currency) and its source are required. Give the value of 1 \(method.currency) in "
          + "\(currency) and a source of at most \(Rate.longestSource) bytes, as in: rate 1.08 from ECB")
    }
    return rate
  }
}
