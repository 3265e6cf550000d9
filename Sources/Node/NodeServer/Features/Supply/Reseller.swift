import Accounts
import Logging
import Market
import NodeCore
import NodeCrypto
import Profiles

/// Keeps the offers for resold and foreclosed hours in line with their claims, and the claims in the node's profile.
///
/// An offer is placed under an idempotency key that follows from its claim's status, so the store reveals one that a
/// crash has kept out of the status. ``StandingRuntime`` makes one call at a time.
actor Reseller {
  /// The shortest time between two changes of a claim's price, in milliseconds. Each takes an entry of this node's feed.
  private static let repricingMilliseconds: Int64 = 5000
  /// The most changes for one claim in one step, so that none holds up the others.
  private static let maximumChanges = 16

  private let ledger: LedgerRuntime
  private var repricedAt: [ClaimID: Timestamp] = [:]
  /// The claims for which a refusal has been logged.
  private var refused: Set<ClaimID> = []
  private var published: ClaimSummary?

  init(ledger: LedgerRuntime) { self.ledger = ledger }

  private var node: NodeRuntime { ledger.node }

  /// Tells the core which offers are resales, and makes the changes that are due.
  ///
  /// - Throws: when the store cannot be read.
  func step() async throws {
    await publishSummary()
    for listing in await listings() {
      guard let placed = try node.store.orderKey(IdempotencyKey(reselling: listing).digest) else { continue }
      await ledger.handle(.listed(placed.order, for: listing.claim))
    }
    let listings = await listings()
    await node.handle(.supply(.resales(listings)))
    let claims = Set(listings.map(\.claim))
    repricedAt = repricedAt.filter { claims.contains($0.key) }
    refused.formIntersection(claims)
    guard !listings.isEmpty, await node.canChangeOffers() else { return }
    for listing in listings { await follow(listing) }
  }

  private func publishSummary() async {
    let isRecovering = await node.read { core, _ in core.state == .recovering }
    let summary = await LedgerActor.run { [ledger] in
      if isRecovering != ledger.core.accounts.isFeedRecovering { ledger.handle(.feedRecovering(isRecovering)) }
      return ledger.core.accounts.claimSummary(now: ledger.clock.now)
    }
    guard let summary, summary != published else { return }
    published = summary
    node.updateProfile { $0.claims = summary }
  }

  private func listings() async -> [ResaleListing] {
    await LedgerActor.run { [ledger] in ledger.core.listings(now: ledger.clock.now) }
  }

  private func follow(_ listing: ResaleListing) async {
    for _ in 0..<Self.maximumChanges {
      switch await node.read({ core, now in core.resaleStep(for: listing, now: now) }) {
      case .wait: return
      case .delisted(let sales): return await ledger.handle(.delisted(listing.claim, sales: sales))
      case .cancel(let id):
        guard await submit(.cancel(id), for: listing) != nil else { return }
      case .shorten(let id, let offer):
        guard await submit(.amend(id, .offer(offer)), for: listing) != nil else { return }
      case .reprice(let ids):
        guard ledger.clock.now >= repricedAt[listing.claim, default: .zero] + Self.repricingMilliseconds else { return }
        repricedAt[listing.claim] = ledger.clock.now
        for (id, offer) in ids.sorted(by: { $0.key < $1.key }) { await submit(.amend(id, .offer(offer)), for: listing) }
      case .place(let offer):
        let command = OrderCommand.resell(offer, noticeMilliseconds: listing.noticeMilliseconds)
        guard let id = await submit(command, for: listing, under: IdempotencyKey(reselling: listing)) else { return }
        // The listing is outdated now. The next step continues with a new one.
        return await ledger.handle(.listed(id, for: listing.claim))
      }
    }
  }

  @discardableResult
  private func submit(_ command: OrderCommand, for listing: ResaleListing, under key: IdempotencyKey? = nil) async
    -> OrderID?
  {
    switch await node.submit(command, under: key) {
    case .success(let id):
      refused.remove(listing.claim)
      return id
    case .failure(let refusal):
      guard refused.insert(listing.claim).inserted else { return nil }
      ledger.logger.warning(
        "could not update the offers for resold hours; retrying",
        metadata: ["claim": "\(listing.claim.short())", "why": "\(refusal)"])
      return nil
    }
  }
}
