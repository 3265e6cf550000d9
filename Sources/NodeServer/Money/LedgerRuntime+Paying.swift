import Accounts
import CQREncode
import Dispatch
import Gossip
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Records

/// Bills, and the owner's program that confirms payments.
extension LedgerRuntime {
  func bill(_ payee: NodeID, _ request: PaymentRequest) async throws -> BillDocument {
    _ = await leases?.outlooks(of: [payee])
    await ask([payee], opens: true)
    return try await snapshot.bill(payee, request, now: NodeRuntime.now)
  }

  /// Asks the owner's program about the payments that wait. On the queue only.
  func confirmReceivedPayments() {
    guard let confirmCommand = settings.confirmCommand, !isConfirming else { return }
    let expected = core.accounts.expected(now: NodeRuntime.now)
    guard !expected.isEmpty else { return }
    isConfirming = true
    DispatchQueue.global().async {
      let result = Result { try self.program.run(confirmCommand, expecting: expected) }
      self.queue.async {
        do {
          // What the owner has confirmed meanwhile may be the very transfer that the program has found.
          let present = self.core.accounts.expected(now: NodeRuntime.now)
          for found in try result.get() where present.contains(where: { $0 == found }) {
            try self.change {
              try $0.perform(.answer(found.payment, wasReceived: true), now: NodeRuntime.now, into: &$1)
            }
          }
          self.isConfirming = false
        } catch {
          self.logger.warning(
            "the program of pay.confirm has failed; it runs again in a minute", metadata: ["why": "\(error)"])
          self.queue.asyncAfter(deadline: .now() + 60) { self.isConfirming = false }
        }
      }
    }
  }
}

extension AccountCore {
  func bill(_ payee: NodeID, _ request: PaymentRequest, now: Timestamp) throws -> BillDocument {
    let page = journal(of: payee)
    let ways = conditions(of: payee)?.methods ?? []
    if request.amountMicros == nil, let doubt = doubt(about: payee) {
      throw Problem.notNow("The balance is in doubt", "\(doubt.text(about: payee)); name an amount to pay")
    }
    let owed = -page.agreed.net - page.claimed.paid
    guard request.amountMicros != nil || owed > 0 else {
      let waiting = page.claimed.paid > 0 ? " beyond what waits for its confirmation" : ""
      throw Problem.notNow(
        "Nothing is owed", "nothing is owed to \(payee.short())\(waiting); name an amount to pay ahead")
    }
    // A correction names no way, and a declined payment may have gone astray.
    let paidTo = page.payments.values.filter { $0.state != .declined }.map(\.payment)
      .filter { !page.isIncoming($0) && $0.kind != .correction }
      .sorted { $0.time < $1.time }.compactMap(\.method)
    let usual =
      ways.first { $0.kind == paidTo.last?.kind } ?? ways.first { $0.rate != nil || $0.currency == currency }
      ?? ways.first
    var wanted = request
    wanted.amountMicros = request.amountMicros ?? owed
    wanted.way = request.way ?? usual.map { "\($0.kind)" }
    let payment = try payment(with: payee, wanted, now: now)
    (wanted.amountMicros, wanted.reference, wanted.address) = (
      payment.micros, payment.reference, payment.method?.address
    )
    (wanted.rateMicros, wanted.rateSource) = (payment.method?.rate?.micros, payment.method?.rate?.source)
    var bill = BillDocument(
      node: payee.hex, payment: wanted, amountMicros: payment.micros, ways: ways.map { "\($0.kind)" })
    guard let way = payment.method else { return bill }
    (bill.sent, bill.destination) = ("\(payment.sentText) \(way.currency)", way.destination)
    if let last = paidTo.last, request.address == nil, !paidTo.contains(where: { $0.destination == way.destination }) {
      bill.formerDestination = last.destination
    } else {
      (bill.link, bill.code) = (payment.link, payment.codeText.flatMap(Self.qrCode))
    }
    return bill
  }

  /// The payment that a request describes.
  func payment(with other: NodeID, _ request: PaymentRequest, now: Timestamp) throws -> Payment {
    guard let kind = Payment.Kind.allCases.first(where: { "\($0)" == request.kind ?? "payment" }) else {
      throw Problem.badRequest("kind is \"\(request.kind?.excerpt ?? "")\"; allowed: payment, refund, correction")
    }
    guard let micros = request.amountMicros else {
      throw Problem.badRequest("the amount is missing; allowed: more than 0 \(currency)")
    }
    var payment = draft(kind, with: other, micros: micros, now: now)
    (payment.reference, payment.note) = (request.reference ?? payment.reference, request.note ?? "")
    do throws(DocumentError) { try payment.check() } catch { throw Problem.badRequest(error.description) }
    guard let name = request.way, kind != .correction else {
      guard request.rateMicros == nil else {
        throw Problem.badRequest("a rate is given without a way; allowed: both, or no rate")
      }
      return payment
    }
    let stated = conditions(of: other)
    guard let stated, var way = stated.methods.first(where: { "\($0.kind)" == name }) else {
      let names = (stated?.methods ?? []).map { "\($0.kind)" }.joined(separator: ", ")
      throw Problem.badRequest(
        "the way is \"\(name.excerpt)\"; allowed: \(names.isEmpty ? "none, since \(other.short()) has named none" : names)"
      )
    }
    if let address = request.address, address != way.address {
      throw Problem.badRequest(
        "the address is \"\(address.excerpt)\"; allowed: the one that the payee names, \(way.address)")
    }
    way.rate = way.currency == currency ? nil : try rate(of: way, request)
    payment.send(by: way, account: stated.number)
    return payment
  }

  private func rate(of way: PaymentMethod, _ request: PaymentRequest) throws -> Rate {
    if let stated = way.rate, request.rateMicros ?? stated.micros == stated.micros { return stated }
    guard let rate = Rate(micros: request.rateMicros ?? 0, source: request.rateSource ?? "") else {
      throw Problem.badRequest(
        "the rate for \(way.currency) is missing or has no source; allowed: what 1 \(way.currency) is worth in \(currency), and in at most "
          + "\(Rate.longestSource) bytes where that is from, as in: rate 1.08 from ECB")
    }
    return rate
  }

  /// The rows of a QR code, at the level of error correction that EPC069-12 demands.
  private static func qrCode(_ text: String) -> [String]? {
    guard let code = QRcode_encodeString8bit(text, 0, QR_ECLEVEL_M) else { return nil }
    defer { QRcode_free(code) }
    let width = Int(code.pointee.width)
    let modules: [Character] = UnsafeBufferPointer(start: code.pointee.data, count: width * width).map {
      $0 & 1 == 1 ? "1" : "0"
    }
    return (0..<width).map { String(modules.dropFirst($0 * width).prefix(width)) }
  }
}
