import Accounts
import Market
import MarketData
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Programs
import Purchasing
import WorkerProtocol

/// Gathers the offers and quotes from which the plans for a purchase are made.
struct PurchasePlanner: Sendable {
  /// Gets the number of providers that have been checked.
  typealias Progress = @Sendable (Int) -> Void

  let quotes: QuoteRoutes
  let leases: LeaseRuntime
  let spending: SpendingLimit

  private var node: NodeRuntime { leases.node }
  private var genesis: Genesis { node.genesis }
  private var nowMs: Timestamp { node.clock.now }

  /// - Parameter request: it has passed its check.
  func plans(for asked: PurchaseRequest, progress: @escaping Progress = { _ in }) async throws
    -> PurchasePlans
  {
    let planned = try await unusedWorkspace(of: asked)
    let workspace = planned?.document
    let isExtension = asked.extends != nil
    if !isExtension { try await quotes.gate.waitForWholeBook(unless: asked.partialMarket) }
    await leases.waitForRelistings(of: Set((asked.machines ?? []).flatMap(\.gpuClasses)))
    let gaps = await gapsInBook()
    var warnings = await warnings(about: workspace)
    if !isExtension { warnings += gaps }
    var notes = planned.map { $0.notes + $0.tokenNotes(given: asked.environment ?? [:]) } ?? []
    if asked.getsAutomaticWorkspace, Program.find("rsync") != nil {
      let place = Caller.token == nil ? "in " + leases.context.directory.resolve(WorkspaceFolder.parent) : "on the node"
      notes = ["Up to 20 GB of your files in /workspace are saved \(place)."]
    } else if asked.getsAutomaticWorkspace {
      warnings.append(
        "Nothing is saved from the machine, because rsync is not installed. Get it with: apt install rsync")
    }
    var resumption = planned?.resumption ?? Resumption()
    if let key = asked.diskKey { resumption.addDisks(of: await leases.leases(matching: ""), current: nil) { _ in key } }
    var request = asked
    // A mistake in the table must not cost a renter its machine.
    let software = isExtension ? SoftwareTable() : try .loadForRequest()
    for (index, machine) in (asked.machines ?? []).enumerated() {
      request.machines?[index].software = software
      request.machines?[index].resumption = resumption
      request.machines?[index].defaultLimitMicros = defaultLimits(of: machine.gpuClasses)
      request.machines?[index].dataBytes = (machine.dataBytes ?? 0) + (workspace?.bytes ?? 0)
    }
    let found = isExtension ? try await extensionPlans(for: request) : await search(for: request, progress: progress)
    var answer = found.shortlisted
    for index in answer.plans.indices {
      answer.plans[index].warnings += warnings
      answer.plans[index].notes += notes
    }
    if let reason = answer.reason, answer.skipped.isEmpty {
      // A reason has no full stop at its end.
      answer.reason = ([reason] + gaps.map { String($0.dropLast()) }).joined(separator: ". ")
    }
    return answer
  }

  private func defaultLimits(of classNames: [String]) -> [String: Int64] {
    var limits: [String: Int64] = [:]
    for gpuClass in genesis.gpuClasses where classNames.contains(gpuClass.id) {
      limits[gpuClass.id] = DefaultPriceLimit.price(of: gpuClass, currency: genesis.currency)?.micros
    }
    return limits
  }

  /// Why offers may be missing from the book, a sentence each.
  private func gapsInBook() async -> [String] {
    var gaps: [String] = []
    if let progress = await quotes.gate.progress, progress.isBookPartial {
      gaps.append("The node is \(progress.summary), so offers may be missing.")
    }
    if await node.newKeys.full { gaps.append(NewKeysDocument.fullWarning) }
    return gaps
  }

  private func warnings(about workspace: WorkspaceDocument?) async -> [String] {
    guard let workspace else { return [] }
    var warnings: [String] = []
    if WorkspaceFolder(workspace.name, in: leases.context.directory).isNew {
      warnings.append("Workspace \(workspace.name) is new, so it starts empty.")
    }
    if let problem = workspace.problem { warnings.append("The workspace may lack its latest changes: \(problem)") }
    let restoreTime = await leases.ledger.read { $0.restoreTime }
    if let restoreTime, let savedMs = workspace.savedMs, savedMs < restoreTime {
      let age = DurationText.brief(max(0, nowMs - savedMs))
      warnings.append("Your node was restored. This copy of the workspace is \(age) old, and lacks any later work.")
    }
    return warnings
  }

  /// - Throws: if the workspace is on a machine already, or may be.
  private func unusedWorkspace(of request: PurchaseRequest) async throws -> PlannedWorkspace? {
    guard let name = request.workspace else { return nil }
    let folder = WorkspaceFolder(name, in: leases.context.directory)
    let workspace = folder.document
    guard workspace.state != .unknown else {
      throw Problem.notNow("The workspace is damaged", "workspace \(name): \(workspace.problem ?? "")")
    }
    if workspace.state != .stopped, let rental = await rental(withLease: workspace.lease), !rental.isOver {
      throw Problem.notNow(
        "The workspace is in use",
        "workspace \(name) is on lease \(rental.name); connect to that lease, or stop the workspace first")
    }
    return try PlannedWorkspace(folder, document: workspace, leases: await leases.leases(matching: ""))
  }

  @LedgerActor private func rental(withLease id: TradeID?) -> RentalDocument? {
    id.flatMap { leases.ledger.core.sales[$0] }.map(leases.rentalDocument)
  }

  /// A quote for one machine as a plan for all of them.
  private func plan(_ piece: QuoteDocument.Piece, choice: Int, for request: PurchaseRequest, isUnattended: Bool) async
    -> PurchasePlan
  {
    var all = piece
    if request.machineCount > 1 {
      let each = Billing.micros(hourly: piece.priceMicros * piece.gpus, for: piece.endMs - piece.startMs)
      all.totalMicros = Int64(clamping: Int128(each) * Int128(request.machineCount))
      all.commitmentMicros = piece.commitmentMicros.map { Int64(clamping: Int128($0) * Int128(request.machineCount)) }
      all.deposit = await quotes.payments.deposits(for: [all]).first?.value
    }
    var plan = PurchasePlan(all, choice: choice, for: request, isUnattended: isUnattended, currency: genesis.currency)
    if let obstacle = await spending.obstacle(toSpending: all.totalMicros) { plan.obstacle = obstacle }
    return plan
  }

  // MARK: New machines

  /// Executes the effects of a ``SearchCore``.
  private func search(for request: PurchaseRequest, progress: Progress) async -> PurchasePlans {
    let saleLeadMs = await LedgerActor.run { leases.core.rules.saleLeadMilliseconds }
    var bounds = SearchBounds(for: request, in: genesis, saleLeadMs: saleLeadMs)
    bounds.spendableMicros = await spending.leftMicros() ?? .max
    let needsHistory = request.machines?.contains { $0.image != nil || $0.interruptible } == true
    if needsHistory { bounds.ownLeases = await leases.leases(matching: "") }
    var core = SearchCore(for: request, within: bounds)
    var event = SearchCore.Event.requested
    while true {
      switch core.handle(event, await node.document { $0.searchFacts(for: request) }) {
      case .readOffers(let limit, let skipped):
        let ids = await node.document { $0.bestOffers(for: request, limitPerClass: limit, without: skipped) }
        let offers = await BookRoutes(node: node).openOrders(ids)
        event = .offers(await node.document { $0.searchedOffers(offers, for: request, without: skipped) })
      case .fetchProfiles(let providers):
        await node.fetchProfiles(of: providers)
        await node.waitForProfiles(of: providers)
        event = .profilesFetched
      case .callRoll(let providers, let count):
        progress(core.checkedCount)
        await node.callRoll(providers, awaiting: count)
        event = .rollCalled
      case .quote(let candidates): event = .quoted(await quote(candidates, for: request))
      case .done(let plans): return plans
      }
    }
  }

  /// Quotes the candidates side by side, and keeps their order.
  private func quote(_ candidates: [Candidate], for request: PurchaseRequest) async -> [Candidate] {
    let answers = candidates.map { candidate in Task { await quote(candidate, for: request) } }
    var quoted: [Candidate] = []
    for answer in answers {
      if let candidate = await answer.value { quoted.append(candidate) }
    }
    return quoted
  }

  private func quote(_ candidate: Candidate, for request: PurchaseRequest) async -> Candidate? {
    if candidate.offer.terms == nil {
      await node.waitForTerms(of: [candidate.offer.owner])
    }
    // The question is invalid only if it reaches beyond the market's horizon, where nothing is for sale.
    guard var piece = try? await quotes.quote(candidate.question).soonest.pieces.first else { return nil }
    // A group's bid has to reach its most expensive machine.
    if request.machineCount > 1 { piece.priceMicros = candidate.offer.priceMicros }
    let isUnattended = request.allowsUnattended
    var plan = await plan(piece, choice: candidate.choice, for: request, isUnattended: isUnattended)
    if let (question, span) = candidate.resizing(plan, for: request, slotMs: genesis.slotMilliseconds) {
      if let resized = try? await quotes.quote(question).soonest.pieces.first {
        plan = await self.plan(resized, choice: candidate.choice, for: request, isUnattended: isUnattended)
      }
      plan.explain(span)
    }
    if await isOwnResale(piece.offer) {
      plan.obstacle =
        "Those hours of provider \(IdentifierPrefix.short(piece.provider)) are your own, and on resale. "
        + "To use them, withdraw them with: p2pnode resell LEASE off"
    }
    // With a path, a relay has said whether the provider is there.
    if piece.path == nil, await mayHaveDied(piece.provider) {
      plan.obstacle = "Provider \(IdentifierPrefix.short(piece.provider)) does not answer."
    }
    return candidate.quoted(plan, now: nowMs)
  }

  /// Buying those hours would only pay the provider's fee.
  @LedgerActor private func isOwnResale(_ offer: OrderID) -> Bool {
    let accounts = leases.ledger.core.accounts
    guard let claim = accounts.claims.claim(selling: offer)?.claim else { return false }
    return claim.kind == .resale && accounts.ownKeys.contains(claim.grantor)
  }

  /// Whether a provider has not answered the quote's call. Its last heartbeat can be minutes old, and so proves little.
  private func mayHaveDied(_ provider: NodeID) async -> Bool {
    await node.read { core, _ in core.peer(provider)?.hasGreeted != true }
  }

  // MARK: Extensions

  private func extensionPlans(for request: PurchaseRequest) async throws -> PurchasePlans {
    let id = request.extends ?? ""
    guard let lease = await leases.rentedLease(withID: id) else {
      throw Problem.badRequest("extends is \"\(id.excerpt)\"; allowed: the id of a lease that this node rents")
    }
    var answer = PurchasePlans()
    answer.reason = lease.obstacleToExtending
    guard answer.reason == nil else { return answer }
    let question = request.question(after: lease, slotMs: genesis.slotMilliseconds)
    guard var piece = try await quotes.quote(question).cheapest.pieces.first else {
      answer.reason = "its provider offers no lease of that size and length right after lease \(lease.name) ends"
      return answer
    }
    // The quote is for the provider's cheapest machine, and a group may have more expensive ones.
    if request.machineCount > 1 { piece.priceMicros = max(piece.priceMicros, await highestPrice(inGroupOf: lease)) }
    var plan = await plan(piece, choice: 0, for: request, isUnattended: lease.setup?.unattended == true)
    plan.comparePrice(
      with: lease, for: request, defaultLimitMicros: defaultLimits(of: [lease.gpuClass])[lease.gpuClass])
    answer.plans = [plan]
    return answer
  }

  private func highestPrice(inGroupOf lease: LeaseDocument) async -> Int64 {
    let members = await leases.leases(matching: "").filter { other in
      other.counterparty == lease.counterparty && other.endMs == lease.endMs && other.setup?.group == lease.setup?.group
    }
    return members.map(\.priceMicros).max() ?? 0
  }
}
