import Claims
import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// What the registry of claims asks of the accounts.
extension AccountCore {
  /// Whether this node was restored, and has not compared its account with a node since.
  func awaitsComparison(with node: NodeID) -> Bool {
    guard restore != nil else { return false }
    return accounts[presentKey(of: node)].map { doubt(about: $0) == .notCompared } ?? true
  }

  /// Whether this node was restored, and a party may hold a later status than it has.
  func awaitsParties(of file: ClaimFile, now: Timestamp) -> Bool {
    guard let restoreTime else { return false }
    // Only a resale's holder knows which offers were placed for it.
    guard now < restoreTime + Restore.comparisonMilliseconds || file.claim.kind == .resale else { return false }
    return file.status?.registeredAt ?? .zero <= restoreTime && file.parties.contains(where: awaitsComparison)
  }

  /// Has the parties of a recorded claim dialled. One that the claim never reached has no reason to call.
  mutating func callParties(of file: ClaimFile) {
    guard let status = file.status, status.outcome != .refused else { return }
    for party in file.parties {
      guard let node = counterparty(of: (file.claim.provider, party)) else { continue }
      ensureAccount(with: node)
      accounts[node]?.hasClaims = true
    }
  }

  /// Whether this node provides a lease, and has not compared its account with the renter since a restore.
  func awaitsRenter(of sale: Sale) -> Bool {
    ownKeys.contains(sale.terms.provider) && awaitsComparison(with: sale.terms.buyer)
  }

  /// Whether this node was restored, and its renters may hold claims that it has lost.
  func mayLackEndStatements(now: Timestamp) -> Bool {
    guard let restore, now < restore.time + Self.claimRecoveryMilliseconds else { return false }
    return isFeedRecovering || !hasAllClaims(now: now)
  }

  /// The lease whose hours a claim has, and what its reading and its other claims leave of its total.
  func chargeableLease(of file: ClaimFile) -> (terms: Terms, unbilledMicros: Int64)? {
    guard let hours = file.claim.hours, let charge = journal(of: file.claim.grantor).charges[hours.lease] else {
      return nil
    }
    let others = claims(on: charge.sale).filter { $0.id != file.id }
    let charged = others.sum { $0.posting(.hours, to: $0.claim.grantor)?.micros ?? 0 }
    return (charge.sale.terms, max(0, charge.maximumWithheldMicros - charged))
  }

  /// Some claims, and those that wait for the same payers, with the oldest charge first.
  ///
  /// A payment settles charges in this order. If a later one took effect first, the money might not suffice.
  func inOrderOfCharges(_ ids: [ClaimID]) -> [ClaimID] {
    let payers = Set(ids.compactMap { claims[$0]?.awaitedPosting?.key.party })
    guard !payers.isEmpty else { return ids }
    let open = payers.sorted().flatMap { claims.openClaims(with: presentKey(of: $0)) }
    let rivals = Set(open.filter { $0.awaitedPosting != nil }.map(\.id)).subtracting(ids)
    let queue = (ids + rivals.sorted()).map { (id: $0, chargedAt: claims[$0]?.awaitedPosting?.time ?? .zero) }
    return queue.sorted { $0.chargedAt < $1.chargedAt }.map(\.id)
  }

  func holds(_ file: ClaimFile, with party: NodeID) -> Bool {
    let entry = ClaimEntry(provider: file.claim.provider, party: party, document: .claim(file.signedClaim))
    return accounts[presentKey(of: party)]?.record[entry.key] != nil
  }

  /// The hours of a lease that claims hold. A claim on which the provider has not decided counts only for its grantor.
  public func committedHours(of sale: Sale) -> Timetable {
    let files = claims(on: sale).filter { $0.status != nil || !provides($0.claim) }
    return files.reduce(Timetable()) { $0.adding($1.committedHours) }
  }
}
