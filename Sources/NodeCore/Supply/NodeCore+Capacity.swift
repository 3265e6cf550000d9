import Market
import NodeCrypto
import OrderBook

/// Holding own offers to what the machine has.
extension NodeCore {
  /// Applies a report about the machine. Offers that it can no longer deliver stop trading at once.
  ///
  /// - Parameter gpus: the GPUs of each class that can be sold; nil until the worker has reported them.
  public mutating func updateMachine(gpus: [GPUClassIndex: Int64]?, availability: MachineAvailability) {
    machine.gpus = gpus
    machine.availability = availability
    machine.needsReview = true
    matchOffersAgain()
  }

  /// Why the machine cannot deliver an offer; nil when it can, and for a bid.
  ///
  /// - Parameter id: the order that the offer replaces.
  func refusal(byMachineOf body: OrderBody, replacing id: OrderID?, at time: Timestamp) -> CommandRefusal? {
    guard case .offer = body else { return nil }
    if let reason = machine.availability.obstacle { return .machineUnavailable(reason: reason) }
    if let window = machine.availability.maintenance(in: body.window, from: genesis.slot(startingFrom: time)) {
      return .maintenance(
        startsInMilliseconds: genesis.start(of: window.start) - time,
        endsInMilliseconds: genesis.start(of: window.end) - time)
    }
    return shortage(for: body, replacing: id, at: time).map(CommandRefusal.policy)
  }

  /// Why the machine has too few GPUs for an offer; nil when it has enough, or when no worker says what it has.
  ///
  /// - Parameter id: the order that the offer replaces.
  func shortage(for body: OrderBody, replacing id: OrderID?, at time: Timestamp) -> PolicyViolation? {
    guard case .offer(let offer) = body, let installed = installedGPUs(of: offer.gpuClass) else { return nil }
    let promised = promisedGPUs(with: offer, replacing: id, at: time)
    guard promised > installed else { return nil }
    let name = genesis.gpuClass(at: offer.gpuClass).id
    return PolicyViolation(
      rule: OfferPolicy.Rule.worker,
      value: "\(offer.gpus) \(name)"
        + (promised > Int64(offer.gpus) ? ", \(promised) with what is promised already," : ""),
      allowed: installed == 0
        ? "none of this class, since the worker has none for sale (`status` names GPUs that cannot be sold)"
        : "\(installed) at a time, all that the worker has")
  }

  /// Whether the machine allows an own order to trade now. A bid always may.
  func machineAllowsTrading(_ id: OrderID, at time: Timestamp) -> Bool {
    let isSelling = machine.availability.state == .selling
    if isSelling, !machine.needsReview, !isResale(id) { return true }
    guard let body = exchange.ownOrders[id]?.order.body, case .offer(let offer) = body else { return true }
    if isResale(id) { return mayResell(offer, id: id, at: time) }
    return isSelling && !isOutdated(offer, at: time) && shortage(for: body, replacing: id, at: time) == nil
  }

  /// Like ``overpromised(now:yielding:)``, but only computed while a change of the machine has not been followed.
  public mutating func reviewOffers(now: Timestamp, yielding: Set<OrderID>) -> [(offer: Order, gpus: Int32)] {
    guard machine.needsReview else { return [] }
    let found = overpromised(now: now, yielding: yielding)
    // An offer that is fully reserved opens again if its proposals fail.
    let mayReopen = exchange.book.ownOffers().contains { !$0.isOpen && canStillSell($0.id, now: now) }
    if found.isEmpty, !mayReopen {
      machine.needsReview = false
      matchOffersAgain()
    }
    return found
  }

  /// The own open offers that the machine cannot deliver as they are, each with the GPUs that it can still promise.
  ///
  /// - Parameter yielding: the offers that lose GPUs before all others. Apart from that, the latest lose first.
  public func overpromised(now: Timestamp, yielding: Set<OrderID> = []) -> [(offer: Order, gpus: Int32)] {
    let first = genesis.slot(startingFrom: now)
    let open = exchange.book.ownOffers().filter { $0.isOpen && $0.order.body.expiry > now && !isResale($0.id) }
    var kept: [OrderID: Offer] = [:]
    var found: [(offer: Order, gpus: Int32)] = []
    for held in open.filter({ !yielding.contains($0.id) }) + open.filter({ yielding.contains($0.id) }) {
      guard case .offer(var offer) = held.order.body else { continue }
      let promised = offer.gpus
      if isOutdated(offer, at: now) {
        offer.gpus = 0
      } else if let installed = installedGPUs(of: offer.gpuClass) {
        let excess = max(0, machine.promised(with: offer, id: held.id, besides: kept, from: first) - installed)
        offer.gpus = Int32(clamping: max(0, Int64(promised) - excess))
      }
      if offer.gpus < promised { found.append((held.order, offer.gpus)) }
      if offer.gpus > 0 { kept[held.id] = offer }
    }
    return found
  }

  /// Whether an offer has to leave the book, however many GPUs the machine has.
  private func isOutdated(_ offer: Offer, at time: Timestamp) -> Bool {
    let availability = machine.availability
    return availability.isDown
      || availability.maintenance(in: offer.window, from: genesis.slot(startingFrom: time)) != nil
      || availability.hasReplacedDriver(of: offer.attributes)
  }

  /// How many GPUs of a class the machine can sell; nil when no worker says so.
  func installedGPUs(of gpuClass: GPUClassIndex) -> Int64? { machine.gpus.map { $0[gpuClass] ?? 0 } }

  /// The offers of the node's own hours that have something left, the earliest first.
  func openOwnOffers(now: Timestamp) -> [(id: OrderID, offer: Offer)] {
    exchange.book.ownOffers().compactMap { held in
      guard held.isOpen, case .offer(let offer) = held.order.body, offer.expiry > now, !isResale(held.id) else {
        return nil
      }
      return (held.id, offer)
    }
  }

  /// The most GPUs that would be promised at once in an offer's window if the offer were open.
  func promisedGPUs(with offer: Offer, replacing id: OrderID?, at time: Timestamp) -> Int64 {
    var others: [OrderID: Offer] = [:]
    for open in openOwnOffers(now: time) where open.id != id { others[open.id] = open.offer }
    return machine.promised(with: offer, id: id, besides: others, from: genesis.slot(startingFrom: time))
  }
}

extension OrderBody {
  /// Whether an amend promises GPUs or hours that the order did not. What a machine has lost can still be reduced.
  func isLarger(than old: OrderBody) -> Bool {
    guard case .offer(let new) = self, case .offer(let old) = old else { return false }
    return new.gpus > old.gpus || new.window.start < old.window.start || new.window.end > old.window.end
  }
}
