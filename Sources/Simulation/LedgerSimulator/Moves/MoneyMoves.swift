import Accounts
import Invoicing
import Market

/// What owners do with their accounts and wallets.
struct MoneyMoves {
  let world: World

  var all: [Move] {
    [
      Move(
        "pay", .payment, weight: 4, "POST accounts/{node}/bill", "POST accounts/{node}/payments",
        "POST payments/{id}/confirm", play: pay),
      Move("decline", .payment, "POST payments/{id}/decline", play: decline),
      Move("admit a debt", .correction, play: admitDebt),
      Move("refund", .correction, play: refund),
      Move("waive", .correction, "POST accounts/{node}/waive", play: waive),
      Move(
        "invoice", .invoice, weight: 2, "POST accounts/{node}/invoices", "POST sales-invoices/{invoice}/cancel",
        play: invoice),
      Move("withdraw", .wallet, "POST wallet/withdraw", "POST wallet/withdraw/cancel", play: withdraw),
      Move("collect early", .wallet, play: collectEarly),
    ]
  }

  private func pay() {
    guard let deal = world.pickDeal() else { return }
    let ahead = world.happens(oneIn: 3) ? world.draw(0...10 * .dollar) : 0
    let micros = deal.renter.debt(to: deal.provider) + ahead
    guard let payment = deal.renter.pay(deal.provider, micros, arrivingAfter: world.draw(5000...10 * .minute)) else {
      return
    }
    if world.happens(oneIn: 3) { world.after(world.draw(0...(.minute))) { deal.renter.perform(.note(payment)) } }
  }

  private func decline() {
    guard let deal = world.pickDeal(), let payment = deal.renter.pay(deal.provider, .dollar, arrivingAfter: .minute)
    else { return }
    world.after(10_000) { deal.provider.perform(.answer(payment, wasReceived: false)) }
  }

  /// An owner may admit hours that were delivered by hand instead of confirming their bill. The two need not have traded.
  private func admitDebt() {
    let byHand = world.pick(world.deals.filter { $0.provider.machine == nil && $0.renter.cheat == nil })
    guard let renter = byHand?.renter ?? world.pick(world.customers),
      let provider = byHand?.provider ?? world.pick(world.providers)
    else { return }
    renter.pay(provider, byHand?.terms.total.micros ?? world.draw(1...(.dollar)), as: .correction)
  }

  /// The provider lets a renter off what a lease has cost, and returns what that leaves overpaid.
  private func refund() {
    guard let deal = world.pickDeal() else { return }
    let provider = deal.provider
    guard provider.pay(deal.renter, provider.papers.cost(of: deal), as: .correction) != nil else { return }
    world.after(.minute) { provider.pay(deal.renter, provider.debt(to: deal.renter), as: .refund) }
  }

  private func waive() {
    for deal in world.deals where deal.renter.cheat == nil {
      guard deal.provider.perform(.waive(deal.trade, renter: deal.renter.key)) else { continue }
      return world.did(.correction, by: deal.provider, on: deal, "waives its claim")
    }
  }

  private func invoice() {
    guard let seller = world.pickRunning(world.honestOwners) else { return }
    for customer in world.honestOwners where customer !== seller {
      let last = seller.invoices(to: customer).last
      if let last, world.happens(oneIn: 3) {
        issue(.cancellation(of: last), by: seller, to: customer)
      } else {
        issue(.month(Month(of: world.start), .supplement), by: seller, to: customer)
      }
    }
  }

  func issue(_ order: InvoiceOrder, by seller: Owner, to customer: Owner, daysAhead: Int64 = 0) {
    guard let accounts = seller.node?.accounts else { return }
    do {
      let invoices = try accounts.newInvoices(to: customer.key, order, now: world.time + daysAhead * .day)
      guard !invoices.isEmpty, seller.perform(.issue(invoices)) else { return }
      world.did(.invoice, by: seller, "invoices \(customer) for \(invoices.map { money($0.ledgerMicros) })")
      PaymentAudit(world: world).check(invoices, by: seller, to: customer)
    } catch {
      world.log("  \(seller) cannot invoice \(customer): \(error)")
    }
  }

  /// A provider bypasses its node, and takes a whole voucher with the advance in it.
  private func collectEarly() {
    guard let provider = world.pickRunning(world.providers), let uses = provider.node?.channelUses else { return }
    guard let use = world.pick(uses.filter { $0.isIncoming && $0.advanceMicros > 0 }) else { return }
    world.did(.wallet, by: provider, "collects an advance of \(money(use.advanceMicros))")
    provider.cheatedRenters.append(use.node)
    world.miner.collect(use.voucher, by: provider)
  }

  /// The owner empties its wallet or changes its mind, and later sends the money back.
  private func withdraw() {
    guard let owner = world.pickRunning(world.honestOwners), let wallets = owner.node?.wallets else { return }
    world.did(.wallet, by: owner, "withdraws")
    wallets.withdraw(to: owner.savings)
    world.after(world.draw(1000...10 * .minute)) {
      world.log("\(owner) cancels its withdrawal")
      owner.node?.wallets?.withdraw(to: nil)
      world.miner.refill(owner)
    }
  }
}
