import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto
import Profiles

/// What owners do about claims, and the market on which the provider offers their hours.
extension LedgerSimulation {
  // MARK: Owners

  /// - Returns: nil if the owner's node is down, or refuses it.
  @discardableResult
  func grant(_ draft: ClaimDraft, by owner: Owner) -> ClaimID? {
    var effects: [LedgerEffect] = []
    guard let file = try? owner.core?.grant(draft, now: now, into: &effects) else { return nil }
    if let lease = file.claim.hours?.lease { dealsByTrade[lease]?.isEncumbered = true }
    carryOut(effects, of: owner)
    return file.id
  }

  /// - Returns: whether the owner's node allows it.
  @discardableResult
  func instruct(_ action: ClaimAction, on claim: ClaimID, by owner: Owner, transferee: Owner? = nil) -> Bool {
    var effects: [LedgerEffect] = []
    let ask = Price(micros: draw(1_000_000...4_000_000))
    guard
      (try? owner.core?.perform(action, on: claim, ask: ask, transferee: transferee?.key, now: now, into: &effects))
        != nil
    else { return false }
    carryOut(effects, of: owner)
    return true
  }

  /// The claims about which an owner can do something, each with what that is.
  func openActions(of owner: Owner) -> [(claim: ClaimID, action: ClaimAction)] {
    guard let accounts = owner.core?.accounts else { return [] }
    return accounts.claims.all.flatMap { file in accounts.actions(for: file, now: now).map { (file.id, $0) } }
  }

  /// Pays the provider what the owner owes it, and more in advance.
  func payProvider(by owner: Owner, ahead: Int64 = 0) {
    guard let accounts = owner.core?.accounts, accounts.doubt(about: provider.key) == nil else { return }
    let journal = accounts.journal(of: provider.key)
    transfer(max(0, -journal.agreed.net - journal.claimed.paid) + ahead, from: owner, to: provider)
  }

  /// The provider pays what its node says that claims have made due.
  func payOut() {
    for (node, micros) in provider.core?.accounts.payoutsByHand ?? [] {
      if let payee = ownersByKey[node] { transfer(micros, from: provider, to: payee) }
    }
  }

  private func transfer(_ micros: Int64, from payer: Owner, to payee: Owner) {
    guard micros > 0, let payment = payer.core?.accounts.draft(.payment, with: payee.key, micros: micros, now: now),
      perform(.note(payment), by: payer)
    else { return }
    after(draw(5000...30_000)) { [self] in confirmPayments(to: payee) }
  }

  // MARK: The provider's node

  /// A real node looks at its claims every second, which matters only after something has happened.
  func followClaimsSoon() {
    guard claimsFollowedAt < now, provider.core?.accounts.claims.files.isEmpty == false else { return }
    claimsFollowedAt = now + 1000
    after(1000, on: provider) { [self] in followClaims() }
  }

  /// Keeps the claims in the provider's profile, and their hours on the market.
  private func followClaims() {
    guard let core = provider.core else { return }
    if let summary = core.accounts.claimSummary(now: now), summary != providerProfile?.profile.claims {
      var profile = Profile()
      profile.time = now
      profile.claims = summary
      let signed = profile.signed(by: provider.identity, network: Self.network)
      providerProfile = signed
      post(.profile(signed), to: provider)
    }
    for listing in core.listings(now: now) {
      if listing.isClosing {
        post(.delisted(listing.claim, sales: resales(of: listing).count), to: provider)
      } else if listing.price != nil, listing.mayPlace, listing.offers.isEmpty {
        let offer: OrderID = Blake2b.hash(listing.claim.bytes + "\(now.milliseconds)".utf8)
        claimsByOffer[offer] = listing.claim
        post(.listed(offer, for: listing.claim), to: provider)
      }
    }
  }

  /// The claims whose hours can be bought now.
  var openListings: [ResaleListing] {
    (provider.core?.listings(now: now) ?? []).filter { $0.price != nil && !$0.offers.isEmpty }
  }

  private func resales(of listing: ResaleListing) -> [Deal] {
    deals.filter { listing.offers.contains($0.sale.terms.offer) }
  }

  /// Buys the first hours that a listing has left, at most so many GPUs and slots.
  @discardableResult
  func buy(from listing: ResaleListing, gpus: Int64 = .max, slots: Int64 = 1000, by buyer: Owner) -> Deal? {
    let rules = provider.policy.rules
    func timetable(_ blocks: [OfferBlock]) -> Timetable {
      blocks.reduce(Timetable()) { all, block in
        let start = Timestamp(milliseconds: block.slots.start.index * rules.slotMilliseconds)
        return all.adding(
          Timetable(GPUBlock(gpus: block.gpus, start: start, end: start + block.slots.count * rules.slotMilliseconds)))
      }
    }
    let unsold = resales(of: listing).reduce(timetable(listing.sellable)) { $0.subtracting($1.sale.hours) }
    let first = slot(from: now + max(listing.noticeMilliseconds, rules.saleLeadMilliseconds))
    guard let price = listing.price, let offer = listing.offers.last,
      var block = unsold.intersection(timetable(listing.unsold)).part(from: first).blocks.first
    else { return nil }
    block.gpus = min(block.gpus, gpus)
    block.end = min(block.end, block.start + slots * rules.slotMilliseconds)
    guard let deal = settle(block, at: price, offer: offer, with: buyer) else { return nil }
    deal.parent = dealsByTrade[listing.lease]
    count(.resale)
    return deal
  }
}
