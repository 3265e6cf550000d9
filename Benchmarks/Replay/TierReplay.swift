import Market
import OrderBook
import Purchasing
import Standing

/// What selling both ways does to earnings and prices, against the same jobs with firm hours alone. The product's ranking
/// chooses the machines, and its rule chooses whom to interrupt.
///
/// Assumed: interruptible hours cost half, every second job accepts them, and an interruption loses one slot of work.
struct TierReplay {
  private struct Work {
    var bid: Bid
    let isFlexible: Bool
  }

  private struct Lease {
    let work: Work
    let tier: Tier
    let slots: SlotRange

    var gpus: Int64 { Int64(work.bid.gpus) }
  }

  private struct Machine {
    let offer: OrderBody
    var firmSales: CapacityCalendar
    var allSales: CapacityCalendar
    var interruptible: [Lease] = []
    var interruptions: Int64 = 0
    var rentedSlots: Int64 = 0

    func priceMicros(_ tier: Tier) -> Int64 { tier == .firm ? offer.price.micros : offer.price.micros / 2 }
  }

  /// What one kind of renter has paid, and the work that it has got done.
  private struct Bill {
    var dollars = 0.0
    var gpuHours = 0.0

    var price: Double { dollars / max(1, gpuHours) }
  }

  private static let slotMs = ReplayWeek.slotMilliseconds
  private static let noticeMs: TimeSpan = 120_000

  private let tiers: [Tier]
  private var machines: [Machine]
  private var firmRenters = Bill()
  private var flexibleRenters = Bill()

  static func rows(_ name: String, _ week: ReplayWeek) -> [Row] {
    let firm = TierReplay(week, selling: [.firm])
    let both = TierReplay(week, selling: Tier.allCases)
    func row(_ figure: String, _ unit: String, _ value: (TierReplay) -> Double) -> Row {
      Row("\(name)/both-ways-\(figure)", value(both), unit, floor: value(firm))
    }
    let interruptions = both.machines.map(\.interruptions).reduce(0, +)
    let rentedHours = hours(both.machines.map(\.rentedSlots).reduce(0, +) * slotMs)
    return [
      row("earnings", "USD") { $0.firmRenters.dollars + $0.flexibleRenters.dollars },
      row("work", "GPU-h") { $0.firmRenters.gpuHours + $0.flexibleRenters.gpuHours },
      row("firm-price", "USD/GPU-h", \.firmRenters.price),
      row("flexible-price", "USD/GPU-h", \.flexibleRenters.price),
      Row("\(name)/both-ways-interruptions", 24 * Double(interruptions) / max(1, rentedHours), "a day"),
    ]
  }

  private static func hours(_ milliseconds: TimeSpan) -> Double { Double(milliseconds) / 3_600_000 }

  private init(_ week: ReplayWeek, selling tiers: [Tier]) {
    self.tiers = tiers
    machines = week.offers.map(\.body).map { offer in
      let calendar = CapacityCalendar(gpus: offer.gpus, window: offer.window)
      return Machine(offer: offer, firmSales: calendar, allSales: calendar)
    }
    let arrivals = Dictionary(grouping: week.bids.enumerated(), by: \.element.earliestStart)
    for offset in 0...week.slots.count + ReplayWeek.tailSlots {
      let slot = week.slots.start + offset
      for (number, job) in arrivals[slot] ?? [] {
        if case .bid(let bid) = job.order.body { place(Work(bid: bid, isFlexible: number.isMultiple(of: 2))) }
      }
      for index in machines.indices { makeWay(on: index, at: slot) }
    }
  }

  /// Buys the best hours within the job's price limit. Without any, the job is dropped.
  private mutating func place(_ work: Work) {
    let bid = work.bid
    var options: [(index: Int, lease: Lease, machine: Placement.Machine)] = []
    for (index, machine) in machines.enumerated() where machine.offer.gpuClasses == bid.gpuClasses {
      for tier in work.isFlexible ? tiers : [.firm] where machine.priceMicros(tier) <= bid.price.micros {
        let calendar = tier == .firm ? machine.firmSales : machine.allSales
        guard let start = calendar.earliestStart(gpus: bid.gpus, slots: bid.durationSlots, within: bid.window) else {
          continue
        }
        var ranked = Placement.Machine(
          hourlyMicros: machine.priceMicros(tier) * Int64(bid.gpus),
          waitMs: (start.index - bid.window.start.index) * Self.slotMs, freeMs: .max, stepMs: Self.slotMs)
        if tier == .interruptible {
          ranked.interruptionsPerHour = Placement.interruptionsPerHour(
            count: machine.interruptions, inMs: machine.rentedSlots * Self.slotMs)
        }
        let slots = SlotRange(start: start, end: start + bid.durationSlots)
        options.append((index, Lease(work: work, tier: tier, slots: slots), ranked))
      }
    }
    let placement = Placement(workMs: bid.durationSlots * Self.slotMs, dataBytes: 0)
    guard let best = placement.ranking(options.map(\.machine)).first else { return }
    book(options[best].lease, on: options[best].index)
  }

  private mutating func book(_ lease: Lease, on index: Int) {
    machines[index].allSales.add(lease.work.bid.gpus, lease.slots)
    switch lease.tier {
    case .firm:
      machines[index].firmSales.add(lease.work.bid.gpus, lease.slots)
      charge(lease, on: index, billedMs: lease.slots.count * Self.slotMs, doneSlots: lease.slots.count)
    case .interruptible: machines[index].interruptible.append(lease)
    }
  }

  /// Concludes the interruptible leases that are over, and moves those that firm ones displace.
  private mutating func makeWay(on index: Int, at slot: Slot) {
    let leases = machines[index].interruptible.sorted { $0.slots.start < $1.slots.start }
    let running = leases.indices.filter { leases[$0].slots.start <= slot && slot < leases[$0].slots.end }
    let room = Int64(machines[index].firmSales.free(at: slot))
    let victims = Preemption.victims(among: running, room: room) { leases[$0].gpus }
    let staying = leases.indices.filter { slot < leases[$0].slots.end && !victims.contains($0) }
    machines[index].interruptible = staying.map { leases[$0] }
    machines[index].rentedSlots += Int64(running.count - victims.count)
    for lease in leases where lease.slots.end <= slot {
      charge(lease, on: index, billedMs: lease.slots.count * Self.slotMs, doneSlots: lease.slots.count)
    }
    for victim in victims { interrupt(leases[victim], on: index, at: slot) }
  }

  private mutating func interrupt(_ lease: Lease, on index: Int, at slot: Slot) {
    let usedSlots = slot.index - lease.slots.start.index
    let doneSlots = max(0, usedSlots - 1)
    machines[index].interruptions += 1
    machines[index].allSales.remove(lease.work.bid.gpus, SlotRange(start: slot, end: lease.slots.end))
    charge(lease, on: index, billedMs: max(0, usedSlots * Self.slotMs - Self.noticeMs), doneSlots: doneSlots)
    var rest = lease.work
    rest.bid.durationSlots -= doneSlots
    rest.bid.window = SlotRange(start: slot + 1, end: slot + 1 + rest.bid.durationSlots + ReplayWeek.slackSlots)
    place(rest)
  }

  private mutating func charge(_ lease: Lease, on index: Int, billedMs: TimeSpan, doneSlots: Int64) {
    let renters: WritableKeyPath<Self, Bill> = lease.work.isFlexible ? \.flexibleRenters : \.firmRenters
    let dollars = Double(machines[index].priceMicros(lease.tier)) / 1e6 * Self.hours(lease.gpus * billedMs)
    self[keyPath: renters].dollars += dollars
    self[keyPath: renters].gpuHours += Self.hours(lease.gpus * doneSlots * Self.slotMs)
  }
}
