import Market
import NodeCrypto
import Settlement

/// Choosing the machine of a cluster for an offer, and moving leases that have not started.
extension NodeCore {
  /// The machines of the cluster that sell a class now, by name.
  func sellingMachines(of gpuClass: GPUClassIndex) -> [MachineName] {
    guard let cluster = machine.cluster else { return [.sole] }
    return cluster.keys.filter { name in
      let stock = machine.stock(of: name)
      return stock.availability.state == .selling && stock.gpus?[gpuClass] != nil
    }.sorted()
  }

  /// The machine for an offer that names none: the fullest one that has room, which keeps whole machines free for large
  /// offers. If none has room, the one that comes closest.
  func bestMachine(for offer: Offer, at time: Timestamp) -> MachineName {
    guard machine.cluster != nil else { return .sole }
    let first = genesis.slot(startingFrom: time)
    let selling = sellingMachines(of: offer.gpuClass)
    let available = selling.filter { stock(of: $0).availability.maintenance(in: offer.window, from: first) == nil }
    let rooms = available.map { name in
      let installed = stock(of: name).gpus(of: offer.gpuClass) ?? 0
      return (name: name, spare: installed - promisedGPUs(with: offer, replacing: nil, on: name, at: time))
    }
    let tightest = rooms.filter { $0.spare >= 0 }.min { $0.spare < $1.spare }
    let closest = rooms.max { $0.spare < $1.spare }
    return (tightest ?? closest)?.name ?? selling.first ?? .sole
  }

  /// Forgets the placements of offers and leases that are over.
  mutating func prunePlacements(now: Timestamp) {
    // Until the own feed is back, an offer that looks unknown may be open.
    guard state == .running else { return }
    let present = genesis.slot(containing: now)
    let sales = machine.bookings.values.map(\.sold) + machine.unbooked.values
    let selling = Set(sales.filter { present < $0.slots.end }.map(\.offer))
    let offers = machine.placements.offers.keys.filter { !selling.contains($0) && !canStillSell($0, now: now) }
    let leases = machine.placements.movedLeases.keys.filter { trade in
      machine.bookings[trade].map { $0.sold.slots.end <= present } ?? true
    }
    machine.placements.forget(offers: offers, leases: leases)
  }

  // MARK: Leases

  /// Gives a lease that is about to start another machine if its own cannot run it, or if it takes over the container
  /// of a lease elsewhere.
  ///
  /// - Parameter former: the lease that it extends, with the machine on which that has run.
  mutating func chooseMachine(for trade: TradeID, after former: MachineName?, now: Timestamp) {
    let holder = machine.holder(of: trade)
    guard machine.cluster != nil, let booking = machine.bookings[holder], booking.tie != .started else { return }
    guard booking.sold.tier == .firm else {
      // Nothing moves for its sake. If its machine has no room, it is interrupted.
      if let former { machine.move(trade, to: former, tie: .extending) }
      return
    }
    var plan = MovePlan(self, now: now)
    if let former, holder == trade, let moves = plan.moves(bringing: booking.sold, of: trade, to: former) {
      for move in moves { machine.move(move.trade, to: move.machine, tie: .none) }
      machine.move(trade, to: former, tie: .extending)
    } else if plan.isStranded(holder), let refuge = plan.refuge(for: holder) {
      machine.move(holder, to: refuge, tie: .none)
    }
  }

  /// Where to move the leases that have not started and whose machines cannot run them, the largest first. Offers on the
  /// new machines give way at the next review. A lease for which no machine has room is left out.
  ///
  /// - Complexity: O(sales), and O(machines) for each lease that has to move.
  public func strandedLeaseMoves(now: Timestamp) -> [LeaseMove] {
    guard machine.cluster != nil, machine.whole.availability.state == .selling else { return [] }
    var plan = MovePlan(self, now: now)
    let waiting = machine.bookings.filter { _, booking in
      booking.tie != .started && booking.sold.tier == .firm && !isResale(booking.sold.offer)
    }
    let largestFirst = waiting.sorted { ($1.value.sold.gpus, $0.key) < ($0.value.sold.gpus, $1.key) }
    var moves: [LeaseMove] = []
    for (trade, _) in largestFirst where plan.isStranded(trade) {
      guard let refuge = plan.refuge(for: trade) else { continue }
      plan.move(trade, to: refuge)
      moves.append(LeaseMove(trade: trade, machine: refuge))
    }
    return moves
  }

  /// Whether a proposal looks like the extension of a lease whose machine has no room for it. It would start elsewhere,
  /// without its files, so it is declined as on a single machine that is sold out.
  func wouldStrandExtension(_ terms: Terms, at time: Timestamp) -> Bool {
    guard machine.cluster != nil, terms.provider == own, !isResale(terms.offer), let sold = genesis.sold(by: terms)
    else { return false }
    let formers = machine.bookings.filter { _, booking in
      booking.buyer == terms.buyer && booking.releasedFrom == nil && booking.sold.slots.end == sold.slots.start
        && booking.sold.gpus == sold.gpus && booking.sold.gpuClass == sold.gpuClass && booking.sold.tier == sold.tier
    }
    let machines = Set(formers.keys.map(machine.machine(running:)))
    guard !machines.isEmpty, !machines.contains(machine.machine(selling: terms.offer)) else { return false }
    return machines.allSatisfy { name in
      var plan = MovePlan(self, now: time)
      return plan.moves(bringing: sold, of: nil, to: name) == nil
    }
  }
}
