import Market
import OrderBook
import Purchasing

/// The jobs of a replay placed as `launch` places them, against two simpler choices among the same machines. Each job
/// keeps one machine for its whole run, and takes any price.
struct LaunchReplay {
  let week: ReplayWeek
  let seed: UInt64

  func rows(_ name: String) -> [Row] {
    var generator = SplitMix64(seed: seed)
    let own = replay { machines, work in Placement(workMs: work, dataBytes: 0).ranking(machines)[0] }
    let cheapest = replay { all, _ in
      all.indices.min { (all[$0].hourlyMicros, all[$0].waitMs) < (all[$1].hourlyMicros, all[$1].waitMs) }
    }
    let random = replay { machines, _ in machines.indices.randomElement(using: &generator) }
    return [("cheapest", cheapest), ("random", random)].flatMap { other, floor in
      [
        Row("\(name)/price-to-\(other)", own.price, "USD/GPU-h", floor: floor.price),
        Row("\(name)/delay-to-\(other)", own.delay, "min", floor: floor.delay),
      ]
    }
  }

  /// The mean price of a GPU-hour, and the mean minutes until a job starts.
  private func replay(_ choose: ([Placement.Machine], TimeSpan) -> Int?) -> (price: Double, delay: Double) {
    let slot = ReplayWeek.slotMilliseconds
    let offers = week.offers.map(\.body)
    var calendars = offers.map { CapacityCalendar(gpus: $0.gpus, window: $0.window) }
    var (paid, gpuSlots, waited, jobs) = (0.0, 0.0, 0.0, 0.0)
    for case .bid(let bid) in week.bids.map(\.order.body) {
      let free = offers.indices.filter { offers[$0].gpuClasses == bid.gpuClasses }.compactMap { index in
        calendars[index].earliestStart(gpus: bid.gpus, slots: bid.durationSlots, within: bid.window).map {
          (index: index, start: $0)
        }
      }
      let machines = free.map {
        Placement.Machine(
          hourlyMicros: offers[$0.index].price.micros * Int64(bid.gpus),
          waitMs: ($0.start.index - bid.window.start.index) * slot, freeMs: .max, stepMs: slot)
      }
      guard !free.isEmpty, let chosen = choose(machines, bid.durationSlots * slot) else { continue }
      let (index, start) = free[chosen]
      calendars[index].add(bid.gpus, SlotRange(start: start, end: start + bid.durationSlots))
      paid += Double(machines[chosen].hourlyMicros * bid.durationSlots) / 1e6
      gpuSlots += Double(Int64(bid.gpus) * bid.durationSlots)
      waited += Double(machines[chosen].waitMs) / 60_000
      jobs += 1
    }
    return (paid / max(1, gpuSlots), waited / max(1, jobs))
  }
}
