import Accounts
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Synchronization

/// Puts the ledger's claims and leases together with what the market says about them: prices, profiles and public sales.
struct Portfolio: Sendable {
  struct Audit {
    let fileVersion: Int
    let time: Timestamp
    let findings: [ClaimFinding]
  }

  /// For how long a closed claim is listed.
  private static let listedMilliseconds: Int64 = 30 * 86_400_000
  /// How long an audit is used. Each one reads all trades that the node knows.
  private static let auditMilliseconds: Int64 = 60_000
  /// The same once the claim has changed.
  private static let changedAuditMilliseconds: Int64 = 5000

  let ledger: LedgerRuntime

  var node: NodeRuntime { ledger.node }

  // MARK: Claims

  /// The claims in which this node has a part, the oldest first.
  func claims(isAll: Bool = false) async -> [ClaimDocument] { await views(isAll: isAll).map(\.document) }

  /// The same with their files.
  func views(isAll: Bool = false) async -> [ClaimView] {
    let now = NodeRuntime.now
    let views = await ledger.read { accounts in
      let listed = accounts.claims.all.filter { file in
        isAll || now < max(file.status?.closedAt ?? now, file.soldUntil) + Self.listedMilliseconds
      }
      return listed.compactMap { ClaimView($0, in: accounts, now: now) }
    }
    return await completed(views, isFresh: false)
  }

  /// One claim with its sales and statements, checked against the feed as it is now.
  func claim(_ file: ClaimFile) async -> ClaimDocument? {
    guard let view = await ledger.read({ ClaimView($0.claims[file.id] ?? file, in: $0, now: NodeRuntime.now) }) else {
      return nil
    }
    return await completed([view], isFresh: true).first?.detailedDocument
  }

  private func completed(_ views: [ClaimView], isFresh: Bool) async -> [ClaimView] {
    guard !views.isEmpty else { return [] }
    await audit(views.filter { $0.isAudited && (isFresh || isAuditDue(of: $0.file)) })
    let findings = ledger.audits.withLock { $0.mapValues(\.findings) }
    return await node.read { core, now in
      views.map { view in
        var completed = view
        completed.findings = findings[view.file.id] ?? []
        completed.addMarket(core, now: now)
        return completed
      }
    }
  }

  private func isAuditDue(of file: ClaimFile) -> Bool {
    guard let audit = ledger.audits.withLock({ $0[file.id] }) else { return true }
    let life = audit.fileVersion == file.version ? Self.auditMilliseconds : Self.changedAuditMilliseconds
    return abs(NodeRuntime.now - audit.time) >= life
  }

  private func audit(_ views: [ClaimView]) async {
    guard !views.isEmpty else { return }
    let providers = Set(views.map(\.file.claim.provider))
    let (trades, keys, promised) = await node.read { core, _ in
      let keys = Dictionary(uniqueKeysWithValues: providers.map { ($0, core.succession(from: $0)) })
      let allKeys = Set(keys.values.joined())
      let trades = core.ledger.latest(.max, before: nil) { $0.state == .settled && allKeys.contains($0.terms.provider) }
      let profiles = keys.compactMapValues { $0.last.flatMap(core.profile(of:))?.profile }
      return (trades.map(\.terms), keys, profiles.mapValues { $0.claims?.promisedBasisPoints ?? 0 })
    }
    let now = NodeRuntime.now
    for view in views {
      let provider = view.file.claim.provider
      var audit = ClaimAudit(of: view.file, for: view.ownKeys, now: now)
      audit.publicSales = trades.filter { keys[provider]?.contains($0.provider) == true }.map { Sale($0, memoryMiB: 0) }
      audit.publishedBasisPoints = promised[provider]
      audit.lease = view.lease
      let result = Audit(fileVersion: view.file.version, time: now, findings: audit.findings)
      ledger.audits.withLock { $0[view.file.id] = result }
    }
  }

  // MARK: Holdings

  /// The rented leases that still have hours ahead, or whose hours were sold, in the order of their starts.
  func holdings() async -> [HoldingDocument] {
    let holdings = await ledger.onQueue { [ledger] in
      ledger.core.leases.leases.compactMap { Holding($0, in: ledger.core, now: NodeRuntime.now) }
    }
    return await node.read { core, now in holdings.map { $0.document(core, now: now) } }
  }
}

extension NodeCore {
  /// What some hours of a provider would fetch. Those of a class that this node does not know have no price.
  func valuation(
    of hours: Timetable, gpuClass: String, provider: NodeID, offers: [OrderID], holder: NodeID, now: Timestamp
  )
    -> Valuation?
  {
    guard let index = genesis.gpuClass(named: gpuClass) else { return nil }
    let blocks = hours.offerBlocks(slotMilliseconds: genesis.slotMilliseconds)
    let presentKey = succession(from: provider).last ?? provider
    return valuation(of: blocks, gpuClass: index, provider: presentKey, ownOffers: offers, holder: holder, now: now)
  }
}

extension GPUBlockDocument {
  init(_ block: GPUBlock) {
    self.init(gpus: block.gpus, startMs: block.start.milliseconds, endMs: block.end.milliseconds)
  }

  init(_ terms: Terms) { self.init(GPUBlock(gpus: Int64(terms.gpus), start: terms.start, end: terms.end)) }
}
