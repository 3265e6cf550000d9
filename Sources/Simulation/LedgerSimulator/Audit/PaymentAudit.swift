import Accounts
import Channels
import Claims
import Invoicing
import Market
import Payments

/// Promise 4, for accounts: what is paid stays paid, and both sides see the same.
struct PaymentAudit {
  let world: World

  func check(_ papers: Papers) {
    for (owner, provider) in world.honestAccounts {
      guard let own = owner.node?.accounts, let theirs = provider.node?.accounts else {
        preconditionFailure("a node is down")
      }
      let names = "\(owner) and \(provider)"
      let bought = own.journal(of: provider.key)
      let sold = theirs.journal(of: owner.key)
      let expected = papers.balance(of: owner, with: provider)
      let shown = [-bought.agreed.net, sold.agreed.net]
      world.require(
        shown == [expected, expected], .balance, "\(names) show \(shown.map(money)), not \(money(expected))")
      world.require(
        bought.unconfirmed.net == -sold.unconfirmed.net, .unsigned,
        "\(names): \(bought.unconfirmed) and \(sold.unconfirmed)")
      let claims = sold.charges.values.filter(sold.isSold).sum(sold.unconfirmedMicros(of:))
      world.require(sold.unconfirmed.sold == claims, .unsigned, "\(names): the claims add up to \(money(claims))")

      // One of the two may have just begun a routine comparison.
      let isShared = own.isShared(with: provider.key) || theirs.isShared(with: owner.key)
      let doubts = [own.doubt(about: provider.key), theirs.doubt(about: owner.key)]
      let isConnected = owner.market.ask { $0.peer(provider.key) != nil }
      let hasRefusal = [(owner, provider), (provider, owner)].contains {
        $0.invoices(to: $1) != $0.timelyInvoices(to: $1)
      }
      world.require(!isConnected || !doubts.contains(.notCompared), .compared, names)
      world.require(!isConnected || isShared, allowing: .futureInvoice, if: hasRefusal, .compared, names)
    }
    for provider in world.providers {
      for stranger in world.owners where stranger.cheat != nil { checkAccount(of: stranger, with: provider) }
    }
  }

  /// Compares the two views of each renter's funds twice, because the wallets read the chain at different times.
  func checkCover() {
    for (renter, provider) in world.honestAccounts {
      guard let first = differingFunds(of: renter, at: provider) else { continue }
      world.after(2 * .slot) {
        let persists = differingFunds(of: renter, at: provider) == first
        world.require(!persists, .cover, "\(renter) and \(provider) count \(first.map(money))")
      }
    }
  }

  /// Nil if the two agree, or something is under way.
  private func differingFunds(of renter: Owner, at provider: Owner) -> [Int64]? {
    guard let own = renter.node?.accounts, let theirs = provider.node?.accounts else { return nil }
    let isQuiet = [(renter, own, provider), (provider, theirs, renter)].allSatisfy { owner, accounts, other in
      let isPaying =
        !accounts.lightningStatus.pendingInvoices.isEmpty || accounts.journal(of: other.key).unconfirmed.paid > 0
      let isInformed = owner.isUndisturbed(since: world.time - .slot) && owner.serverFault == nil
      return isInformed && !isPaying && accounts.isShared(with: other.key)
    }
    // A renter that has retired a channel is about to give notice.
    let known = theirs.journal(of: renter.key).channels.channels
    let isClosing = own.journal(of: provider.key).channels.channels.contains { id, ledger in
      ledger.status?.state.isEmpty == false && ledger.status?.isRetired != known[id]?.status?.isRetired
    }
    let funds = [own.fundsMicros(at: provider.key), theirs.fundsMicros(of: renter.key)]
    return isQuiet && !isClosing && funds[0] != funds[1] ? funds : nil
  }

  /// A cheat returns nothing after a restore, so its balance is right or in doubt.
  private func checkAccount(of stranger: Owner, with provider: Owner) {
    guard let accounts = provider.node?.accounts, !world.deals(from: provider, to: stranger).isEmpty else { return }
    let expected = provider.papers.balance(of: stranger, with: provider)
    let shown = accounts.journal(of: stranger.key).agreed.net
    if shown != expected, world.hasLostAccount(provider, with: stranger) { return world.allow(.lostAccount) }
    let wasDoubted = accounts.doubt(about: stranger.key) != nil || provider.acceptedStrangers.contains(stranger.key)
    world.require(
      shown == expected, allowing: .doubtfulBalance, if: wasDoubted, .balance,
      "\(provider) shows \(money(shown)) for \(stranger), not \(money(expected))")
  }

  func check(_ invoices: [Invoice], by seller: Owner, to customer: Owner) {
    // A discount stays due on its invoice, and has a credit note of its own.
    let papers = seller.papers
    guard world.time > world.horizon, papers.balance(of: customer, with: seller) <= 0 else { return }
    let hasDiscount = papers.micros(.correction, from: customer, to: seller) > 0
    // The cancellation of a credit note only mirrors it.
    for invoice in invoices where invoice.kind == .invoice && !invoice.isCancellation {
      world.require(
        invoice.due.count == 0, allowing: .discountOnInvoice, if: hasDiscount, .paidInvoice,
        "\(seller) asks \(customer) for \(invoice.due)")
    }
  }

  /// Checks a claim a minute after the payment that its party's node asked for has arrived.
  func check(_ payment: Payment, settles action: ClaimAction, of id: ClaimID, at provider: Owner) {
    let papers = provider.papers
    guard provider.isUndisturbed(since: payment.time - .slot),
      world.owner(of: payment.payer)?.isUndisturbed(since: payment.time - .slot) == true,
      papers.payments[payment.key] != nil,
      let recorded = papers.claims.first(where: { $0.id == id })
    else { return }
    let status = recorded.status
    // For up to a day, a restored provider waits to hear what the parties know of an earlier claim.
    let awaitsParties = provider.restoredAt.map { recorded.claim.time < $0 && world.time < $0 + .day } ?? false
    let isWaiting = action == .accept ? status.stage == .accepted : status.stage < .closing
    let chargeMicros = papers.micros(action == .accept ? .price : .repayment, of: id)
    if isWaiting, hasSpentBalance(countedWith: payment, toward: chargeMicros, at: provider) {
      return world.allow(.spentBalance)
    }
    world.require(
      !isWaiting, allowing: .unconfirmedClaim, if: awaitsParties, .purpose,
      "claim \(id.short()) is \(status.stage) after \(payment.reference) to \(action) it")
  }

  /// Whether the payer's balance was to pay part of a charge, and its leases have since spent that beyond its credit.
  private func hasSpentBalance(countedWith payment: Payment, toward chargeMicros: Int64, at provider: Owner) -> Bool {
    guard let payer = world.owner(of: payment.payer), let accounts = provider.node?.accounts else { return false }
    let papers = provider.papers
    let laterLeases = world.deals(from: provider, to: payer).filter { deal in
      (papers.endTime(of: deal) ?? deal.terms.end) > payment.time
    }
    let spendableMicros = min(chargeMicros - payment.micros, laterLeases.sum { papers.cost(of: $0) })
    let excessMicros = papers.balance(of: payer, with: provider) - accounts.creditStatus(of: payer.key).limitMicros
    return excessMicros > 0 && excessMicros <= spendableMicros
  }
}
