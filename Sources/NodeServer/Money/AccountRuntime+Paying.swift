import Accounts
import CQREncode
import Gossip
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// What the owner asks of the accounts.
extension AccountRuntime {
  /// Asks nodes for their present conditions, and waits a moment for those that are connected.
  func ask(_ nodes: Set<NodeID>, opens: Bool) async -> AccountCore {
    await onQueue { for node in nodes.sorted() { self.handle(.asked(node, opens: opens)) } }
    let connected = await node.read { core, _ in
      nodes.intersection(core.peers.filter { $0.delivery != .unknown }.map(\.node))
    }
    return await wait(atMost: .seconds(opens ? 5 : 1)) { connected.allSatisfy($0.isShared) }
  }

  private func wait(atMost limit: Duration, until holds: (AccountCore) -> Bool) async -> AccountCore {
    let deadline = ContinuousClock.now + limit
    while true {
      let core = await snapshot
      guard !holds(core), ContinuousClock.now < deadline, (try? await Task.sleep(for: .milliseconds(10))) != nil else {
        return core
      }
    }
  }

  func bill(_ payee: NodeID, _ request: PaymentRequest) async throws -> BillDocument {
    _ = await leases?.outlooks(of: [payee])
    return try await ask([payee], opens: true).bill(payee, request, now: NodeRuntime.now)
  }

  func note(_ other: NodeID, _ request: PaymentRequest) async throws -> AccountLineDocument {
    try await sign(with: other, reaching: .claimed) { core, effects in
      let payment = try core.payment(with: other, request, now: NodeRuntime.now)
      guard request.reference != nil || payment.kind == .correction else {
        throw Problem.badRequest(
          "the reference is missing; allowed: the one that the money was sent with, such as \(payment.reference)")
      }
      return try core.note(payment, now: NodeRuntime.now, into: &effects)
    }
  }

  func answer(_ payment: Payment, hasCome: Bool) async throws -> AccountLineDocument {
    try await sign(with: payment.payer, reaching: hasCome ? .agreed : .declined) { core, effects in
      try core.answer(payment, hasCome: hasCome, now: NodeRuntime.now, into: &effects)
      return payment
    }
  }

  /// Answers once the signature is on disk.
  private func sign(
    with other: NodeID, reaching state: SignedPayment.State,
    _ body: @escaping @Sendable (inout AccountCore, inout [AccountEffect]) throws -> Payment
  ) async throws -> AccountLineDocument {
    let payment: Payment
    do { payment = try await onQueue { Result { try self.change(body) } }.get() } catch let error as DocumentError {
      throw Problem.notNow("The account does not allow it", error.description)
    }
    func kept(_ core: AccountCore) -> SignedPayment? {
      core.ledger[other].payments.first { $0.payment == payment && $0.state >= state }
    }
    let core = await wait(atMost: .seconds(10)) { kept($0) != nil }
    guard let signed = kept(core) else {
      throw Problem.notNow(
        "The store is slow or full", "\(payment.reference) is signed, and counts as soon as the disk takes it")
    }
    return core.line(signed)
  }
}

extension AccountCore {
  func bill(_ payee: NodeID, _ request: PaymentRequest, now: Timestamp) throws -> BillDocument {
    let (page, ways) = (ledger[payee], conditions(of: payee)?.ways ?? [])
    let owed = -page.agreed.net - page.claimed.paid
    guard request.amountMicros != nil || owed > 0 else {
      let waiting = page.claimed.paid > 0 ? " beyond what waits for its confirmation" : ""
      throw Problem.notNow(
        "Nothing is owed", "nothing is owed to \(payee.short())\(waiting); name an amount to pay ahead")
    }
    // A correction names no way, and a declined payment may have gone astray.
    let paidTo = page.outgoing.values.filter { $0.state != .declined && $0.payment.kind != .correction }.map(\.payment)
      .sorted { $0.time < $1.time }.compactMap(\.way)
    let usual =
      ways.first { $0.kind == paidTo.last?.kind } ?? ways.first { $0.rate != nil || $0.currency == currency }
      ?? ways.first
    var wanted = request
    wanted.amountMicros = request.amountMicros ?? owed
    wanted.way = request.way ?? usual.map { "\($0.kind)" }
    let payment = try payment(with: payee, wanted, now: now)
    (wanted.amountMicros, wanted.reference, wanted.address) = (payment.micros, payment.reference, payment.way?.address)
    (wanted.rateMicros, wanted.rateSource) = (payment.way?.rate?.micros, payment.way?.rate?.source)
    var bill = BillDocument(
      node: payee.hex, payment: wanted, amountMicros: payment.micros, ways: ways.map { "\($0.kind)" })
    guard let way = payment.way else { return bill }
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
    guard let stated, var way = stated.ways.first(where: { "\($0.kind)" == name }) else {
      let names = (stated?.ways ?? []).map { "\($0.kind)" }.joined(separator: ", ")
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

  private func rate(of way: Way, _ request: PaymentRequest) throws -> Rate {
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
