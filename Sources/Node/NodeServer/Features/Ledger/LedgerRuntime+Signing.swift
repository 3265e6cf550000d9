import Accounts
import Gossip
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Payments
import Records

/// What the owner signs or decides in an account. Each method answers once the result is on disk.
extension LedgerRuntime {
  /// Asks nodes for their present conditions, and waits a moment for those that are connected.
  func ask(_ nodes: Set<NodeID>, opens: Bool) async {
    for node in nodes.sorted() { handle(.asked(node, opens: opens)) }
    let connected = await node.read { core, _ in
      nodes.intersection(core.peers.filter { $0.delivery != .unknown }.map(\.node))
    }
    _ = await wait(atMost: .seconds(opens ? 5 : 1)) { connected.allSatisfy($0.isShared) ? true : nil }
  }

  /// Looks at the accounts until `find` has a result.
  nonisolated func wait<Value: Sendable>(atMost limit: Duration, for find: @Sendable (AccountCore) -> Value?) async
    -> Value?
  {
    await changes.wait(atMost: limit) { await read(find) }
  }

  /// Carries out the actions that `decide` chooses, with no event in between.
  func perform<Value: Sendable>(_ decide: (AccountCore) throws -> ([AccountAction], Value)) throws -> Value {
    do {
      let (actions, value) = try decide(core.accounts)
      for action in actions { try change { try $0.perform(action, now: clock.now, into: &$1) } }
      return value
    } catch let error as DocumentError {
      throw Problem.notNow("Not possible for this account", error.description)
    }
  }

  func perform(_ action: AccountAction) throws { try perform { _ in ([action], ()) } }

  /// Waits until what was signed counts.
  @discardableResult
  func whenStored<Value: Sendable>(_ what: String, _ find: @Sendable (AccountCore) -> Value?) async throws
    -> Value
  {
    guard let found = await wait(atMost: .seconds(10), for: find) else {
      throw Problem.notStoredYet(what)
    }
    return found
  }

  func note(_ other: NodeID, _ request: PaymentRequest) async throws -> AccountLineDocument {
    let payment = try perform { accounts in
      let payment = try accounts.payment(with: other, request, now: clock.now)
      guard request.reference != nil || payment.kind == .correction else {
        throw Problem.badRequest(
          "the reference is required; use the one that you sent the money with, such as \(payment.reference)")
      }
      return ([.note(payment)], payment)
    }
    return try await line(of: payment, reaching: .claimed)
  }

  func answer(_ payment: Payment, wasReceived: Bool) async throws -> AccountLineDocument {
    try perform(.answer(payment, wasReceived: wasReceived))
    return try await line(of: payment, reaching: wasReceived ? .agreed : .declined)
  }

  private func line(of payment: Payment, reaching state: PaymentState) async throws -> AccountLineDocument {
    try await whenStored(payment.reference) { accounts in
      let signed = accounts.counterparty(of: payment).flatMap { accounts.journal(of: $0).payments[payment.key] }
      return signed.flatMap { $0.state >= state ? accounts.line($0, now: clock.now) : nil }
    }
  }

  /// Gives up the claims against a renter: all of them, or that of the lease whose id begins with `digits`.
  func waive(claimsAgainst renter: NodeID, lease digits: String?) async throws -> AccountHistoryDocument {
    let trades = try perform { accounts in
      let trades = accounts.waivableClaims(against: renter, now: clock.now).map(\.sale.trade)
        .filter { $0.hex.hasPrefix(digits?.lowercased() ?? "") }
      guard !trades.isEmpty else {
        let which = digits.map { "no lease \($0.excerpt)" } ?? "no lease"
        throw Problem.notNow("Nothing to waive", "\(renter.short()) has \(which) that has ended with unconfirmed time")
      }
      guard digits == nil || trades.count == 1 else {
        throw Problem.badRequest("\(trades.count) leases start with these digits; type more digits")
      }
      return (trades.map { .waive($0, renter: renter) }, trades)
    }
    return try await whenStored("the waiver") { accounts in
      let isOpen = accounts.journal(of: renter).unconfirmedCharges.contains { trades.contains($0.sale.trade) }
      return isOpen ? nil : accounts.history(of: renter, now: clock.now)
    }
  }

  /// Confirms the delivery of the purchase whose id begins with `digits`.
  func confirmDelivery(_ digits: String) async throws -> AccountLineDocument {
    let query = try IdentifierQuery("trade", digits)
    let found = core.accounts.charges(in: query.range()).map(\.sale)
    let trade = try query.only(among: found.map(\.trade), hint: "`accounts NODE` lists them")
    let provider = found[0].terms.provider
    let paymentCount = core.accounts.journal(of: provider).payments.count
    try perform(.confirmDelivery(found[0]))
    return try await whenStored("the confirmation") { accounts in
      let journal = accounts.journal(of: provider)
      guard let charge = journal.charges[trade],
        journal.unconfirmedMicros(of: charge) == 0 || journal.payments.count > paymentCount
      else { return nil }
      return accounts.history(of: accounts.presentKey(of: provider), now: clock.now).lines.first { $0.id == trade.hex }
    }
  }

  /// Takes an account that is in doubt as complete.
  func acceptBalance(with other: NodeID) async throws -> AccountHistoryDocument {
    guard core.accounts.doubt(about: other) != nil else {
      throw Problem.notNow(
        "Nothing to accept", "the balance with \(other.short()) is complete and does not need to be accepted")
    }
    try perform(.acceptBalance(other))
    return read { $0.history(of: other, now: clock.now) }
  }

  func releasePayouts(to other: NodeID) async throws -> AccountHistoryDocument {
    guard core.accounts.heldPayouts.contains(where: { $0.node == other }) else {
      throw Problem.notNow("Nothing to release", "your wallet holds back no payout to \(other.short())")
    }
    try perform(.releasePayouts(to: other))
    return read { $0.history(of: other, now: clock.now) }
  }

  /// Why the node's key cannot be replaced yet; nil when nothing would be lost.
  func obstacleToRotation() async -> String? {
    let unfinished = core.unfinishedBusiness(now: clock.now)
    let lacksGas = core.accounts.hasImmovableTokens
    guard !unfinished.isEmpty || lacksGas else { return nil }
    func list(_ names: [String]) -> String {
      names.prefix(5).joined(separator: ", ") + (names.count > 5 ? " and \(names.count - 5) more" : "")
    }
    var steps: [String] = []
    if !unfinished.leases.isEmpty {
      steps.append(
        "end these leases or wait until they are over and signed: \(list(unfinished.leases.map { $0.short() }))")
    }
    if !unfinished.claims.isEmpty {
      steps.append("wait until these resales and pledges are over: \(list(unfinished.claims.map { $0.short() }))")
    }
    if unfinished.lacksClaims {
      steps.append("wait until their holders have returned the claims that the restore lost, or for a week")
    }
    if !unfinished.payments.isEmpty {
      steps.append("have these payments confirmed or declined: \(list(unfinished.payments.map(\.reference)))")
    }
    if unfinished.isPaying { steps.append("wait for the outcome of the Lightning payment that `wallet` shows") }
    if lacksGas { steps.append("send the wallet some gas, so that it can move its tokens to the new key") }
    return
      "only the current key can finish what is in progress. First \(steps.joined(separator: "; and ")). If the key is "
      + "compromised, --force replaces it and abandons them"
  }
}
