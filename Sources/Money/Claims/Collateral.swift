import Leases
import Market
import MarketData
import NodeCore
import NodeCrypto
import Settlement

/// What a lender can count on from pledged hours.
///
/// Orders are free, so the book can only lower the value: no hour counts for more than the borrower has paid for it.
public struct Collateral: Sendable {
  /// A reason to warn the lender and the borrower.
  public enum Concern: Equatable, Sendable {
    /// This node does not have the lease's trade.
    case unknownCost
    /// Nobody else bids for such hours or offers them.
    case noPrice
    /// The value is below the ratio in the pledge.
    case belowAgreedRatio(valueMicros: Int64)
    /// The lender has yet to accept, and the borrower has chosen a ratio that would hide a shortfall.
    case belowDebt(valueMicros: Int64)
    /// Even the last price of a foreclosure would be above the lease's price.
    case overpricedAuction
  }

  /// What the unsold hours cost at the lease's price, in micro-units; nil without the lease's trade.
  public let costMicros: Int64?
  /// How much of the unsold time other nodes' orders put a price on.
  public let pricedGPUSeconds: Int64
  /// The value after the provider's fee, in micro-units; nil without a price.
  public private(set) var valueMicros: Int64?
  /// Empty once nothing is owed.
  public private(set) var concerns: [Concern] = []

  /// Nil for anything but an open pledge.
  public init?(of file: ClaimFile, in market: NodeCore, now: Timestamp) {
    let claim = file.claim
    guard file.isOpen, let loan = claim.loan, let hours = claim.hours else { return nil }
    let unsold = file.unsoldHours.part(from: now)
    let valuation = market.valuation(
      of: unsold, gpuClass: hours.gpuClass, provider: claim.provider, offers: file.status?.offers ?? [],
      parties: [claim.grantor, file.beneficiary], now: now)
    let parts = valuation?.parts ?? []
    let leasePrice = market.tradeTable[hours.lease]?.terms.price
    costMicros = leasePrice?.cost(gpuSeconds: unsold.gpuSeconds)
    pricedGPUSeconds = parts.sum(\.gpuSeconds)

    // The borrower may have bought the lease from a key of its own, so the reference price limits it too.
    let ceiling = PriceBounds(of: hours.gpuClass, currency: market.genesis.currency)?.ceiling
    if let bound = [leasePrice, ceiling].compactMap({ $0 }).min(), unsold.isEmpty || !parts.isEmpty {
      // A foreclosure asks no more than its opening price.
      let limit = min(bound, hours.ask)
      let unsoldMicros = parts.sum { min($0.price, limit).cost(gpuSeconds: $0.gpuSeconds) }
      let unpaidMicros = min(file.expectedMicros, bound.cost(gpuSeconds: file.reportedHours.gpuSeconds))
      valueMicros = unsoldMicros.scaled(by: claim.basisPoints, over: Claim.whole) + unpaidMicros
    }

    guard let debt = file.outstandingMicros, debt > 0 else { return }
    let isOffer = file.status?.acceptedAt == nil
    if let shortfall = shortfall(against: debt, of: loan, isOffer: isOffer) { concerns.append(shortfall) }
    guard isOffer else { return }
    if leasePrice == nil { concerns.append(.unknownCost) }
    if let leasePrice, hours.ask.micros / 10 > leasePrice.micros { concerns.append(.overpricedAuction) }
  }

  private func shortfall(against debt: Int64, of loan: Claim.Loan, isOffer: Bool) -> Concern? {
    guard let valueMicros else { return .noPrice }
    let agreedMicros = debt.scaled(by: loan.warningBasisPoints, over: Claim.whole)
    if valueMicros < agreedMicros { return .belowAgreedRatio(valueMicros: valueMicros) }
    return isOffer && valueMicros < debt ? .belowDebt(valueMicros: valueMicros) : nil
  }
}

extension NodeCore {
  /// What some hours of a provider would fetch. Those of a class that this node does not know have no price.
  public func valuation(
    of hours: Timetable, gpuClass: String, provider: NodeID, offers: [OrderID], parties: Set<NodeID>, now: Timestamp
  ) -> Valuation? {
    guard let index = genesis.gpuClass(named: gpuClass) else { return nil }
    let blocks = hours.offerBlocks(slotMilliseconds: genesis.slotMilliseconds)
    let presentKey = succession(from: provider).last ?? provider
    return valuation(of: blocks, gpuClass: index, provider: presentKey, ownOffers: offers, parties: parties, now: now)
  }
}
