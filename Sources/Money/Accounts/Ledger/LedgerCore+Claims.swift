import Claims
import Leases
import Market
import NodeCore
import NodeCrypto
import Records
import Settlement

/// What a node does about claims: every node keeps its leases in line with them, and their provider decides them.
extension LedgerCore {
  var claimOutlook: ClaimOutlook {
    ClaimOutlook(observer: ClaimObserver(registry: registry, leases: leases, accounts: accounts))
  }

  /// Brings some claims up to date.
  mutating func review(claims ids: [ClaimID], now: Timestamp, into effects: inout [LedgerEffect]) {
    guard hasStarted else { return }
    for id in accounts.inOrderOfCharges(ids) {
      guard let file = accounts.claims[id] else { continue }
      if accounts.provides(file.claim) {
        if accounts.awaitsParties(of: file, now: now) {
          accounts.callParties(of: file)
        } else if let status = registry.decide(file, leases, accounts, now: now, into: &effects) {
          register(status, now: now, into: &effects)
        }
      }
      if let lease = file.claim.hours.flatMap({ leases.lease($0.lease) }) { encumber(lease, now: now, into: &effects) }
    }
  }

  private mutating func encumber(_ lease: LeaseView, now: Timestamp, into effects: inout [LedgerEffect]) {
    let encumbrance = claimOutlook.encumbrance(of: lease.sale, now: now)
    if encumbrance != lease.encumbrance { post(.encumbered(lease.sale.trade, encumbrance), now: now, into: &effects) }
  }

  /// Whether a claim or a lease may have waited for the account with a node.
  func hasClaimsToResume(with node: NodeID) -> Bool {
    guard let account = accounts.accounts[node] else { return false }
    let trades = account.keys.flatMap(leases.trades(with:))
    return account.hasClaims || trades.contains { leases.lease($0)?.encumbrance.isIncomplete == true }
  }

  /// Reviews the claims that time can change, and credits what buyers have paid.
  ///
  /// - Complexity: O(live claims + accounts), and O(n log n) in the entries of each account that has changed.
  mutating func reviewLiveClaims(now: Timestamp, into effects: inout [LedgerEffect]) {
    guard hasStarted else { return }
    let isRecovering = accounts.isRecovering(now: now)
    if isRecovering {
      let mayLackEndStatements = accounts.mayLackEndStatements(now: now)
      for lease in leases.leases
      where lease.encumbrance.isIncomplete != (mayLackEndStatements && accounts.awaitsRenter(of: lease.sale)) {
        encumber(lease, now: now, into: &effects)
      }
    }
    let provisional = accounts.distribution.provisionalLeases
    let recent = accounts.claims.live.filter { file in
      let wasProvisional = file.claim.hours.map { provisional.contains($0.lease) } ?? false
      return file.isOpen || now < file.claim.end + rules.fetchMilliseconds || wasProvisional
    }
    review(claims: recent.map(\.id), now: now, into: &effects)
    var produced: [AccountEffect] = []
    let undecided = claimOutlook.provisionalLeases(now: now)
    let credited = accounts.distributeProceeds(except: undecided, now: now, into: &produced)
    forward(produced, now: now, into: &effects)
    review(claims: credited, now: now, into: &effects)
    accounts.cacheClaimSummary()
    if !isRecovering {
      let finished = accounts.claims.activity.live.filter { claimOutlook.isFinished($0, now: now) }
      accounts.claims.activity.retire(finished)
    }
  }

  mutating func noteOutages(_ outages: [TradeID: Timetable], now: Timestamp, into effects: inout [LedgerEffect]) {
    for (trade, earlier) in registry.replaceOutages(with: outages) {
      let files = accounts.claims.claims(on: trade)
      for file in files {
        registry.countLostHours(of: file, during: earlier, leases, accounts, now: now, into: &effects)
      }
      review(claims: files.map(\.id), now: now, into: &effects)
    }
  }

  /// Signs a status if it is new, and gives each party what it lacks of the claim's documents.
  private mutating func register(_ next: ClaimStatus, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard let former = accounts.claims[next.claim] else { return }
    var file = former
    if next != file.status {
      var revised = next
      revised.revision = (file.status?.revision ?? 0) + 1
      file.insert(.status(revised.signed(by: accounts.identity, network: accounts.network)))
    }
    guard let status = file.signedStatus else { return }
    let postings = file.missingPostings(for: status.statement, lease: accounts.chargeableLease(of: file), now: now)
    var shared = [ClaimRecord.claim(file.signedClaim), .status(status)]
    if status.statement.acceptedAt != nil, let acceptance = file.instruction(.accept, by: [file.claim.beneficiary]) {
      shared.append(.instruction(acceptance))
    }
    var produced: [AccountEffect] = []
    // A node that was offered a transfer also hears that the offer is gone.
    for party in Set(former.parties + file.parties).sorted() {
      let own = postings.filter { $0.party == party }.map {
        $0.signed(by: accounts.identity, network: accounts.network)
      }
      guard let node = accounts.record(shared + own.map(ClaimRecord.posting), of: file.claim, with: party) else {
        continue
      }
      accounts.proceed(node, now: now, into: &produced)
    }
    forward(produced, now: now, into: &effects)
  }

  // MARK: Offers

  /// What this node has to offer, or to keep off the market, for the claims whose hours are not over.
  ///
  /// - Complexity: O(live claims).
  public func listings(now: Timestamp) -> [ResaleListing] { claimOutlook.listings(now: now) }

  /// The sold leases of which ``LedgerEvent/outages(_:)`` has to tell.
  public var claimedLeases: [Sale] {
    let claims = accounts.claims.live.map(\.claim).filter(accounts.provides)
    return Set(claims.compactMap(\.hours?.lease)).sorted().compactMap { leases.lease($0)?.sale }
  }

  /// Records an offer that this node has placed for a claim's hours.
  mutating func noteListed(_ offer: OrderID, for id: ClaimID, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard var status = accounts.claims[id]?.status, !status.offers.contains(offer) else { return }
    status.offers.append(offer)
    registry.noteListed(id)
    register(status, now: now, into: &effects)
    review(claims: [id], now: now, into: &effects)
  }
}

extension LedgerEvent {
  /// The outages that the market's core knows of ``LedgerCore/claimedLeases``.
  public static func outages(of sales: [Sale], in core: NodeCore) -> LedgerEvent {
    var outages: [TradeID: Timetable] = [:]
    for sale in sales {
      for slots in core.resales.outages(of: sale.trade, sale.terms) {
        let hours = sale.hours.part(from: core.genesis.start(of: slots.start), to: core.genesis.start(of: slots.end))
        outages[sale.trade] = hours.union(outages[sale.trade] ?? Timetable())
      }
    }
    return .outages(outages)
  }
}
