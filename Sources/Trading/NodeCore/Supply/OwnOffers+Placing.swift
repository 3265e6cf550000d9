import Market
import Settlement

/// Choosing the machine of a cluster for an offer, and moving leases that have not started.
extension OwnOffers {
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

  // MARK: Leases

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
    guard machine.cluster != nil, terms.provider == exchange.own, !isResale(terms.offer),
      let sold = genesis.sold(by: terms)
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

  /// The command with what the owner's policy and the machine add to an offer.
  func completing(_ command: OrderCommand, at time: Timestamp) -> OrderCommand {
    guard case .place(let body, let isApart, var placement) = command,
      case .offer(var offer) = inventory.offerPolicy.completing(body)
    else { return command }
    let name = placement.machine ?? bestMachine(for: offer, at: time)
    offer.attributes = stock(of: name).availability.addingDriver(to: offer.attributes)
    placement.machine = name
    return .place(.offer(offer), isApart: isApart, placement: placement)
  }
}
