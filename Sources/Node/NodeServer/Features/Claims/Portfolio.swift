import Accounts
import Claims
import Coordination
import Leases
import Logging
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles
import Synchronization

/// Puts the ledger's claims and leases together with what the market says about them: prices, profiles and public sales.
final class Portfolio: Sendable {
  private struct Audit {
    let fileVersion: Int
    let time: Timestamp
    let findings: [ClaimFinding]
    let unknownPeriods: [UnknownPeriodDocument]?
  }

  private struct ProviderRecord {
    let sales: [Sale]
    let promisedBasisPoints: Int64?
  }

  /// For how long a closed claim is listed.
  private static let listedMilliseconds: TimeSpan = 30 * 86_400_000
  /// How long an audit is used.
  private static let auditMilliseconds: TimeSpan = 60_000
  /// The same once the claim has changed.
  private static let changedAuditMilliseconds: TimeSpan = 5000

  let leases: LeaseRuntime
  /// The latest checks of what providers have reported.
  private let audits = Mutex<[ClaimID: Audit]>([:])

  init(leases: LeaseRuntime) { self.leases = leases }

  var ledger: LedgerRuntime { leases.ledger }
  var node: NodeRuntime { ledger.node }
  var clock: NodeClock { ledger.clock }

  // MARK: Claims

  /// The claims in which this node has a part, the oldest first.
  func claims(isAll: Bool = false) async -> [ClaimDocument] { await views(isAll: isAll).map(\.document) }

  /// The same with their files.
  ///
  /// - Parameter changed: limits them to these and the live ones.
  func views(isAll: Bool = false, changed: Set<ClaimID>? = nil) async -> [ClaimView] {
    let now = clock.now
    let views = await ledger.read { accounts in
      let wanted = changed?.union(accounts.claims.live.map(\.id))
      let files = wanted?.sorted().compactMap { accounts.claims[$0] } ?? accounts.claims.all
      let listed = files.filter { file in
        isAll || now < max(file.status?.closedAt ?? now, file.soldUntil) + Self.listedMilliseconds
      }
      return listed.compactMap { ClaimView($0, in: accounts, now: now) }
    }
    return await completed(views, isFresh: false)
  }

  func files(matching query: IdentifierQuery) async -> [ClaimFile] {
    await ledger.read { accounts in
      accounts.claims.all.filter { query.matches($0.id) && accounts.role(in: $0) != nil }
    }
  }

  /// One claim with its sales and statements, checked against the feed as it is now.
  func document(of file: ClaimFile) async throws -> ClaimDocument {
    guard let view = await ledger.read({ ClaimView($0.claims[file.id] ?? file, in: $0, now: clock.now) }) else {
      throw Problem.notFound("this node is not a party to claim \(file.id)")
    }
    return await completed([view], isFresh: true)[0].detailedDocument
  }

  private func completed(_ views: [ClaimView], isFresh: Bool) async -> [ClaimView] {
    guard !views.isEmpty else { return [] }
    await audit(views.filter { $0.isAudited && (isFresh || isAuditDue(of: $0.file)) })
    return await node.read { core, now in
      views.map { view in
        var completed = view
        let audit = audits.withLock { $0[view.file.id] }
        completed.findings = audit?.findings ?? []
        completed.unknownPeriods = audit?.unknownPeriods
        completed.addMarket(core, now: now)
        return completed
      }
    }
  }

  private func isAuditDue(of file: ClaimFile) -> Bool {
    guard let audit = audits.withLock({ $0[file.id] }) else { return true }
    // A closed claim may not be looked at again soon.
    if !file.isOpen, audit.fileVersion != file.version { return true }
    let life = audit.fileVersion == file.version ? Self.auditMilliseconds : Self.changedAuditMilliseconds
    return abs(clock.now - audit.time) >= life
  }

  private func audit(_ views: [ClaimView]) async {
    for (provider, views) in Dictionary(grouping: views, by: \.file.claim.provider) {
      do {
        let record = try await publicRecord(of: provider)
        for view in views { await audit(view, against: record) }
      } catch {
        node.logger.error("could not check a provider's reports against its sales", metadata: ["why": "\(error)"])
      }
    }
  }

  private func audit(_ view: ClaimView, against record: ProviderRecord) async {
    let now = clock.now
    var audit = ClaimAudit(of: view.file, for: view.ownKeys, now: now)
    audit.publicSales = record.sales
    audit.publishedBasisPoints = record.promisedBasisPoints
    audit.lease = view.lease
    let unknown = await node.unknownPeriods(from: view.file.status?.activatedAt ?? now, until: view.file.claim.end)
    let result = Audit(fileVersion: view.file.version, time: now, findings: audit.findings, unknownPeriods: unknown)
    let previous = audits.withLock { $0.updateValue(result, forKey: view.file.id) }
    guard result.findings != previous?.findings ?? [] else { return }
    // Otherwise the warning would expire with the receipts.
    let unreported: [TradeID] = result.findings.compactMap {
      if case .missingSale(let trade) = $0 { trade } else { nil }
    }
    await node.pinReceipts(of: unreported)
  }

  private func publicRecord(of provider: NodeID) async throws -> ProviderRecord {
    let keys = await node.read { core, _ in core.succession(from: provider) }
    let profile = await node.read { core, _ in keys.last.flatMap(core.profile(of:))?.profile }
    let sales = try await node.settledTerms(soldBy: keys).map { Sale($0, memoryMiB: 0) }
    return ProviderRecord(sales: sales, promisedBasisPoints: profile.map { $0.claims?.promisedBasisPoints ?? 0 })
  }

  // MARK: Holdings

  /// The rented leases that still have hours ahead, or whose hours were sold, in the order of their starts.
  func holdings() async -> [HoldingDocument] { await documents(of: heldHours()) }

  /// The same before they are valued, in no order.
  @LedgerActor func heldHours() -> [Holding] {
    let core = ledger.core
    let now = clock.now
    let trades = Set(core.liveSales.map(\.trade) + ledger.claimedLeases + core.subletPurchases)
    return trades.compactMap { trade in
      if let lease = core.leases.lease(trade) { return Holding(lease, in: core, now: now) }
      return core.sales[trade].flatMap { Subletting($0, in: core) }.flatMap { Holding($0, now: now) }
    }
  }

  func documents(of holdings: [Holding]) async -> [HoldingDocument] {
    await node.read { core, now in holdings.map { $0.document(core, now: now) } }
      .sorted { ($0.block.startMs, $0.lease) < ($1.block.startMs, $1.lease) }
  }
}

extension Portfolio: NodeFeature {
  func addRoutes(to routes: inout Routes) { ClaimRoutes(portfolio: self).addRoutes(to: &routes) }

  /// Other people's receipts are kept for a week after their leases, so an hourly pass finds those of new claims.
  func run() async throws {
    await Periodic.run(every: .seconds(3600)) { await self.node.pinReceipts(of: self.ledger.claimedLeases) }
  }

  func makeEventSource() async -> (any EventSource)? {
    let watch = await LedgerWatch(ledger) { $0.claims }
    return DocumentEvents<ClaimDocument>(.claims) { _ in
      let views = await self.views(changed: watch.take())
      return Dictionary(uniqueKeysWithValues: views.map { ($0.file.id.hex, $0.document) })
    }
  }
}
