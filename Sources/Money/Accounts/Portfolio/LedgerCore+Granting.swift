import Claims
import Leases
import Market
import NodeCrypto
import Profiles
import Records
import Settlement

/// Why the owner cannot grant a claim or give an instruction, as a sentence.
public struct ClaimRefusal: Error, Equatable, CustomStringConvertible {
  /// The reason.
  public let description: String

  init(_ description: String) { self.description = description }
}

/// Which hours of a lease the owner means. What is left out means all that no other claim has.
public struct HoursSelection: Hashable, Sendable {
  /// How many GPUs.
  public var gpus: Int64?
  /// The first moment.
  public var start: Timestamp?
  /// The moment after the last one.
  public var end: Timestamp?

  /// All hours that are free.
  public init() {}
}

/// A claim as the owner describes it.
public enum ClaimDraft: Sendable {
  /// Resell hours at a price, on the terms in the provider's profile.
  case resale(TradeID, HoursSelection, ask: Price, terms: ResaleTerms?)
  /// Pledge hours for a loan. They go on sale at `ask` if it is not repaid, or with nil at the lease's price.
  case pledge(
    TradeID, HoursSelection, lender: NodeID, Claim.Loan, loanMicros: Int64, debtMicros: Int64, ask: Price?,
    terms: ResaleTerms?)
  /// Offer a part of this node's earnings.
  case share(Claim.Earnings, investor: NodeID, basisPoints: Int64, capMicros: Int64?, priceMicros: Int64)
}

/// Granting claims.
extension LedgerCore {
  /// The claim that a draft describes, as it would be granted. Nothing is stored or sent.
  public func preview(_ draft: ClaimDraft, now: Timestamp) throws(ClaimRefusal) -> ClaimFile {
    ClaimFile(try claim(for: draft, now: now).signed(by: accounts.identity, network: accounts.network))
  }

  private func claim(for draft: ClaimDraft, now: Timestamp) throws(ClaimRefusal) -> Claim {
    var claim: Claim
    var providerTerms: ResaleTerms?
    switch draft {
    case .resale(let lease, let selection, let ask, let terms):
      claim = try self.claim(on: lease, selection, after: now, for: own, ask: ask, terms: terms, now: now)
      providerTerms = terms
    case .pledge(let lease, let selection, let lender, let loan, let loanMicros, let debtMicros, let ask, let terms):
      guard lender != own, lender != sales[lease]?.terms.provider else {
        throw ClaimRefusal("the lender must be a node other than you and the provider")
      }
      guard debtMicros >= loanMicros else { throw ClaimRefusal("the amount to repay is less than the loan") }
      claim = try self.claim(on: lease, selection, after: loan.dueTime, for: lender, ask: ask, terms: terms, now: now)
      claim.loan = loan
      claim.priceMicros = loanMicros
      claim.capMicros = debtMicros
      providerTerms = terms
    case .share(let earnings, let investor, let basisPoints, let capMicros, let priceMicros):
      guard !accounts.ownKeys.contains(investor) else { throw ClaimRefusal("you cannot sell a share to your own node") }
      claim = Claim(
        provider: own, grantor: own, beneficiary: investor, time: now, scope: .earnings(earnings),
        basisPoints: basisPoints, capMicros: capMicros, priceMicros: priceMicros)
    }
    do { try claim.check() } catch { throw ClaimRefusal(error.description) }
    let admission = ClaimAdmission(leases: leases, accounts: accounts)
    if let obstacle = admission.obstacle(to: claim, terms: providerTerms, now: now) { throw ClaimRefusal(obstacle) }
    return claim
  }

  /// Signs the claim that a draft describes. It counts once the effects' rows are on disk.
  public mutating func grant(_ draft: ClaimDraft, now: Timestamp, into effects: inout [LedgerEffect])
    throws(ClaimRefusal) -> ClaimFile
  {
    let file = try preview(draft, now: now)
    let claim = file.claim
    guard accounts.claims[file.id] == nil else { throw ClaimRefusal("an identical claim was just created") }
    var documents = [ClaimRecord.claim(file.signedClaim)]
    if let earnings = claim.earnings {
      var status = file.firstStatus(refusal: nil, now: now)
      status.revision = 1
      status.promisedBasisPoints = accounts.promisedBasisPoints(of: earnings)
      documents.append(.status(status.signed(by: accounts.identity, network: accounts.network)))
    }
    sign(documents, of: claim, as: claim.kind == .share ? claim.beneficiary : own, now: now, into: &effects)
    return file
  }

  /// Adds own documents to the account between a claim's provider and a party.
  mutating func sign(
    _ documents: [ClaimRecord], of claim: Claim, as party: NodeID, now: Timestamp, into effects: inout [LedgerEffect]
  ) {
    guard let node = accounts.record(documents, of: claim, with: party) else { return }
    var produced: [AccountEffect] = []
    accounts.proceed(node, now: now, into: &produced)
    forward(produced, now: now, into: &effects)
    review(claims: documents.prefix(1).map(\.claim), now: now, into: &effects)
  }

  /// The hours of a rented lease that no claim has, and that could still be sold after a moment.
  private func freeHours(of lease: LeaseView, after time: Timestamp) -> Timetable {
    guard !lease.record.hasEnd else { return Timetable() }
    let free = lease.sale.hours.subtracting(accounts.committedHours(of: lease.sale))
    return free.part(from: rules.earliestChange(after: time))
  }

  private func claim(
    on trade: TradeID, _ selection: HoursSelection, after time: Timestamp, for beneficiary: NodeID, ask: Price?,
    terms: ResaleTerms?, now: Timestamp
  ) throws(ClaimRefusal) -> Claim {
    guard let lease = leases.lease(trade), lease.own == .renter else {
      throw ClaimRefusal("a claim needs a lease that you rent from a worker; `resell` offers other hours directly")
    }
    guard !lease.state(now: now).isOver else { throw ClaimRefusal("the lease is over") }
    let timetable = try select(selection, of: lease, after: max(time, now), isPledge: beneficiary != own)
    let hours = Claim.LeaseHours(
      lease: trade, timetable: timetable, ask: ask ?? lease.sale.terms.price, gpuClass: lease.sale.terms.gpuClass)
    return Claim(
      provider: lease.sale.terms.provider, grantor: own, beneficiary: beneficiary, time: now, scope: .hours(hours),
      basisPoints: Claim.whole - (terms?.feeBasisPoints ?? 0))
  }

  private func select(_ selection: HoursSelection, of lease: LeaseView, after time: Timestamp, isPledge: Bool)
    throws(ClaimRefusal) -> Timetable
  {
    let terms = lease.sale.terms
    if let gpus = selection.gpus, gpus > terms.gpus {
      throw ClaimRefusal("gpus is \(gpus); allowed: 1 to \(terms.gpus), the size of the lease")
    }
    // Only whole slots can be sold.
    let slot = rules.slotMilliseconds
    let start = (selection.start ?? .zero).roundedUp(to: slot)
    let end = (selection.end ?? terms.end).roundedDown(to: slot)
    let span = lease.sale.hours.part(from: max(start, rules.earliestChange(after: time)), to: end)
    guard !span.isEmpty else {
      let limit = isPledge ? "after the due date" : "far enough ahead to be sold"
      throw ClaimRefusal("the lease has no whole slot in that time that is \(limit)")
    }
    let free = freeHours(of: lease, after: time).intersection(span)
    guard !free.isEmpty else { throw ClaimRefusal("all of these hours are already resold, on sale or pledged") }
    guard let gpus = selection.gpus else { return free }
    let isTimeStated = selection.start != nil || selection.end != nil
    let stretch = isTimeStated ? span : free
    let wanted = stretch.blocks.reduce(Timetable()) {
      $0.adding(Timetable(GPUBlock(gpus: gpus, start: $1.start, end: $1.end)))
    }
    guard free.contains(wanted) else {
      throw ClaimRefusal("fewer than \(gpus) GPUs are free at some times; the others are resold, on sale or pledged")
    }
    return wanted
  }
}
