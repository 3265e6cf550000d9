import Accounts
import Claims
import Coordination
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Payments
import Profiles
import Purchasing
import WorkerProtocol

/// The commands that several moves use. Each does nothing while the node is down.
extension Owner {
  // MARK: Leases

  /// Places a bid, after the deposits that it needs.
  func buy(_ bid: Bid, extending lease: Deal? = nil, then plan: ((Deal) -> Void)? = nil) {
    var bid = bid
    bid.expiry = min(bid.expiry, world.time + .slot)
    place(bid) { [self] result in
      guard case .success(let id) = result else { return world.log("  the bid is refused: \(result)") }
      plans[id] = plan
      if let lease { node?.post(.extends(id, lease: lease.trade, expiry: bid.expiry)) }
    }
  }

  /// Has the wallets pay ahead of a bid, and then submits it.
  func place(
    _ bid: Bid, then reply: @escaping (Result<OrderID, CommandRefusal>) -> Void, whenSigned: ((OrderID) -> Void)? = nil
  ) {
    guard let node else { return }
    world.did(
      nil, by: self,
      "bids for \(bid.durationSlots) slots in \(world.text(Timetable(GPUBlock(gpus: Int64(bid.gpus), slots: bid.window))))"
    )
    for provider in world.providers where market.ask({ $0.board.profile(of: provider.key) == nil }) {
      market.post(.fetchProfile(provider.key))
    }
    let submit = { node.submit(.place(.bid(bid)), then: reply, whenSigned: whenSigned) }
    guard let payments = node.payments else { return submit() }
    node.after(1000) { payments.prepay(for: bid, then: submit) }
  }

  /// The lease as its node knows it; nil if it is over.
  func openLease(_ deal: Deal) -> LeaseView? {
    guard let lease = node?.ledger.leases.lease(deal.trade), !lease.state(now: world.time).isOver else { return nil }
    return lease
  }

  func end(_ deal: Deal) {
    guard let node, let lease = openLease(deal), node.ledger.pledge(blockingEndOf: lease) == nil else { return }
    world.did(.ending, by: self, on: deal, "ends")
    // A restored renter may end a lease again, although its provider has the first end.
    let isRepeated = deal.givenBackAt != nil && deal.provider.papers.endTime(of: deal) != nil
    if self === deal.renter, !isRepeated {
      deal.givenBackAt = world.time
      let document = LeaseDocument(deal.sale, role: .renter, host: "", in: node.ledger, now: world.time)
      deal.endingPlan = EndingPlan(for: document, extensions: [], nowMs: world.time)
    }
    node.post(.lease(.givenUp(deal.trade, note: "")))
  }

  /// Cancels a purchase without a worker, if that is still free.
  @discardableResult
  func cancelByHand(_ deal: Deal) -> Bool {
    guard node?.ledger.canCancelByHand(deal.sale, now: world.time) == true, perform(.cancel(deal.sale)) else {
      return false
    }
    world.did(.ending, by: self, on: deal, "cancels")
    world.count(.cancelledByHand)
    return true
  }

  /// Gives back a part of a chain that could not be bought.
  func cancel(part deal: Deal) {
    world.count(.chainCancelled)
    deal.isCancelledPart = world.time < deal.terms.start - .minute
    if !cancelByHand(deal) { end(deal) }
  }

  func report(_ deal: Deal) {
    guard let lease = openLease(deal) else { return }
    world.did(.ending, by: self, on: deal, "reports a problem")
    let setup = lease.record.setup.map { LeaseSetupDocument($0.setup) } ?? LeaseSetupDocument()
    node?.post(.lease(.setUp(Setup(deal.trade, setup, problem: "it is broken"))))
  }

  // MARK: Money

  /// - Returns: whether the account allows it.
  @discardableResult
  func perform(_ action: AccountAction) -> Bool {
    (try? node?.change { try $0.perform(action, now: world.time, into: &$1) }) != nil
  }

  /// What its node says that it still has to send to another owner.
  func debt(to other: Owner) -> Int64 {
    guard let accounts = node?.accounts, accounts.doubt(about: other.key) == nil else { return 0 }
    let journal = accounts.journal(of: other.key)
    return max(0, -journal.agreed.net - journal.unconfirmed.paid)
  }

  /// Pays by hand. The payee confirms when the money has arrived.
  @discardableResult
  func pay(_ payee: Owner, _ micros: Int64, as kind: Payment.Kind = .payment, arrivingAfter delay: TimeSpan = 20_000)
    -> Payment?
  {
    guard micros > 0, let node, node.accounts.doubt(about: payee.key) == nil else { return nil }
    node.ask(payee.key, opens: true)
    var payment = node.accounts.draft(kind, with: payee.key, micros: micros, now: world.time)
    payment.reference = "R\(world.actionCount)"
    guard perform(.note(payment)) else { return nil }
    world.did(
      kind == .payment ? .payment : .correction, by: self,
      "notes \(kind) \(payment.reference) of \(money(micros)) for \(payee)")
    world.after(delay, payee.confirmPayments)
    return payment
  }

  func confirmPayments() {
    for payment in node?.accounts.waitingPayments ?? [] where world.owner(of: payment.author)?.cheat == nil {
      if payment.paymentHash == nil { perform(.answer(payment, wasReceived: true)) }
    }
  }

  // MARK: Claims

  func resaleTerms(of deal: Deal) -> ResaleTerms? {
    node?.market.ask { $0.profile(of: deal.terms.provider)?.profile.terms?.resale }
  }

  @discardableResult
  func grant(_ draft: ClaimDraft) -> ClaimID? {
    guard let file = try? node?.change({ try $0.grant(draft, now: world.time, into: &$1) }) else { return nil }
    let claim = file.claim
    note(
      "grants", file,
      details:
        "\(claim.hours.map { world.text($0.timetable) } ?? "\(claim.basisPoints) basis points") for \(money(claim.priceMicros))"
    )
    return file.id
  }

  /// - Returns: nil unless this request has granted a claim.
  func grant(_ draft: ClaimDraft, idempotencyKey key: Int) -> ClaimID? {
    guard let node else { return nil }
    switch API.grantClaim.repetition.step(after: disk.requests[key] ?? .unused) {
    case .run: break
    case .recordAndRun: disk.requests[key] = .begun
    case .replay, .refuseAsInterrupted, .refuseAsReused: return nil
    }
    let id = grant(draft)
    node.after(100) { self.disk.requests[key] = id == nil ? .unused : .answered }
    return id
  }

  @discardableResult
  func resell(_ deal: Deal, _ selection: HoursSelection = HoursSelection(), at micros: Int64) -> ClaimID? {
    grant(.resale(deal.trade, selection, ask: Price(micros: micros), terms: resaleTerms(of: deal)))
  }

  @discardableResult
  func pledge(
    _ deal: Deal, _ selection: HoursSelection = HoursSelection(), to lender: Owner, for micros: Int64, due: Timestamp
  ) -> ClaimID? {
    let loan = Claim.Loan(dueTime: due, warningBasisPoints: 12_000)
    return grant(
      .pledge(
        deal.trade, selection, lender: lender.key, loan, loanMicros: micros, debtMicros: micros + micros / 10, ask: nil,
        terms: resaleTerms(of: deal)))
  }

  /// The claims about which it can do something now.
  func claims(allowing action: ClaimAction) -> [ClaimID] {
    guard let accounts = node?.accounts else { return [] }
    return accounts.claims.all.filter { accounts.actions(for: $0, now: world.time).contains(action) }.map(\.id)
  }

  @discardableResult
  func instruct(_ action: ClaimAction, on id: ClaimID) -> Bool {
    guard let node, let file = node.accounts.claims[id] else { return false }
    let ask = Price(micros: world.draw(.dollar...4 * .dollar))
    let transferee = world.pick(world.customers)?.key
    guard
      (try? node.change { try $0.perform(action, on: id, ask: ask, transferee: transferee, now: world.time, into: &$1) })
        != nil
    else { return false }
    note("says \(action) to", file)
    return true
  }

  /// A claim as `p2pnode claim` shows it.
  func document(of id: ClaimID) -> ClaimDocument? {
    guard let accounts = node?.accounts,
      var view = accounts.claims[id].flatMap({ ClaimView($0, in: accounts, now: world.time) })
    else { return nil }
    market.ask { view.addMarket($0, now: world.time) }
    return view.document
  }

  private func note(_ verb: String, _ file: ClaimFile, details: @autoclosure () -> String = "") {
    let deal = file.claim.hours.flatMap { world.deal($0.lease) }
    world.did(
      Feature(rawValue: file.claim.kind.rawValue), by: self, on: deal,
      "\(verb) \(file.claim.kind) \(file.id.short()) \(details())")
  }
}
