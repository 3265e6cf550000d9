import Accounts
import Leases
import Lightning
import Market

/// Promises 3, 4 and 6 for Lightning: the accounts show exactly what the wallets have moved, which is no more than was due.
struct LightningAudit {
  /// A little more than a satoshi.
  private static let roundingMicros: Int64 = 1100
  /// How long ago a node may have decided on a payment that its wallet begins now.
  private static let delayMilliseconds: TimeSpan = 5 * .minute

  let network: ModelLightning

  private var world: World { network.world }

  /// Checks a payment as it begins. A refund would later hide that it was too much.
  func checkPayment(of invoice: ModelLightning.Invoice, by payer: Owner) {
    guard invoice.memo.purpose == .payment, let wallet = payer.lightning else { return }
    let today = network.payments(from: payer).filter { payment in
      payment.memo.purpose == .payment && payment.encoded.creationTime > world.time - .day + .hour
    }
    let spent = today.sum(\.memo.satoshis)
    let limit = wallet.policy.maxPerDaySatoshis
    let forgotten = today.filter { isForgotten($0, by: payer) }.sum(\.memo.satoshis)
    world.require(
      spent, atMost: limit, allowing: [(.forgottenPayments, forgotten)], .dailyLimit,
      "\(payer) has paid \(spent) of \(limit) sat")

    let payee = invoice.payee
    guard payer.cheat == nil, !payee.cheatedRenters.contains(where: payer.has) else { return }
    let paid = paidMicros(from: payer, to: payee) + world.miner.collectedMicros(from: payer, by: payee)
    // A charge may have been lowered since the node decided to pay it.
    let lowered = payer.reductionMicros(by: payee, since: world.time - Self.delayMilliseconds)
    let due = payer.papers.debits(of: payer, with: payee) + aheadMicros(of: payer, at: payee)
    world.require(
      paid, atMost: due,
      allowing: [(.rounding, Self.roundingMicros), (.loweredCharge, lowered)],
      .paidOnce, "\(payer) has paid \(payee) \(money(paid)) for \(money(due))")
  }

  /// Whether a restored node learns of a payment only from its payee, because its wallet's history does not describe it.
  private func isForgotten(_ payment: ModelLightning.Invoice, by payer: Owner) -> Bool {
    guard let restoredAt = payer.restoredAt, payment.encoded.creationTime < restoredAt else { return false }
    let wasHeld = payment.settledAt.map { $0 > restoredAt } ?? true
    let isOfFormerWallet = payment.triedAt < payer.lightning?.replacedAt ?? .zero
    return wasHeld || isOfFormerWallet || payment.payee.lightning?.dialect.hashesDescriptions == true
  }

  /// What a renter may have paid for time that is not billed yet.
  private func aheadMicros(of renter: Owner, at provider: Owner) -> Int64 {
    let rules = renter.settings.policy.rules
    let since = world.time - Self.delayMilliseconds
    let open = world.deals(from: provider, to: renter).filter { $0.terms.end > since }
    let leases = open.sum { deal in
      let isBooking = deal.terms.start > deal.soldAt + rules.immediateMilliseconds - Self.delayMilliseconds
      let span = deal.sale.micros(from: deal.terms.start, to: deal.terms.start + 4 * rules.readingMilliseconds)
      return isBooking ? deal.terms.total.micros : span
    }
    let plans = renter.lightning?.plans ?? []
    let recent = plans.dropFirst(max(0, (plans.firstIndex { $0.time > since } ?? plans.count) - 1))
    let planned = recent.map { $0.wanted.filter { provider.has($0.key) }.values.joined().sum(\.micros) }
    return leases + (planned.max() ?? 0)
  }

  func check(_ papers: Papers) {
    for (renter, provider) in world.honestAccounts {
      for (payer, payee) in [(renter, provider), (provider, renter)] { checkCredits(from: payer, to: payee, papers) }
      guard provider.lightning?.canPay == true, !provider.cheatedRenters.contains(where: renter.has) else { continue }
      let unsigned = renter.node?.accounts.journal(of: provider.key).unconfirmed.bought ?? 0
      let earned = papers.debits(of: renter, with: provider) + unsigned
      let paid = paidMicros(from: renter, to: provider)
      world.require(
        paid, atMost: earned, allowing: [(.rounding, Self.roundingMicros)], .prepaymentReturned,
        "\(provider) has \(money(paid)) of \(renter), and earned \(money(earned))")
    }
  }

  private func checkCredits(from payer: Owner, to payee: Owner, _ papers: Papers) {
    let sent = network.payments(from: payer, to: payee).map { "\($0.encoded.hash.short()) \(money($0.memo.micros))" }
    let credited = papers.payments.values.filter { payer.has($0.payer) && payee.has($0.payee) }.compactMap { payment in
      payment.paymentHash.map { "\($0.short()) \(money(payment.micros))" }
    }
    let differing = Set(sent).symmetricDifference(credited).sorted()
    world.require(sent.sorted() == credited.sorted(), .lightningCredited, "\(payer) to \(payee): \(differing)")
  }

  private func paidMicros(from payer: Owner, to payee: Owner) -> Int64 {
    network.payments(from: payer, to: payee).sum(\.memo.micros)
  }
}
