import Accounts
import Claims
import Market
import NodeCore
import NodeCrypto
import Profiles

/// Keeps the offers for resold and foreclosed hours in line with their claims, and the claims in the node's profile.
///
/// An offer is placed under an idempotency key that follows from its claim's status, so the store reveals one that a
/// crash has kept out of the status.
struct ResaleOffers: Sendable {
  enum Step {
    case review(LedgerSupply)
    case adopt([ResaleListing], mayChange: Bool)
    case follow(ResaleListing, changesLeft: Int)
    case changed(ClaimID, then: [SupplyStep])
    case placed(ClaimID)
  }

  /// The shortest time between two changes of a claim's price. Each takes an entry of this node's feed.
  private static let repricingMilliseconds: TimeSpan = 5000
  /// The most changes for one claim in one request, so that none holds up the others.
  private static let maximumChanges = 16

  /// Whether the market has been told which offers are resales.
  private(set) var areKnown = false
  private var repricedAt: [ClaimID: Timestamp] = [:]
  /// The claims for which a refusal has been logged.
  private var refused: Set<ClaimID> = []
  private var published: ClaimSummary?

  mutating func take(_ step: Step, _ context: SupplyContext) -> [SupplyStep] {
    switch step {
    case .review(let claims):
      areKnown = false
      let live = Set(claims.listings.map(\.claim))
      repricedAt = repricedAt.filter { live.contains($0.key) }
      refused.formIntersection(live)
      let adopting = Step.adopt(claims.listings, mayChange: context.obstacle == nil)
      return publish(claims, context) + [.perform(.lookUp(claims.listings.map(\.nextKey))), .resale(adopting)]
    case .adopt(let listings, let mayChange):
      guard case .found(let placed) = context.answer else { return [] }
      areKnown = true
      return adopt(placed, into: listings, mayChange: mayChange)
    case .follow(let listing, let changesLeft):
      return changesLeft > 0 ? follow(listing, changesLeft: changesLeft, context) : []
    case .changed(let claim, let steps): return conclude(context.result, for: claim) { _ in steps }
    case .placed(let claim):
      return conclude(context.result, for: claim) { [.perform(.tellLedger(.listed($0, for: claim)))] }
    }
  }

  private mutating func publish(_ claims: LedgerSupply, _ context: SupplyContext) -> [SupplyStep] {
    let isRecovering = context.market.state == .recovering
    guard isRecovering == claims.isFeedRecovering else { return [.perform(.tellLedger(.feedRecovering(isRecovering)))] }
    guard let summary = claims.summary, summary != published else { return [] }
    published = summary
    return [.perform(.tellMarket(.changeProfile { $0.claims = summary }))]
  }

  private func adopt(_ placed: [Digest: OrderID], into listings: [ResaleListing], mayChange: Bool) -> [SupplyStep] {
    var completed = listings
    var steps: [SupplyStep] = []
    for (index, listing) in listings.enumerated() {
      if let id = placed[listing.nextKey] {
        completed[index].offers.append(id)
        steps.append(.perform(.tellLedger(.listed(id, for: listing.claim))))
      } else if mayChange {
        steps.append(.resale(.follow(listing, changesLeft: Self.maximumChanges)))
      }
    }
    return [.tell(.resales(completed))] + steps
  }

  private mutating func follow(_ listing: ResaleListing, changesLeft: Int, _ context: SupplyContext) -> [SupplyStep] {
    let claim = listing.claim
    let again = [SupplyStep.resale(.follow(listing, changesLeft: changesLeft - 1))]
    switch context.market.resales.step(for: listing, now: context.time) {
    case .wait: return []
    case .delisted(let sales): return [.perform(.tellLedger(.delisted(claim, sales: sales)))]
    case .cancel(let id): return [.submit(.cancel(id)), .resale(.changed(claim, then: again))]
    case .shorten(let id, let offer):
      return [.submit(.amend(id, .offer(offer))), .resale(.changed(claim, then: again))]
    case .reprice(let offers):
      guard context.time >= repricedAt[claim, default: .zero] + Self.repricingMilliseconds else { return [] }
      repricedAt[claim] = context.time
      let amends = offers.sorted { $0.key < $1.key }.flatMap { id, offer -> [SupplyStep] in
        [.submit(.amend(id, .offer(offer))), .resale(.changed(claim, then: []))]
      }
      return amends + again
    case .place(let offer):
      // The listing is outdated afterwards. The next request continues with a new one.
      let command = OrderCommand.resell(offer, noticeMilliseconds: listing.noticeMilliseconds)
      return [.submit(command, key: listing.nextKey), .resale(.placed(claim))]
    }
  }

  private mutating func conclude(
    _ result: Result<OrderID, CommandRefusal>, for claim: ClaimID, onSuccess: (OrderID) -> [SupplyStep]
  ) -> [SupplyStep] {
    switch result {
    case .success(let id):
      refused.remove(claim)
      return onSuccess(id)
    case .failure(let refusal): return refused.insert(claim).inserted ? [.log(.notResold(claim: claim, refusal))] : []
    }
  }
}

extension ResaleListing {
  /// The idempotency key of its next offer.
  fileprivate var nextKey: Digest {
    Blake2b.hash(Array("p2pnode/reselling-key/v1\0".utf8) + claim.bytes + offers.flatMap(\.bytes))
  }
}
