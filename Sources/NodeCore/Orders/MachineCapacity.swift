import Market
import NodeCrypto

/// The GPUs that this node's worker has, and what is owed of them already: nothing is sold twice.
public struct MachineCapacity: Hashable, Sendable {
  /// The GPUs of each class.
  public var gpus: [GPUClassIndex: Int64]
  /// What the leases hold that are not over.
  public var owed: [SoldGPUs]

  /// A machine with these GPUs.
  public init(gpus: [GPUClassIndex: Int64], owed: [SoldGPUs] = []) {
    self.gpus = gpus
    self.owed = owed
  }

  /// The most GPUs of the offer's class that are promised in one of its slots, the offer itself among them.
  ///
  /// - Parameters:
  ///   - id: the offer's id, if it is placed.
  ///   - open: the other open offers. What an open offer has sold already is part of it.
  func promised(with offer: Offer, id: OrderID? = nil, besides open: [OrderID: Offer]) -> Int64 {
    let offers = open.values.filter { $0.gpuClass == offer.gpuClass }.map { (slots: $0.window, gpus: Int64($0.gpus)) }
    let leases = owed.filter { $0.gpuClass == offer.gpuClass && $0.offer != id }.flatMap { lease in
      // An offer that was amended may have left hours behind that it has sold.
      let inside = open[lease.offer].flatMap {
        $0.gpuClass == lease.gpuClass ? $0.window.common(with: lease.slots) : nil
      }
      let outside = inside.map {
        [SlotRange(start: lease.slots.start, end: $0.start), SlotRange(start: $0.end, end: lease.slots.end)]
      }
      return (outside ?? [lease.slots]).filter { !$0.isEmpty }.map { (slots: $0, gpus: lease.gpus) }
    }
    let others = (offers + leases).filter { $0.slots.start < offer.window.end && offer.window.start < $0.slots.end }
    // The sum is highest where something begins.
    let starts = [offer.window.start] + others.map { max($0.slots.start, offer.window.start) }
    let most = Set(starts).map { start in
      others.reduce(0) { $0 + ($1.slots.start <= start && start < $1.slots.end ? $1.gpus : 0) }
    }.max()
    return (most ?? 0) + Int64(offer.gpus)
  }
}

extension NodeCore {
  /// Why the machine cannot deliver an offer; nil when it can, or when no worker says what it has.
  ///
  /// - Parameter id: the order that the offer replaces.
  func shortage(for body: OrderBody, replacing id: OrderID?) -> PolicyViolation? {
    guard let machine, case .offer(let offer) = body else { return nil }
    var open: [OrderID: Offer] = [:]
    for held in exchange.book.orders(ownedBy: own) where held.isOpen && held.order.id != id {
      if case .offer(let offer) = held.order.body { open[held.order.id] = offer }
    }
    let (promised, there) = (machine.promised(with: offer, id: id, besides: open), machine.gpus[offer.gpuClass] ?? 0)
    guard promised > there else { return nil }
    let name = genesis.gpuClass(at: offer.gpuClass).id
    return PolicyViolation(
      rule: "worker",
      value: "\(offer.gpus) \(name)"
        + (promised > Int64(offer.gpus) ? ", \(promised) with what is promised already," : ""),
      allowed: there == 0
        ? "none of this class, since the worker has none" : "\(there) at a time, all that the worker has")
  }
}

extension NodeCore {
  /// The own open offers that promise GPUs which the machine has lost, each with the number that it can still promise; the
  /// latest offers lose first.
  public func overpromised() -> [(offer: Order, gpus: Int32)] {
    guard let machine else { return [] }
    var open: [OrderID: Offer] = [:]
    var found: [(offer: Order, gpus: Int32)] = []
    for held in exchange.book.orders(ownedBy: own) where held.isOpen {
      guard case .offer(var offer) = held.order.body else { continue }
      let excess = machine.promised(with: offer, id: held.order.id, besides: open) - (machine.gpus[offer.gpuClass] ?? 0)
      if excess > 0 {
        offer.gpus = Int32(clamping: max(0, Int64(offer.gpus) - excess))
        found.append((held.order, offer.gpus))
      }
      if offer.gpus > 0 { open[held.order.id] = offer }
    }
    return found
  }
}

extension OrderBody {
  /// Whether an amend promises GPUs or hours that the order did not. What a machine has lost can still be reduced.
  func isLarger(than old: OrderBody) -> Bool {
    guard case .offer(let new) = self, case .offer(let old) = old else { return false }
    return new.gpus > old.gpus || new.window.start < old.window.start || new.window.end > old.window.end
  }
}
