import Market
import NodeCrypto
import OrderBook

/// A lease that gets another machine.
public struct LeaseMove: Equatable, Sendable {
  public let trade: TradeID
  public let machine: MachineName
}

/// Tries out moves of leases between the machines of a cluster. Only sales count here, since offers give way to them.
struct MovePlan {
  private struct Pool: Hashable {
    let machine: MachineName
    let gpuClass: GPUClassIndex
  }

  private let offers: OwnOffers
  private let present: Slot
  /// The sold GPUs of the machines that were looked at, with the planned moves.
  private var sold: [Pool: StepCalendar] = [:]
  private var sellingMachines: [GPUClassIndex: [MachineName]] = [:]

  init(_ offers: OwnOffers, now: Timestamp) {
    self.offers = offers
    present = offers.genesis.slot(containing: now)
  }

  /// Whether a lease's machine is out of service, in maintenance, or has too few GPUs for all that it has sold.
  mutating func isStranded(_ trade: TradeID) -> Bool {
    guard let pool = pool(of: trade), case let hours = remainingHours(of: trade), !hours.isEmpty else { return false }
    let stock = offers.stock(of: pool.machine)
    if stock.availability.isDown { return true }
    let withoutOwnGPUs = hours.map { OfferBlock(gpus: 0, slots: $0.slots) }
    return spareGPUs(in: pool, besides: withoutOwnGPUs).map { $0 < 0 } ?? true
  }

  /// The fullest other machine that has room for a lease.
  mutating func refuge(for trade: TradeID) -> MachineName? {
    guard let own = pool(of: trade) else { return nil }
    let hours = remainingHours(of: trade)
    let candidates = sellingMachines[own.gpuClass] ?? offers.sellingMachines(of: own.gpuClass)
    sellingMachines[own.gpuClass] = candidates

    var best: (name: MachineName, spare: Int64)?
    for name in candidates where name != own.machine {
      guard let spare = spareGPUs(in: Pool(machine: name, gpuClass: own.gpuClass), besides: hours), spare >= 0 else {
        continue
      }
      if spare < best?.spare ?? .max { best = (name, spare) }
    }
    return best?.name
  }

  /// The moves of other leases that make room for a sale on a machine; nil if there is no way.
  ///
  /// - Parameter trade: the sale's trade; nil for a proposal, which holds nothing yet.
  mutating func moves(bringing sale: SoldGPUs, of trade: TradeID?, to name: MachineName) -> [LeaseMove]? {
    guard !offers.stock(of: name).availability.isDown else { return nil }
    let target = Pool(machine: name, gpuClass: sale.gpuClass)
    let hours = [OfferBlock(gpus: sale.gpus, slots: sale.slots)]
    if let origin = trade.flatMap(pool) {
      guard origin != target else { return [] }
      add(hours, times: -1, to: origin)
    }

    let inTheWay = offers.machine.bookings(on: name).filter { _, booking in
      booking.tie == .none && booking.sold.tier == .firm && booking.sold.gpuClass == sale.gpuClass
        && booking.slots.common(with: sale.slots) != nil
    }
    var movable = inTheWay.map(\.trade).sorted()[...]
    var moves: [LeaseMove] = []
    while let spare = spareGPUs(in: target, besides: hours) {
      if spare >= 0 { return moves }
      guard let other = movable.popFirst() else { return nil }
      guard let refuge = refuge(for: other) else { continue }
      move(other, to: refuge)
      moves.append(LeaseMove(trade: other, machine: refuge))
    }
    return nil
  }

  /// Plans a move. Each lease may be moved once.
  mutating func move(_ trade: TradeID, to name: MachineName) {
    guard let origin = pool(of: trade) else { return }
    let hours = remainingHours(of: trade)
    add(hours, times: -1, to: origin)
    add(hours, times: 1, to: Pool(machine: name, gpuClass: origin.gpuClass))
  }

  private func pool(of trade: TradeID) -> Pool? {
    offers.machine.bookings[trade].map { Pool(machine: $0.machine, gpuClass: $0.sold.gpuClass) }
  }

  private func remainingHours(of trade: TradeID) -> [OfferBlock] {
    offers.machine.heldHours(of: trade).compactMap { $0.remainder(from: present) }
  }

  /// The fewest GPUs that would be left with some more hours; nil if the machine is in maintenance during them.
  private mutating func spareGPUs(in pool: Pool, besides hours: [OfferBlock]) -> Int64? {
    let stock = offers.stock(of: pool.machine)
    guard hours.allSatisfy({ stock.availability.maintenance(in: $0.slots, from: present) == nil }) else { return nil }
    var calendar = calendar(of: pool)
    for block in hours { calendar.add(block.gpus, block.slots) }
    let peak = hours.map { calendar.mostUsed(in: $0.slots) }.max() ?? 0
    return (stock.gpus(of: pool.gpuClass) ?? 0) - peak
  }

  private mutating func add(_ hours: [OfferBlock], times factor: Int64, to pool: Pool) {
    var calendar = calendar(of: pool)
    for block in hours { calendar.add(factor * block.gpus, block.slots) }
    sold[pool] = calendar
  }

  private mutating func calendar(of pool: Pool) -> StepCalendar {
    if let known = sold[pool] { return known }
    let calendar = offers.machine.promised(pool.gpuClass, by: [:], on: pool.machine)
    sold[pool] = calendar
    return calendar
  }
}
