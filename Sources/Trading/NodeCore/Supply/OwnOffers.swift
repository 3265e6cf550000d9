import Market
import NodeCrypto
import OrderBook
import Settlement

/// This node's offers, held against what its machines have.
///
/// It is a view of one moment. Keeping it while the node changes copies the market.
public struct OwnOffers {
  let inventory: Inventory
  let exchange: Exchange

  var genesis: Genesis { exchange.genesis }
  var machine: MachineCapacity { inventory.machine }

  /// Whether one of our offers sells hours for somebody else.
  public func isResale(_ offer: OrderID) -> Bool { machine.resales.contains(offer) }

  /// Whether a sale of a resale offer now would leave the renter its notice.
  private func hasNotice(forReselling offer: Offer, id: OrderID, at time: Timestamp) -> Bool {
    let notice = machine.resales.notices[id] ?? 0
    return notice == 0 || time + notice <= genesis.start(of: offer.window.start)
  }

  /// What a machine can sell. A power event that concerns only some machines is like maintenance for them.
  func stock(of name: MachineName) -> MachineStock {
    var stock = machine.stock(of: name)
    if let end = inventory.offerPolicy.shedMachines[name] {
      stock.availability.maintenance.append(SlotRange(start: Slot(0), end: end))
    }
    return stock
  }

  /// Why a machine cannot deliver an offer; nil when it can, and for a bid.
  ///
  /// - Parameter id: the order that the offer replaces.
  func refusal(
    by name: MachineName, of body: OrderBody, less cutouts: [OfferBlock] = [], replacing id: OrderID?,
    at time: Timestamp
  ) -> CommandRefusal? {
    guard case .offer(let offer) = body else { return nil }
    let availability = stock(of: name).availability
    if let reason = availability.obstacle { return .machineUnavailable(reason: reason) }
    if let window = availability.maintenance(in: body.window, from: genesis.slot(startingFrom: time)) {
      return .maintenance(
        startsInMilliseconds: genesis.start(of: window.start) - time,
        endsInMilliseconds: genesis.start(of: window.end) - time)
    }
    return shortage(for: offer, less: cutouts, replacing: id, on: name, at: time).map(CommandRefusal.policy)
  }

  /// Why a machine has too few GPUs for an offer; nil when it has enough, or when no worker says what it has.
  ///
  /// - Parameter id: the order that the offer replaces.
  func shortage(
    for offer: Offer, less cutouts: [OfferBlock] = [], replacing id: OrderID?, on name: MachineName, at time: Timestamp
  ) -> PolicyViolation? {
    guard let installed = stock(of: name).gpus(of: offer.gpuClass) else { return nil }
    let promised = promisedGPUs(with: offer, less: cutouts, replacing: id, on: name, at: time)
    guard promised > installed else { return nil }

    let available =
      if installed == 0 {
        "the worker has none of this class for sale; `status` lists the GPUs that cannot be sold"
      } else if name == .sole {
        "the worker has only \(installed)"
      } else {
        "machine \(name) has only \(installed); an offer sells one machine, so use `standing` to sell them all"
      }
    let total = promised > Int64(offer.gpus) ? " (\(promised) including those already offered or sold)" : ""
    let needed = "\(offer.gpus) \(genesis.gpuClass(at: offer.gpuClass).id)\(total)"
    return PolicyViolation(rule: OfferPolicy.Rule.worker, reason: "the offer needs \(needed), but \(available)")
  }

  /// Whether its machine allows one of our orders to trade now. A bid always may.
  func machineAllowsTrading(_ id: OrderID, at time: Timestamp) -> Bool {
    guard let offer = exchange.ownOffer(id) else { return true }
    let name = machine.machine(selling: id)
    guard machine.stock(of: name).availability.state == .selling else { return false }
    if isResale(id) { return hasNotice(forReselling: offer, id: id, at: time) }
    // Withdrawing the hours of a power event takes a moment, and a waiting bid could be faster.
    let policy = inventory.offerPolicy
    let first = max(offer.window.start, genesis.slot(startingFrom: time))
    if let end = policy.shedUntil ?? policy.shedMachines[name], first < end { return false }
    // A firm sale takes hours from an interruptible offer before that can be changed.
    guard machine.needsReview || offer.tier == .interruptible else { return true }
    return !isOutdated(offer, on: name, at: time) && shortage(for: offer, replacing: id, on: name, at: time) == nil
  }

  /// Our open offers that cannot be delivered as they are, each with the GPUs that it can still promise.
  ///
  /// - Parameter yielding: the offers that lose GPUs before all others. Apart from that, the latest lose first.
  public func overpromised(now: Timestamp, yielding: Set<OrderID> = []) -> [(offer: Order, gpus: Int32)] {
    let first = genesis.slot(startingFrom: now)
    let open = exchange.book.ownOffers().filter { $0.isOpen && $0.order.body.expiry > now && !isResale($0.id) }
    var calendars: [Supply: StepCalendar] = [:]
    var found: [(offer: Order, gpus: Int32)] = []
    for held in open.filter({ !yielding.contains($0.id) }) + open.filter({ yielding.contains($0.id) }) {
      guard case .offer(var offer) = held.order.body else { continue }
      let name = machine.machine(selling: held.id)
      let offered = offer.gpus
      if isOutdated(offer, on: name, at: now) {
        offer.gpus = 0
      } else if let installed = stock(of: name).gpus(of: offer.gpuClass) {
        let supply = Supply(machine: name, gpuClass: offer.gpuClass, tier: offer.tier)
        var calendar =
          calendars.removeValue(forKey: supply) ?? machine.promised(offer.gpuClass, by: [:], on: name, tier: offer.tier)
        let pending = machine.pendingSales(of: offer.gpuClass, on: name, limiting: offer.tier)
        func unsold() -> StepCalendar {
          machine.unsold(of: offer, id: held.id, less: exchange.ownCutouts[held.id], pending: pending)
        }
        calendar.add(unsold())
        let promised = offer.window.remainder(from: first).map(calendar.mostUsed) ?? Int64(offered)
        if promised > installed {
          calendar.add(unsold(), times: -1)
          offer.gpus = Int32(clamping: max(0, Int64(offered) - (promised - installed)))
          if offer.gpus > 0 { calendar.add(unsold()) }
        }
        calendars[supply] = calendar
      }
      if offer.gpus < offered { found.append((held.order, offer.gpus)) }
    }
    return found
  }

  /// The GPUs for which offers compete.
  private struct Supply: Hashable {
    let machine: MachineName
    let gpuClass: GPUClassIndex
    let tier: Tier
  }

  /// Whether an offer has to leave the book, however many GPUs its machine has.
  private func isOutdated(_ offer: Offer, on name: MachineName, at time: Timestamp) -> Bool {
    let availability = stock(of: name).availability
    return availability.isDown
      || availability.maintenance(in: offer.window, from: genesis.slot(startingFrom: time)) != nil
      || availability.hasReplacedDriver(of: offer.attributes)
  }

  /// The offers of a machine's own hours that have something left, the earliest first.
  ///
  /// - Parameter slots: it may leave out the offers of other slots.
  func openOwnOffers(on name: MachineName, during slots: SlotRange? = nil, now: Timestamp) -> [(
    id: OrderID, offer: Offer
  )] {
    let states =
      machine.cluster == nil
      ? exchange.book.ownOffers(during: slots)
      : machine.placements.offers(on: name).compactMap(exchange.book.state).sorted {
        $0.order.priority < $1.order.priority
      }
    return states.compactMap { held in
      guard held.isOpen, case .offer(let offer) = held.order.body, offer.expiry > now, !isResale(held.id) else {
        return nil
      }
      return (held.id, offer)
    }
  }

  /// The most GPUs of a machine that would be promised at once in an offer's window if the offer were open.
  func promisedGPUs(
    with offer: Offer, less cutouts: [OfferBlock] = [], replacing id: OrderID?, on name: MachineName, at time: Timestamp
  ) -> Int64 {
    var others: [OrderID: Offer] = [:]
    for open in openOwnOffers(on: name, during: offer.window, now: time) where open.id != id {
      others[open.id] = open.offer
    }
    return machine.promised(
      with: offer, less: cutouts, id: id, besides: others, cutouts: exchange.ownCutouts, on: name,
      from: genesis.slot(startingFrom: time))
  }

  /// Whether one of our orders is in the book, with something left or reserved.
  public func canStillSell(_ id: OrderID, now: Timestamp) -> Bool { exchange.canStillSell(id, now: now) }

  /// The trades that have taken hours of one of our offers, or still may.
  public func committedSales(of offer: OrderID) -> [Trade] { exchange.committedSales(of: offer) }
}

extension OrderBody {
  /// Whether an amend promises GPUs or hours that the order did not. What a machine has lost can still be reduced.
  func isLarger(than old: OrderBody) -> Bool {
    guard case .offer(let new) = self, case .offer(let old) = old else { return false }
    return new.gpus > old.gpus || new.window.start < old.window.start || new.window.end > old.window.end
  }
}
