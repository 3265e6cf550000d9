import Market
import NodeCore
import NodeCrypto
import Standing

/// Bringing the offers of each machine in line with the standing offers.
extension StandingRuntime {
  /// The offers and sales of each machine as they are now.
  func currentSupplies() async -> [MachineName: Supply] {
    let found = await node.read { core, now in core.supply(now: now) }
    let stocks = machine.sellable.cluster ?? [.sole: MachineStock(availability: machine.availability)]
    var current: [MachineName: Supply] = [:]
    for name in Set(stocks.keys).union(found.keys) {
      let own = found[name] ?? OwnSupply()
      var supply = supplies[name] ?? Supply()
      supply.offers = own.offers
      supply.sales = own.sales
      supply.maintenance = stocks[name]?.availability.maintenance ?? []
      supply.update(released: own.released)
      let known = own.offers.map(\.id) + (own.sales + own.released).map(\.offer)
      supply.shareNumbers = known.reduce(into: [:]) { $0[$1] = journal.offers[$1.hex] }
      current[name] = supply
    }
    return current
  }

  func plan() async throws {
    // A node that still recovers its feed does not know what it has sold, and one whose disk fails not what it has placed.
    let (state, storeTrouble) = await node.read { core, _ in (core.state, core.storeTrouble) }
    if let storeTrouble { throw CommandRefusal.storeFailing(storeTrouble) }
    guard state == .running else { throw CommandRefusal.notWriting(state) }
    await followIndex()
    try adoptPlacedOffers()
    journal.placing = [:]
    await adoptRecoveredOffers()

    while true {
      supplies = await currentSupplies()
      let shareNumbers = supplies.values.flatMap(\.shareNumbers)
      journal.offers = shareNumbers.reduce(into: [:]) { $0[$1.key.hex] = $1.value }

      // Hours that an offer placed by hand had sold go back on sale on its terms, before a standing offer takes them.
      let isSelling = machine.availability.state == .selling
      if isSelling, try await leases.supply.relist(except: Set(shareNumbers.map(\.key))) { continue }

      let cluster = machine.sellable.cluster
      let changes = situation.changes(to: supplies, at: clock.now).filter { name, change in
        change.withdraws || isSelling && cluster?[name]?.availability.obstacle == nil
      }
      try await make(changes)
      guard changes.contains(where: \.change.withdraws) else { return }
    }
  }

  /// Peers return the offers that were placed after a backup, but not whether a standing offer placed them. Without a
  /// worker, nothing else would keep their GPUs from being offered a second time.
  func noteRestore() async throws {
    guard leases.worker == nil, !settings.offers.isEmpty else { return }
    let lastEntry = await node.read { core, _ in core.feeds.head(of: core.own).time }
    let start = journal.lostSpan?.lowerBound ?? lastEntry.milliseconds + 1
    journal.lostSpan = start..<max(start, clock.now.milliseconds)
    try save()
  }

  private func adoptRecoveredOffers() async {
    guard let span = journal.lostSpan else { return }
    let recovered = await node.read { core, _ in
      core.book.orders(ownedBy: core.own).map(\.order).filter {
        span.contains($0.priority.time.milliseconds) && !core.isResale($0.id)
      }
    }
    let classes = situation.soldClasses
    for order in recovered where !keeps(order.id) {
      guard case .offer(let offer) = order.body, classes.contains(offer.gpuClass) else { continue }
      journal.offers[order.id.hex] = 0
      leases.logger.warning(
        "an offer from after the backup now follows your standing offers", metadata: ["offer": "\(order.id.short())"])
    }
    journal.lostSpan = nil
  }

  private func followIndex() async {
    var following = situation
    let now = clock.now
    let index = await index(of: following.soldClasses, since: now)
    following.follow(at: now) { index($0, now) }
    journal.followed = following.followed
  }

  /// Makes all changes that can be made.
  ///
  /// - Throws: the first refusal.
  private func make(_ changes: [(machine: MachineName, change: OfferChange)]) async throws {
    var failure: (any Error)?
    var allowed: [(machine: MachineName, change: OfferChange, key: IdempotencyKey?)] = []
    for (name, change) in changes {
      let command = change.command(on: name)
      if let refusal = await node.refusal(ofTrying: command) {
        failure = failure ?? refusal
        if let id = underpricedOffer(in: change, on: name) { allowed.append((name, .cancel(id), nil)) }
      } else if case .place(_, let number) = change {
        let key = IdempotencyKey()
        journal.placing[key.digest.hex] = number
        allowed.append((name, change, key))
      } else {
        allowed.append((name, change, nil))
      }
    }
    // The keys are on disk first, so that the store tells after a crash which offers were placed.
    if !journal.placing.isEmpty { try save() }

    for (name, change, key) in allowed {
      switch await node.submit(change.command(on: name), under: key) {
      case .failure(let refusal): failure = failure ?? refusal
      case .success(let id):
        if let key { journal.offers[id.hex] = journal.placing.removeValue(forKey: key.digest.hex) }
        supplies[name]?.apply(change, to: id, at: clock.now)
      }
    }
    if let failure { throw failure }
  }

  /// The offer that a change would make dearer. If it cannot get its higher price, it must not sell at the old one.
  private func underpricedOffer(in change: OfferChange, on name: MachineName) -> OrderID? {
    guard case .amend(let id, let new) = change else { return nil }
    return supplies[name]?.offers.first { $0.id == id && $0.offer.price < new.price }?.id
  }
}

extension OfferChange {
  func command(on machine: MachineName) -> OrderCommand {
    switch self {
    case .place(let offer, _): .place(.offer(offer), placement: OrderPlacement(machine: machine))
    case .amend(let id, let offer), .reduce(let id, let offer): .amend(id, .offer(offer))
    case .cancel(let id): .cancel(id)
    }
  }
}
