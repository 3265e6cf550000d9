import Market
import NodeCrypto
import OrderBook

/// Holding own offers to what the machine has.
extension NodeCore {
  /// Why the machine cannot deliver an offer; nil when it can, or when no worker says what it has.
  ///
  /// - Parameter id: the order that the offer replaces.
  func shortage(for body: OrderBody, replacing id: OrderID?, at time: Timestamp) -> PolicyViolation? {
    guard case .offer(let offer) = body, let installed = installedGPUs(of: offer.gpuClass) else { return nil }
    let promised = promisedGPUs(with: offer, replacing: id, at: time)
    guard promised > installed else { return nil }
    let name = genesis.gpuClass(at: offer.gpuClass).id
    return PolicyViolation(
      rule: "worker",
      value: "\(offer.gpus) \(name)"
        + (promised > Int64(offer.gpus) ? ", \(promised) with what is promised already," : ""),
      allowed: installed == 0
        ? "none of this class, since the worker has none" : "\(installed) at a time, all that the worker has")
  }

  /// The own open offers that promise GPUs which the machine has lost, each with the number that it can still promise.
  /// The latest offers lose first.
  public func overpromised(now: Timestamp) -> [(offer: Order, gpus: Int32)] {
    let first = genesis.slot(startingFrom: now)
    var earlier: [OrderID: Offer] = [:]
    var found: [(offer: Order, gpus: Int32)] = []
    for held in exchange.book.ownOffers() where held.isOpen {
      guard case .offer(var offer) = held.order.body, let installed = installedGPUs(of: offer.gpuClass) else {
        continue
      }
      let excess = machine.promised(with: offer, id: held.id, besides: earlier, from: first) - installed
      if excess > 0 {
        offer.gpus = Int32(clamping: max(0, Int64(offer.gpus) - excess))
        found.append((held.order, offer.gpus))
      }
      if offer.gpus > 0 { earlier[held.id] = offer }
    }
    return found
  }

  /// How many GPUs of a class the machine has; nil when no worker says so.
  func installedGPUs(of gpuClass: GPUClassIndex) -> Int64? { machine.gpus.map { $0[gpuClass] ?? 0 } }

  /// The most GPUs that would be promised at once in an offer's window if the offer were open.
  func promisedGPUs(with offer: Offer, replacing id: OrderID?, at time: Timestamp) -> Int64 {
    var others: [OrderID: Offer] = [:]
    for held in exchange.book.ownOffers() where held.isOpen && held.id != id {
      if case .offer(let other) = held.order.body { others[held.id] = other }
    }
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
