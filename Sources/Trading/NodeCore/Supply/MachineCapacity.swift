import Market
import NodeCrypto
import OrderBook

/// The GPUs that this node's machines have, and the sales that hold them, so that nothing is sold twice.
///
/// In the feeds a trade takes its hours out of its offer for good. When its lease ends early, the remaining hours are
/// **released**: the offer still cannot sell them, but the machine can, under another offer.
///
/// Interruptible hours are a second layer. Firm offers ignore it, and interruptible offers sell what no sale of either tier
/// holds.
///
/// In a cluster, each offer sells the GPUs of one machine. So the book shows only leases that fit a machine, and a sale
/// has its place from the moment it is made.
public struct MachineCapacity: Sendable {
  /// A sale, where it is to run, and whether its lease has ended early.
  struct Booking {
    /// What ties a lease to its machine.
    enum Tie {
      case none
      /// It takes over the container of a lease that runs there.
      case extending
      /// It has started there.
      case started
    }

    let sold: SoldGPUs
    let buyer: NodeID?
    var machine: MachineName
    var tie = Tie.none
    /// The first slot that the lease no longer holds; nil unless it has ended early.
    var releasedFrom: Slot?

    /// The slots that the lease holds.
    var slots: SlotRange { SlotRange(start: sold.slots.start, end: releasedFrom ?? sold.slots.end) }
  }

  /// Sales that are over are not dropped while there are fewer than this many sales.
  private static let smallestPruningCount = 64

  /// The node's only machine, or its cluster as a whole.
  var whole = MachineStock()
  /// The machines of the cluster; nil without a cluster.
  var cluster: [MachineName: MachineStock]?
  /// Whether a machine has changed, so that open offers may promise what it cannot deliver.
  public internal(set) var needsReview = false
  /// How often hours have been released, which tells the supply core that it has some to offer again.
  public private(set) var releaseCount: Int = 0
  var resales = ResaleBookings()
  /// Which machine each offer sells, and the leases that run elsewhere.
  public internal(set) var placements = Placements()

  /// A sale is booked once it is settled and on disk, but it holds its GPUs from the moment this node commits to it.
  var unbooked: [TradeID: SoldGPUs] = [:]
  /// The undecided trades whose buyers stay silent. Each is booked like a lease that has ended before its start.
  private var lapsed: Set<TradeID> = []
  /// The leases whose released hours must not be offered again on their offer's terms.
  var relisted: Set<TradeID> = []

  /// The sales by trade. Their order has no effect.
  private(set) var bookings: [TradeID: Booking] = [:]
  private var tradesByMachine: [MachineName: Set<TradeID>] = [:]
  private var tradesByOffer: [OrderID: Set<TradeID>] = [:]
  private var nextPruningCount = Self.smallestPruningCount

  // MARK: Machines

  /// Whether a worker has said what it has, so that no offer can exceed that.
  public var isKnown: Bool { whole.gpus != nil }

  /// What a machine can sell. Whatever stops the whole cluster stops each of its machines.
  func stock(of name: MachineName) -> MachineStock {
    guard let cluster else { return whole }
    var stock = cluster[name] ?? .missing
    if whole.availability.state != .selling { stock.availability.state = whole.availability.state }
    return stock
  }

  /// The machine whose GPUs an offer sells.
  public func machine(selling offer: OrderID) -> MachineName {
    guard cluster != nil else { return .sole }
    return resales.leases[offer].map(machine(running:)) ?? placements.offers[offer] ?? .sole
  }

  /// The machine on which a lease is to run.
  public func machine(running trade: TradeID) -> MachineName {
    guard cluster != nil else { return .sole }
    return bookings[holder(of: trade)]?.machine ?? .sole
  }

  /// The sale that holds a lease's GPUs: the lease itself, or the one whose hours were resold to it.
  func holder(of trade: TradeID) -> TradeID {
    guard let resold = bookings[trade].flatMap({ resales.leases[$0.sold.offer] }) else { return trade }
    return holder(of: resold)
  }

  /// The sales that hold GPUs of a machine.
  func bookings(on name: MachineName) -> [(trade: TradeID, booking: Booking)] {
    let trades = cluster == nil ? Array(bookings.keys) : Array(tradesByMachine[name] ?? [])
    return trades.compactMap { trade in
      guard let booking = bookings[trade], !resales.contains(booking.sold.offer) else { return nil }
      return (trade, booking)
    }
  }

  // MARK: Sales

  /// Records a sale. Recording it again changes nothing.
  ///
  /// - Parameter present: the current slot. Sales that have ended by then may be forgotten.
  /// - Complexity: O(1) amortized.
  mutating func book(_ sold: SoldGPUs, trade: TradeID, buyer: NodeID? = nil, present: Slot) {
    endLapse(of: trade)
    unbooked[trade] = nil
    guard bookings[trade] == nil, present < sold.slots.end else { return }
    if bookings.count >= nextPruningCount { forgetSales(endedBy: present) }
    let name = placements.movedLeases[trade] ?? placements.offers[sold.offer] ?? .sole
    bookings[trade] = Booking(sold: sold, buyer: buyer, machine: name)
    tradesByMachine[name, default: []].insert(trade)
    tradesByOffer[sold.offer, default: []].insert(trade)
  }

  private mutating func forgetSales(endedBy present: Slot) {
    for (trade, booking) in bookings where booking.sold.slots.end <= present { forget(trade) }
    tradesByOffer = tradesByOffer.filter { !$0.value.isEmpty }
    nextPruningCount = max(Self.smallestPruningCount, 2 * bookings.count)
  }

  private mutating func forget(_ trade: TradeID) {
    lapsed.remove(trade)
    guard let booking = bookings.removeValue(forKey: trade) else { return }
    tradesByMachine[booking.machine]?.remove(trade)
    tradesByOffer[booking.sold.offer]?.remove(trade)
  }

  /// Releases all hours of an undecided trade.
  mutating func lapse(_ trade: TradeID, present: Slot) {
    guard let sold = unbooked[trade] else { return }
    book(sold, trade: trade, present: present)
    release(trade, from: sold.slots.start)
    if bookings[trade] != nil { lapsed.insert(trade) }
  }

  /// Notes that a trade is decided. If it had lapsed, its lease or its offer now has hours that others may offer too.
  mutating func endLapse(of trade: TradeID) {
    guard lapsed.contains(trade) else { return }
    forget(trade)
    needsReview = true
  }

  /// Gives a sale to a machine, which may be the one that it has.
  mutating func move(_ trade: TradeID, to name: MachineName, tie: Booking.Tie) {
    guard let former = bookings[trade]?.machine else { return }
    bookings[trade]?.tie = tie
    guard name != former else { return }
    bookings[trade]?.machine = name
    tradesByMachine[former]?.remove(trade)
    tradesByMachine[name, default: []].insert(trade)
    placements.move(trade, to: name)
    needsReview = true
  }

  /// Releases a recorded sale's hours from `slot` on. Of several calls, the earliest slot counts.
  mutating func release(_ trade: TradeID, from slot: Slot) {
    guard let booking = bookings[trade] else { return }
    let first = max(slot, booking.sold.slots.start)
    guard first < booking.slots.end else { return }
    bookings[trade]?.releasedFrom = first
    releaseCount += 1
  }

  /// The parts of a sale that its lease has released by ending early, apart from what claims hold, or that run on the
  /// owner's GPUs. Resold hours go back to their seller instead.
  func released(by trade: TradeID) -> [SoldGPUs] {
    guard let booking = bookings[trade], !resales.contains(booking.sold.offer) else { return [] }
    guard booking.releasedFrom != nil || whole.availability.ownersGPUsInUse[trade] != nil else { return [] }
    let sold = booking.sold
    var parts: [SoldGPUs] = []
    StepCalendar(sold.block, less: heldHours(of: trade)).forEachRun { gpus, slots in
      if gpus > 0 { parts.append(SoldGPUs(offer: sold.offer, gpuClass: sold.gpuClass, gpus: gpus, slots: slots)) }
    }
    return parts
  }

  /// The hours that a sale holds: those of its lease, and after an early end those of the claims on it.
  func heldHours(of trade: TradeID) -> [OfferBlock] {
    guard let booking = bookings[trade] else { return [] }
    let gpus = booking.sold.gpus - whole.availability.ownersGPUsInUse[trade, default: 0]
    let leased = booking.slots.isEmpty || gpus <= 0 ? [] : [OfferBlock(gpus: gpus, slots: booking.slots)]
    return leased + resales.committed(of: trade, from: booking.slots.end)
  }

  // MARK: Promises

  /// The most GPUs of a machine that would be promised at once in an offer's window, including the offer's own.
  ///
  /// - Parameters:
  ///   - newCutouts: the cutouts of an offer that is not placed yet.
  ///   - id: the offer's id, if it is placed.
  ///   - others: the machine's other open offers.
  ///   - first: the first slot that can still be sold. Earlier slots do not count.
  /// - Complexity: O((offers + sales) × their distinct start and end times), of that machine.
  func promised(
    with offer: Offer, less newCutouts: [OfferBlock] = [], id: OrderID?, besides others: [OrderID: Offer],
    cutouts: Cutouts, on name: MachineName, from first: Slot
  ) -> Int64 {
    guard let remaining = offer.window.remainder(from: first) else { return Int64(offer.gpus) }
    var offers = others
    if let id { offers[id] = offer }
    var promised = self.promised(offer.gpuClass, by: offers, cutouts: cutouts, on: name, tier: offer.tier)
    if id == nil { promised.add(StepCalendar(offer.outline, less: newCutouts)) }
    return promised.mostUsed(in: remaining)
  }

  /// The GPUs of a class that a machine's sales and some of its open offers promise in each slot, as far as that
  /// limits the offers of a tier.
  func promised(
    _ gpuClass: GPUClassIndex, by offers: [OrderID: Offer], cutouts: Cutouts = Cutouts(), on name: MachineName,
    tier: Tier = .firm
  ) -> StepCalendar {
    var promised = StepCalendar()
    for (trade, booking) in bookings(on: name) where booking.sold.gpuClass == gpuClass && booking.sold.limits(tier) {
      for block in heldHours(of: trade) { promised.add(block.gpus, block.slots) }
    }
    let pending = pendingSales(of: gpuClass, on: name, limiting: tier)
    for sale in pending { promised.add(sale.gpus, sale.slots) }
    for (id, offer) in offers where offer.gpuClass == gpuClass && offer.tier == tier {
      promised.add(unsold(of: offer, id: id, less: cutouts[id], pending: pending))
    }
    return promised
  }

  /// The sales that will run on a machine and have no booking yet.
  func pendingSales(of gpuClass: GPUClassIndex, on name: MachineName, limiting tier: Tier) -> [SoldGPUs] {
    unbooked.values.filter {
      $0.gpuClass == gpuClass && $0.limits(tier) && !resales.contains($0.offer) && machine(selling: $0.offer) == name
    }
  }

  /// What an open offer still promises. It cannot sell again what it has sold, wherever that lease runs.
  func unsold(of offer: Offer, id: OrderID, less cutouts: [OfferBlock], pending: [SoldGPUs]) -> StepCalendar {
    let booked = (tradesByOffer[id] ?? []).compactMap { bookings[$0]?.sold }
    let sales = (booked + pending).filter { $0.offer == id && $0.gpuClass == offer.gpuClass }
    return StepCalendar(offer.outline, less: sales.map(\.block) + cutouts)
  }
}
