import Accounts
import Coordination
import Keeping
import Leases
import Market
import NodeAPI
import NodeCrypto
import Profiles
import ProviderTerms
import Records
import Settlement
import WorkerProtocol

extension LeaseRuntime: LeaseDesk {
  func leases(matching digits: String) async -> [LeaseDocument] {
    let now = clock.now
    return sales.matching(digits).map { document($0, now: now) }
  }

  func leases(_ ids: [TradeID]) async -> [LeaseDocument] {
    let now = clock.now
    return ids.compactMap { sales[$0] }.map { document($0, now: now) }
  }

  /// The lease with exactly this id, if this node rents it and the caller may see it.
  func rentedLease(withID id: String) async -> LeaseDocument? {
    await leases(matching: id).first { $0.id.hex == id && $0.role == .renter && tokens.isVisible($0) }
  }

  func listedLeases(onlyLive: Bool) async -> [TradeID] {
    (onlyLive ? ledger.core.liveSales : sales.matching("")).inOrderOfStarts
  }

  /// Throws if a setup leaves no room for a report.
  nonisolated static func checkSize(of setup: LeaseSetupDocument) throws(LeaseRefusal) {
    let anyLease: TradeID = Blake2b.hash([])
    let length = Setup(anyLease, setup, problem: "").encoded().count + End.maximumNoteBytes
    guard length <= Setup.maximumBytes else {
      throw .notNow("the setup is \(length) bytes in total; allowed: at most \(Setup.maximumBytes)")
    }
  }

  static func randomToolToken() -> String { Hex.encode(Sodium.randomBytes(count: 24)) }

  func setUp(_ lease: TradeID, _ requested: LeaseSetupDocument) async throws(LeaseRefusal) -> LeaseDocument {
    var setup = requested
    let present = core.lease(lease)?.record.setup?.setup
    let before = present.map { LeaseSetupDocument($0) }
    // The renter does not see the wait for a workspace, and losing it would restart the container.
    if let command = before?.command, setup.command == RestoreMarker.ungated(command) { setup.command = command }
    // A limit is lifted only on purpose. Without it, an idle machine would run to its end.
    setup.idleLimitMs = requested.statesIdleLimit ? requested.idleLimitMs : before?.idleLimitMs
    let diskKey = before?.diskKey
    guard setup.diskKey == nil || setup.diskKey == diskKey else {
      throw .notNow("only your node can set \(KeptDisk.variable)")
    }
    if diskKey != nil { setup.diskKey = diskKey }
    // A tool that is known only by its command may be running without a token, and a new variable would restart it.
    if setup.environment?[LeaseTool.variable] != nil {
      let presentToken = setup.tool?.tokenVariable.flatMap { before?.environment?[$0] }
      setup.addToolToken(presentToken ?? Self.randomToolToken())
    }
    try Self.checkSize(of: setup)
    let terms = ledger.core.profile(of: lease)?.profile.terms
    // A restore can lose the profile, but the provider has taken the present setup.
    guard setup.unattended != true || present?.isUnattended == true || terms?.unattendedKeepMilliseconds != nil else {
      throw .notNow("the provider of lease \(lease.short()) does not run leases unattended, so keep your node running")
    }
    guard setup.group == nil || setup.group == present?.group || terms?.traits.contains(.connectsLeases) == true else {
      throw .notNow(
        "the provider of lease \(lease.short()) does not support networking between leases, so the setup cannot have "
          + "a group")
    }
    return try change(lease) {
      // Also for its extensions, or the container would go back to the old setup when they begin.
      for known in openLeases(from: lease) {
        handle(.setUp(Setup(known.sale.trade, setup, problem: known.record.setup?.setup.problem ?? "")))
        if requested.statesIdleLimit { handle(.limitedIdleTime(known.sale.trade, milliseconds: setup.idleLimitMs)) }
      }
    }
  }

  func report(_ lease: TradeID, note: String) async throws(LeaseRefusal) -> LeaseDocument {
    try change(lease) {
      let setup = core.lease(lease)?.record.setup.map { LeaseSetupDocument($0.setup) } ?? LeaseSetupDocument()
      handle(.setUp(Setup(lease, setup, problem: note)))
    }
  }

  func end(_ lease: TradeID, as request: LeaseNote) async throws(LeaseRefusal) -> LeaseDocument {
    let keepsExtensions = request.keepsExtensions
    if let sale = sales[lease], ledger.core.canCancelByHand(sale, now: clock.now) {
      await ender.cancelByHand(sale, keepsExtensions: keepsExtensions)
      return try document(of: lease)
    }
    _ = try openLease(lease, of: nil)
    try leasesToEnd(with: lease, keepsExtensions: keepsExtensions)
    await ender.end(lease, as: request)
    return try document(of: lease)
  }

  func erase(_ lease: TradeID) async throws(LeaseRefusal) -> LeaseDocument {
    let sale = try sale(of: lease, as: .renter)
    let known = try document(of: lease)
    guard known.isOver else { throw .notNow("lease \(known.name) is not over; end it first") }
    guard known.fetchEndMs != nil else { return known }
    do { _ = try await ask(.erase, of: sale, for: Bool.self) } catch {
      throw .notNow("the files of lease \(known.name) were not erased: \(error)")
    }
    handle(.entered(lease, .filesGone))
    return try document(of: lease)
  }

  /// The last comes first, so that none takes over the container in between. The named lease may be over by now.
  @discardableResult
  func leasesToEnd(with trade: TradeID, keepsExtensions: Bool) throws(LeaseRefusal) -> [TradeID] {
    let endsAlone = keepsExtensions || core.lease(trade)?.own == .provider
    let affected = openLeases(from: trade).filter { !endsAlone || $0.sale.trade == trade }
    for lease in affected {
      guard let pledge = ledger.core.pledge(blockingEndOf: lease)?.id else { continue }
      let name = lease.sale.trade.short()
      throw .notNow(
        "lease \(name) cannot be ended because some of its hours are pledged; see `claim \(pledge.short())`")
    }
    return affected.reversed().map(\.sale.trade)
  }

  func sign(_ trade: TradeID, upTo micros: Int64) async throws(LeaseRefusal) -> LeaseDocument {
    guard let lease = core.lease(trade), let claim = lease.record.unconfirmedReading else {
      let advice = sales[trade].map(ledger.core.isByHand) == true ? "; to confirm its hours, use `confirm`" : ""
      throw .notNow("lease \(trade.short()) has no meter reading waiting for your signature\(advice)")
    }
    guard lease.own == .renter else { throw .rentersOnly(trade) }
    let claimed = ledger.core.unconfirmedMicros(of: lease)
    guard ledger.core.signableReading(of: lease) != nil else {
      throw .notNow(
        "the charge for lease \(trade.short()) is already settled or waived, at least in part; use `correct` to "
          + "accept the remainder")
    }
    guard claimed <= micros else {
      throw .notNow(
        "the charge has grown to \(Decimal.format(micros: claimed)) \(lease.sale.terms.currency); review it again")
    }
    handle(.accepted(claim.reading))
    return try document(of: trade)
  }

  func log(of lease: TradeID, limit: Int) async throws(LeaseRefusal) -> [UInt8] {
    _ = try sale(of: lease, as: .renter)
    return await logs.tail(of: lease, limit: limit)
  }

  /// Changes a rented lease that is not over, and gives its new document.
  private func change(_ lease: TradeID, _ body: () -> Void) throws(LeaseRefusal) -> LeaseDocument {
    guard try !openLease(lease, of: .renter).isRestored else {
      throw .notNow("your node was restored, and the provider of lease \(lease.short()) has not returned its setup yet")
    }
    body()
    return try document(of: lease)
  }

  private func sale(of lease: TradeID, as party: Party? = nil) throws(LeaseRefusal) -> Sale {
    guard let sale = sales[lease] else { throw .unknown(lease) }
    if let party, sale.node(party) != own { throw .rentersOnly(lease) }
    return sale
  }

  private func openLease(_ lease: TradeID, of party: Party?) throws(LeaseRefusal) -> LeaseView {
    let sale = try sale(of: lease, as: party)
    guard clock.now < sale.terms.end else { throw .over(lease) }
    guard let known = core.lease(lease) else { throw refusalToChange(byHand: sale) }
    guard !known.state(now: clock.now).isOver else { throw .over(lease) }
    return known
  }

  func refusalToChange(byHand sale: Sale) -> LeaseRefusal {
    let advice =
      sale.terms.provider == own
      ? "arrange this with its buyer; `correct` or `waive` lowers its bill"
      : "arrange this with the provider directly. `end` works only in the first minutes after the trade, before "
        + "its hours begin, and not after `resell`"
    return .notNow("lease \(sale.trade.short()) is delivered manually; \(advice)")
  }

  func document(of lease: TradeID) throws(LeaseRefusal) -> LeaseDocument {
    document(try sale(of: lease), now: clock.now)
  }

  // MARK: Documents

  func document(_ sale: Sale, now: Timestamp) -> LeaseDocument {
    let terms = sale.terms
    let isProvider = terms.provider == own
    let lease = core.lease(sale.trade)
    var document = LeaseDocument(
      sale, role: isProvider ? .provider : .renter, host: host(of: sale.trade), in: ledger.core, now: now)
    guard let lease else {
      let delivery = isProvider ? .byHand : ledger.core.deliveries[terms.provider]
      if delivery != nil {
        document.byHand = true
      } else if now < terms.end {
        document.reason = "the provider's node has not been reached yet"
      }
      return document
    }
    let state = lease.state(now: now)
    document.reason = Self.reason(state, wasPaused: lease.record.isPaused)
    // A job leaves during the notice, but the interruption is still the cause.
    if document.reason == nil || (lease.record.isInterrupted && document.ending?.by == .renter) {
      document.reason = waiting(lease, state)
    }
    if let check = lease.record.ready?.check, check.milliseconds > 0 {
      document.checkMs = TimeSpan(check.milliseconds)
    }
    if !lease.sale.withheld.isEmpty { document.stages = lease.sale.keptHours.blocks.map(GPUBlockDocument.init) }
    document.addProgress(of: lease, now: now)
    let isInUse = state.isOver ? document.fetchEndMs != nil && !isProvider : state != .scheduled
    if isInUse { document.path = paths.document(of: sale.node(lease.own.other)) }
    if lease.record.ends.contains(where: \.end.isGivenBack) { document.isGivenBack = true }
    document.markIfCancelled()
    if ender.isEnding(sale.trade) { document.isEnding = true }
    if !state.isOver { document.idleEndMs = idleStopper.warnedEndMs(of: sale) }
    let lightning = ledger.core.accounts.lightningStatus
    document.reading?.explainPause(of: lease, by: lightning, now: now)
    document.coverDeadlineMs = state.isOver ? nil : lease.manualCoverDeadline(lightning, now: now)
    if !isProvider, document.coverDeadlineMs != nil {
      document.coverDueMicros = ledger.core.accounts.document(of: terms.provider).coverDueMicros
    }
    if !isProvider, let command = document.setup?.command { document.setup?.command = RestoreMarker.ungated(command) }
    if !isProvider { document.tool = document.setup.flatMap(ToolDocument.init) }
    if let problem = lease.record.setup?.setup.problem, !problem.isEmpty { document.problem = problem }
    return document
  }

  /// What a lease waits for, for people.
  private func waiting(_ lease: LeaseView, _ state: LeaseState) -> String? {
    if lease.record.isInterrupted { return "the provider \(state.isOver ? "interrupted" : "is interrupting") it" }
    if state == .withheld { return "its GPUs are currently resold or pledged" }
    guard state == .preparing || state == .scheduled else { return nil }
    if lease.own == .provider, worker?.isConnected == false { return "the worker is not connected" }
    guard state == .preparing else { return nil }
    if lease.record.ready != nil { return "the renter's node is checking the machine" }
    return lease.own == .provider
      ? "the worker is preparing the machine" : "the provider's worker is preparing the machine"
  }

  /// Why a lease is over before its end.
  nonisolated static func reason(_ state: LeaseState, wasPaused: Bool) -> String? {
    let text = { (end: End) in Self.text(end, wasPaused: wasPaused) }
    return switch state {
    case .scheduled, .preparing, .ready, .paused, .withheld, .ended(.windowOver): nil
    case .failed(.windowOver): "the machine was not usable before the lease ended"
    case .ended(.agreed(let end)), .failed(.agreed(let end)): text(end)
    case .ended(.claimed(let end, .provider)) where end.isGivenUpForRenter,
      .failed(.claimed(let end, .provider)) where end.isGivenUpForRenter:
      end.isPathFailure ? end.note : "the provider ended it: \(end.note)"
    case .ended(.claimed(let end, let party)), .failed(.claimed(let end, let party)):
      party == end.fault ? text(end) : "the \(party) says: \(text(end))"
    case .ended(.disputed(let provider, let renter)), .failed(.disputed(let provider, let renter)):
      "the provider says: \(text(provider)); the renter says: \(text(renter))"
    }
  }

  private nonisolated static func text(_ end: End, wasPaused: Bool) -> String {
    let reason =
      switch end.reason {
      case .renterAbsent: "the renter did not show up"
      case .notAsSold: "the machine does not match what was sold"
      case .notPrepared: "the provider could not deliver"
      case .unpaid: wasPaused ? "it was paused for too long" : "it was not paid for"
      case .interrupted: "the provider interrupted it"
      case .givenUp: "the \(end.fault) ended it"
      }
    return end.note.isEmpty ? reason : "\(reason): \(end.note)"
  }
}
