import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement

/// The leases of a node, both those that it provides and those that it rents, as a value: events go in with the time,
/// effects come out.
///
/// Four rules make crashes, lost messages and restored backups harmless:
///
/// 1. What a node signs is on disk before anything follows from it: no byte leaves, nothing is stopped, nobody is told.
///    Only the end of a lease's window waits for no disk.
/// 2. The two nodes compare what they know until it is the same, and it merges like a maximum (``LeaseRecord``).
/// 3. What is to be done follows from the record, the notes, the time and what the worker says it runs, so it is the same
///    after a restart.
/// 4. A node or a worker that cannot be reached ends nothing.
public struct LeaseCore: Sendable {
  /// The most images that are fetched ahead, which bounds the disk space that bookings can take.
  private static let maximumPrefetchedImages = 4

  /// How long this node waits.
  public var rules: LeaseRules

  private let signer: LeaseSigner
  private(set) var held: [TradeID: Lease] = [:]
  private var index = LeaseIndex()
  /// Whether the worker has said what it runs.
  private var isWorkerKnown = false
  /// What the worker runs for trades that are not known yet: a node with a restored backup learns of them from its peers.
  private var unclaimed: [TradeID: [LeasedGPU]] = [:]
  private var earlyUsage: [TradeID: Usage] = [:]
  /// The images that the worker was last told to fetch; nil when it has not been told on this connection.
  private var prefetched: [String]?
  private var haveImagesChanged = false

  /// A node without leases.
  public init(identity: Identity, network: NetworkID, rules: LeaseRules = LeaseRules()) {
    signer = LeaseSigner(identity: identity, network: network)
    self.rules = rules
  }

  /// Handles one event and appends the effects.
  ///
  /// - Returns: the leases that the event concerns.
  /// - Complexity: O(log leases) and some signatures for each of them.
  @discardableResult
  public mutating func handle(_ event: LeaseEvent, now: Timestamp, into effects: inout [LeaseEffect]) -> [TradeID] {
    let trades = apply(event, now: now, into: &effects)
    for trade in trades { proceed(trade, now: now, into: &effects) }
    let extensions = trades.flatMap(outdatedExtensions)
    for trade in extensions { proceed(trade, now: now, into: &effects) }
    if haveImagesChanged, isWorkerKnown { prefetch(into: &effects) }
    return trades + extensions
  }

  /// The extensions that were bought before a lease was accepted or lost its files, which changes what it costs to give them up.
  private func outdatedExtensions(of trade: TradeID) -> [TradeID] {
    index.byFormer[trade].sorted().flatMap { next -> [TradeID] in
      guard let lease = held[next] else { return [] }
      let isUnaware = !lease.extendsAcceptedLease && extendsAcceptedLease(lease)
      if isUnaware { return chainBackwards(from: next) }
      return lease.isNewLoss(at: held[trade]?.notes.filesLostAt, rules) ? chainBackwards(from: next).reversed() : []
    }
  }

  /// Tells the worker which images to fetch, those of the earliest leases first.
  private mutating func prefetch(into effects: inout [LeaseEffect]) {
    haveImagesChanged = false
    let needed = inOrder(index.images.keys).compactMap { index.images[$0] }.distinct()
    let images = Array(needed.prefix(Self.maximumPrefetchedImages))
    guard images != prefetched else { return }
    prefetched = images
    effects.append(.prefetch(images: images))
  }

  /// - Returns: the leases that have to be looked at, in order.
  private mutating func apply(_ event: LeaseEvent, now: Timestamp, into effects: inout [LeaseEffect]) -> [TradeID] {
    switch event {
    case .settled(let sale, let record, let notes, let origin, let cover, let encumbrance):
      guard held[sale.trade] == nil else { return [] }
      var lease = Lease(sale, own: party(in: sale), record: record, notes: notes, origin: origin)
      lease.cover = cover
      lease.apply(encumbrance)
      lease.meter.usage = earlyUsage.removeValue(forKey: sale.trade)
      if isWorkerKnown { lease.workerHas(unclaimed.removeValue(forKey: sale.trade), now: now) }
      held[sale.trade] = lease
      return [sale.trade]
    case .kept(let trade, let revision):
      held[trade]?.didWrite(revision: revision)
      return [trade]
    case .workerConnected(let running):
      isWorkerKnown = true
      prefetched = nil
      haveImagesChanged = true
      unclaimed = running.filter { held[$0.key] == nil }
      let trades = inOrder(held.keys)
      for trade in trades { held[trade]?.workerHas(running[trade], now: now) }
      return trades
    case .workerReturned:
      let trades = inOrder(held.keys)
      for trade in trades { held[trade]?.noteDowntime(now: now) }
      return trades
    case .worker(let trade, let report):
      held[trade]?.workerSays(report, signer, rules, now: now)
      guard case .stopped = report else { return [trade] }
      // GPUs are free, so leases that wait for some need not wait for their next try.
      let waiting = inOrder(index.open.filter { $0 != trade && (held[$0]?.nextTry ?? .zero) > now })
      for other in waiting { held[other]?.nextTry = now }
      return [trade] + waiting
    case .met(let node):
      let trades = inOrder(index.byCounterparty[node])
      for trade in trades { held[trade]?.met() }
      return trades
    case .received(let message, let node):
      return receive(message, from: node, now: now, into: &effects) ? [message.trade] : []
    case .checked(let ready, let result):
      guard let lease = held[ready.trade] else { return [] }
      let promise = bindingPromise(of: lease)
      switch lease.own {
      case .provider: held[ready.trade]?.reviewed(ready, result, against: promise, rules, now: now)
      case .renter: held[ready.trade]?.checked(ready, result, against: promise, signer, rules, now: now)
      }
      return [ready.trade]
    case .speedTested(let trade, let report):
      held[trade]?.noteSpeed(report, signer, rules, now: now)
      return [trade]
    case .promised(let trade, let promise):
      held[trade]?.adopt(promise)
      // How long its files are kept decides when it has to be looked at again.
      return held[trade]?.record.isUnattended == true ? [trade] : []
    case .allocated(let trade, let resources):
      guard let promise = held[trade].map(bindingPromise) else { return [] }
      held[trade]?.reviewed(allocation: resources, against: promise, signer)
      return [trade]
    case .setUp(let setup):
      unlinkFormer(of: setup.trade)
      held[setup.trade]?.setUp(setup, signer, now: now)
      return [setup.trade]
    case .givenUp(let trade, let note):
      held[trade]?.giveUp(note, signer, now: now)
      return [trade]
    case .limitedIdleTime(let trade, let milliseconds):
      held[trade]?.notes.idleLimitMilliseconds = milliseconds
      return [trade]
    case .renterReplacedKey(let trade, let record, let isComplete):
      held[trade]?.merge(record, isComplete: isComplete, rules, now: now)
      return [trade]
    case .reclaimed(let trade):
      return held[trade].map { interrupt($0, now: now) } ?? []
    case .voided(let trade, let reason):
      held[trade]?.void(reason, signer, now: now)
      return [trade]
    case .metered(let trade, let usage):
      if held[trade] == nil { earlyUsage[trade] = usage }
      held[trade]?.takeUsage(usage, signer)
      return [trade]
    case .done(let trade, let note):
      let trades = chainBackwards(from: trade)
      for trade in trades { held[trade]?.endBecauseDone(note: note, signer, now: now) }
      return trades
    case .looked(let trade, let outcome):
      held[trade]?.looked(outcome, rules, now: now)
      return [trade]
    case .path(let renter, let news):
      // In one expression, the call would keep a copy of all leases alive while they change.
      let affected = index.inUse[renter].filter { held[$0]?.note(news, now: now) == true }
      return inOrder(affected)
    case .progressed(let trade, let progress):
      // A download does not get more time by continuing in an extension.
      if let lease = held[trade], lease.watch.progress == nil, lease.watch.downloadClock == nil {
        let inherited = former(of: lease)?.watch.downloadClock
        held[trade]?.watch.downloadClock = inherited
      }
      held[trade]?.noteProgress(progress, now: now)
      return [trade]
    case .entered(let trade, let outcome):
      held[trade]?.triedToEnter(outcome, rules, now: now)
      return [trade]
    case .accepted(let reading):
      held[reading.trade]?.accept(reading, signer)
      return [reading.trade]
    case .covered(let trade, let cover):
      held[trade]?.cover = cover
      return [trade]
    case .encumbered(let trade, let encumbrance):
      held[trade]?.apply(encumbrance)
      // The worker has to forget an extension before it hears that the lease ends earlier.
      return index.byFormer[trade].sorted() + [trade]
    case .termStated(let term, let provider):
      let trades = inOrder(
        index.byCounterparty[provider].filter { held[$0]?.own == .renter && held[$0]?.notes.earlyEnd == nil })
      for trade in trades { held[trade]?.notes.earlyEnd = term }
      return trades
    case .restored:
      let trades = inOrder(held.keys)
      for trade in trades { held[trade]?.noteRestore() }
      return trades
    case .timer:
      return inOrder(index.wakes.takeDue(now: now))
    }
  }

  /// A lease and its extensions, the last one first, so that the worker hands the container to none that has ended.
  private func chainBackwards(from trade: TradeID) -> [TradeID] {
    sequence(first: trade) { held[$0].flatMap { successor(of: $0.sale) }?.sale.trade }.reversed()
  }

  /// Gives one notice for all leases that share a lease's container, and returns them.
  private mutating func interrupt(_ lease: Lease, now: Timestamp) -> [TradeID] {
    guard lease.isInterruptible(now: now) else { return [] }
    let earlier = sequence(first: lease, next: former).prefix { now < $0.sale.terms.end }
    let trades = chainBackwards(from: lease.sale.trade) + earlier.dropFirst().map(\.sale.trade)
    let chain = trades.compactMap { held[$0] }
    guard let present = chain.last else { return [] }
    let notice = SharedNotice(for: chain.reversed(), atLeast: lease.interruptionNoticeMilliseconds, now: now)
    let inheritsContainer = present.extendsAcceptedLease && former(of: present) != nil
    let isInUse = present.record.isAccepted || inheritsContainer || present.awaitsComparison
    let endsSoonerByItself = chain[0].sale.terms.end <= notice.period.until
    guard !isInUse || !endsSoonerByItself else { return [] }
    for trade in trades {
      let getsNotice = isInUse && notice.trades.contains(trade)
      held[trade]?.interrupt(after: getsNotice ? notice.period : nil, signer, now: now)
    }
    return trades
  }

  /// - Returns: whether the message was taken.
  private mutating func receive(
    _ message: LeaseMessage, from node: NodeID, now: Timestamp, into effects: inout [LeaseEffect]
  ) -> Bool {
    // The trade of an unknown lease may become known; the sender asks again.
    guard let lease = held[message.trade] else { return false }
    do throws(DocumentError) {
      guard node == lease.counterparty else { throw .stranger(node, allowed: lease.counterparty) }
      try message.record.verify(lease.sale, network: signer.network, known: lease.record)
    } catch {
      effects.append(.refuse(node, error))
      return false
    }
    // Money runs from the check, so one that is dated ahead has to wait.
    let isCheckAhead = (message.record.ready?.check?.time ?? .zero) > now + rules.skewMilliseconds
    if lease.own == .provider, message.record.ready != lease.record.ready, isCheckAhead { return false }
    unlinkFormer(of: message.trade)
    held[message.trade]?.received(message, rules, now: now)
    return true
  }

  /// A new setup may continue another lease. ``proceed(_:now:into:)`` links the lease again.
  private mutating func unlinkFormer(of trade: TradeID) {
    if let former = held[trade]?.record.setup?.setup.continues { index.unlink(trade, from: former) }
  }

  private mutating func proceed(_ trade: TradeID, now: Timestamp, into effects: inout [LeaseEffect]) {
    guard var lease = held[trade] else { return }
    let image = index.images[trade]
    defer { haveImagesChanged = haveImagesChanged || index.images[trade] != image }
    guard now < lease.sale.terms.end + rules.memoryMilliseconds else {
      if lease.own == .provider { effects.append(.booked(lease.booking(rules, now: now))) }
      index.remove(lease)
      held[trade] = nil
      return
    }
    let extended = extended(by: lease)
    let context = Lease.Context(
      availability: availability(for: lease, now: now), isExtension: extendsRunningLease(lease, now: now),
      isDetached: former(of: lease).map { !$0.runsInto(lease, now: now) } ?? false,
      extendsAcceptedLease: extendsAcceptedLease(lease),
      extendsInterruptedLease: extended?.record.isInterrupted == true,
      extendsEndedLease: extended?.record.hasEnd == true,
      isOneOfMany: hasManyLeases(with: lease.counterparty))
    if let inherited = extended?.notes.idleLimitMilliseconds { lease.notes.idleLimitMilliseconds = inherited }
    // An old booking does not shed its commitment by following a rental that was bought later.
    if let extended, extended.sale.terms.deadline <= lease.sale.terms.deadline + rules.skewMilliseconds {
      lease.notes.rentalStart = extended.notes.rentalStart ?? extended.sale.terms.start
    }
    lease.noteLostFiles(at: extended?.notes.filesLostAt, rules)
    lease.proceed(signer, rules, context: context, now: now, into: &effects)
    held[trade] = lease
    index.update(lease, rules, now: now)
  }

  /// The lease whose machine a lease continues. It has to be the same renter's, whatever the setup says.
  private func former(of lease: Lease) -> Lease? {
    extended(by: lease).flatMap { $0.record.hasEnd ? nil : $0 }
  }

  /// The same, even if it has been ended.
  private func extended(by lease: Lease) -> Lease? {
    guard let trade = lease.record.setup?.setup.continues, let former = held[trade] else { return nil }
    return former.sale.canContinue(in: lease.sale) ? former : nil
  }

  private func extendsAcceptedLease(_ lease: Lease) -> Bool {
    sequence(first: lease, next: extended).dropFirst().contains(where: \.record.isAccepted)
  }

  /// What a lease's machine is held to. An extension keeps the container and the disk that the renter has already accepted,
  /// so it is not held to a profile that has grown since.
  private func bindingPromise(of lease: Lease) -> Promise {
    guard lease.record.setup?.setup.continues != nil else { return lease.keptPromise }
    let isAccepted = lease.record.isAccepted || former(of: lease)?.record.isAccepted == true
    return isAccepted ? Promise() : lease.keptPromise
  }

  /// Whether an unbroken chain of extensions leads back to a lease that has started or is about to.
  private func extendsRunningLease(_ lease: Lease, now: Timestamp) -> Bool {
    guard lease.own == .provider, lease.cover?.extent != .full else { return false }
    return sequence(first: lease, next: former).dropFirst().contains {
      $0.sale.terms.start <= now + rules.immediateMilliseconds
    }
  }

  /// A lease before its window takes only what is left when every lease whose window has begun is served.
  private func availability(for lease: Lease, now: Timestamp) -> Lease.GPUAvailability {
    guard isWorkerKnown else { return .unknown }
    if let former = former(of: lease) {
      guard former.runsInto(lease, now: now) else {
        return now >= former.sale.terms.end && former.work == .nothing ? .held(former.sale.trade) : .taken
      }
      // After its end the worker still has its files; before, it may be starting again.
      return former.work.isRunning || now >= former.sale.terms.end ? .held(former.sale.trade) : .taken
    }
    guard now < lease.sale.terms.start else { return .free }
    guard lease.opening(rules) <= now else { return .taken }
    return index.unserved.contains { held[$0]?.isOwed(rules, now: now) == true } ? .taken : .free
  }

  /// Leases whose windows begin first come first.
  private func inOrder(_ trades: some Sequence<TradeID>) -> [TradeID] {
    trades.map { (held[$0]?.sale.terms.start ?? .zero, $0) }.sorted { $0 < $1 }.map(\.1)
  }

  private func party(in sale: Sale) -> Party {
    let own = signer.identity.nodeID
    precondition(own == sale.terms.provider || own == sale.terms.buyer, "a lease between two other nodes")
    return own == sale.terms.provider ? .provider : .renter
  }
}

/// What the node's other parts ask.
extension LeaseCore {
  /// The next moment at which ``LeaseEvent/timer`` is due; nil without leases.
  public var nextWake: Timestamp? { index.wakes.next }

  /// What is known of a lease; nil if that is nothing.
  public func lease(_ trade: TradeID) -> LeaseView? {
    held[trade].map { LeaseView($0, promise: bindingPromise(of: $0), rules) }
  }

  /// The other party of a lease; nil unless this node has the given part in it.
  public func counterparty(of trade: TradeID, as party: Party) -> NodeID? {
    guard let position = held.index(forKey: trade), held.values[position].own == party else { return nil }
    return held.values[position].counterparty
  }

  /// The leases with one key of another node.
  public func trades(with node: NodeID) -> Set<TradeID> { index.byCounterparty[node] }

  /// Whether this node has so many leases with the other party of a lease that it looks at each one less often.
  public func isOneOfMany(_ lease: LeaseView) -> Bool { hasManyLeases(with: lease.sale.node(lease.own.other)) }

  private func hasManyLeases(with node: NodeID) -> Bool { index.inUse[node].count > LeaseRules.fewLeases }

  /// What is known of all leases, in the order of their starts.
  public var leases: [LeaseView] { inOrder(held.keys).compactMap(lease) }

  /// The sales that this node could still interrupt, in the order of their starts.
  public var interruptibleSales: [Sale] { inOrder(index.interruptible).compactMap { held[$0]?.sale } }

  /// How often this node has interrupted.
  public var interruptions: InterruptionHistory { index.interruptions }

  /// Of a provider: the stage that the worker was last told to run, or else the present one.
  public func stageToRun(of sale: Sale, now: Timestamp) -> GPUBlock {
    let lease = held[sale.trade]
    return lease?.givenStage ?? (lease?.sale ?? sale).stage(at: now)
  }

  /// The leases that can be used or fetched from, in the order of their starts.
  public var leasesInUse: [LeaseView] { inOrder(index.inUse.keys.flatMap { index.inUse[$0] }).compactMap(lease) }

  /// One of the leases with a node that can be used or fetched from.
  public func leaseInUse(with node: NodeID) -> LeaseView? { index.inUse[node].min().flatMap(lease) }

  /// Whether one of those is not over.
  public func hasOpenLease(with node: NodeID, now: Timestamp) -> Bool {
    index.inUse[node].contains { lease($0)?.state(now: now).isOver == false }
  }

  /// The rented leases that are being prepared or used, in the order of their starts. An extension is left out until the
  /// machine has passed to it.
  public func rentedMachines(now: Timestamp) -> [LeaseView] {
    inOrder(index.openRentals).compactMap(lease).filter { lease in
      let awaitsMachine = lease.record.setup?.setup.continues != nil && now < lease.sale.terms.start
      return !awaitsMachine && !lease.state(now: now).isOver
    }
  }

  /// The lease in which the machine of a lease continues; nil when it is not extended.
  public func successor(of sale: Sale) -> LeaseView? {
    let candidates = index.byFormer[sale.trade].filter { trade in
      held[trade].map { !$0.hasFailed && sale.canContinue(in: $0.sale) } ?? false
    }
    return candidates.min().flatMap(lease)
  }

  /// Whether a lease has ended, and its files can be fetched because no extension has taken them over.
  public func keepsFiles(of lease: LeaseView, now: Timestamp) -> Bool {
    guard case .ended = lease.state(now: now), now < lease.fetchEnd else { return false }
    return lease.record.hasEnd || successor(of: lease.sale) == nil
  }

  /// The same renter's leases whose disks a new machine could get, the latest first. Nothing else has a claim on those
  /// disks, so no renter can take the files from a lease of its own and blame the provider.
  public func formerLeases(withDisksFor sale: Sale, now: Timestamp) -> [LeaseView] {
    let ended = index.inUse[sale.terms.buyer].compactMap(lease).filter { lease in
      let isOver = lease.state(now: now).isOver && now < lease.fetchEnd && successor(of: lease.sale) == nil
      return isOver && lease.own == .provider && lease.sale.terms.gpus == sale.terms.gpus
    }
    return ended.sorted { ($0.fetchEnd, $0.sale.trade) > ($1.fetchEnd, $1.sale.trade) }
  }

  /// The leases whose machines could continue in a sale, ascending.
  public func extendableLeases(into sale: Sale) -> [LeaseView] {
    index.byEnd[sale.terms.start].sorted().compactMap(lease).filter {
      $0.sale.canContinue(in: sale) && !$0.record.hasEnd && successor(of: $0.sale) == nil
    }
  }

  /// The other parties of the leases that can be used or fetched from, ascending: the node stays connected with them.
  public var counterparties: [NodeID] { index.inUse.keys.sorted() }

  /// Whether a node has a lease that is between its opening and its end.
  public func hasRunningLease(with node: NodeID) -> Bool {
    index.inUse[node].contains { index.open.contains($0) || index.openRentals.contains($0) }
  }

  /// The nodes that may not know a reading, an end, a deadline or an image, ascending.
  public var uninformed: [NodeID] { index.untold.keys.sorted() }

  /// What the provider lets the renter do now. Without a ready that both have signed there is no shell. Nor is
  /// there one before the renter knows that its files are lost, because restoring them would overwrite new work.
  public func access(to trade: TradeID, now: Timestamp) -> LeaseAccess {
    guard let lease = held[trade], lease.isKept || lease.isOpened else { return .none }
    switch LeaseState(of: lease.sale, record: lease.record, now: now) {
    case .ready: return lease.hasUnacknowledgedLoss ? .check : .shell
    case .preparing where lease.record.ready != nil: return .check
    case .withheld where lease.record.isAccepted: return .fetch
    case .ended where now < lease.fetchEnd(rules): return .fetch
    default: return .none
    }
  }
}

/// With what a node signs.
struct LeaseSigner: Sendable {
  let identity: Identity
  let network: NetworkID
}
