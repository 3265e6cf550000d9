import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto
import Standing

/// Decides which interruptible leases get their notice now: for a power event, for maintenance, or for a firm sale.
///
/// The notice comes as late as possible, so a firm booking that is cancelled in time interrupts nothing.
package struct Interruptions {
  private struct Lease {
    let trade: TradeID
    let sold: SoldGPUs
    /// Whatever needs its GPUs by then has to be announced now.
    let horizon: Timestamp
  }

  /// How long before its GPUs are needed a lease stops, so that its container is gone by then.
  package static let handoverMilliseconds: TimeSpan = 5000

  let inputs: SupplyInputs
  let standing: StandingOffers
  let context: SupplyContext

  private var genesis: Genesis { context.market.genesis }
  private var present: Slot { genesis.slot(containing: context.time) }

  func steps(for ledger: LedgerSupply) -> [SupplyStep] {
    var steps = dueLeases(among: ledger.interruptibleSales).map {
      SupplyStep.perform(.tellLedger(.lease(.reclaimed($0))))
    }
    let history = ledger.interruptions
    if history.outdates(context.market.ownProfile.interruptions) {
      steps.append(.perform(.tellMarket(.changeProfile { $0.interruptions = history })))
    }
    return steps
  }

  private func dueLeases(among sales: [Sale]) -> [TradeID] {
    guard !sales.isEmpty else { return [] }
    let leases = sales.compactMap { sale -> Lease? in
      guard let sold = genesis.sold(by: sale.terms), let notice = sale.terms.notice else { return nil }
      return Lease(
        trade: sale.trade, sold: sold, horizon: context.time + notice.duration + Self.handoverMilliseconds)
    }
    let byMachine = Dictionary(grouping: leases) { context.market.machine.machine(running: $0.trade) }
    var due = byMachine.flatMap { name, leases in leases.filter { isNeededByOwner($0, on: name) }.map(\.trade) }
    for (situation, names) in inputs.situation.machineGroups {
      for name in names {
        let rivals = (byMachine[name] ?? []).filter { !inputs.leasesOnOwnersGPUs.contains($0.trade) }
        due += displaced(among: rivals, on: name, situation)
      }
    }
    return Set(due).sorted()
  }

  private func stock(of name: MachineName) -> MachineStock? { inputs.cluster?[name] ?? inputs.machine }

  private func isNeededByOwner(_ lease: Lease, on name: MachineName) -> Bool {
    if inputs.leasesOnOwnersGPUs.contains(lease.trade) { return true }
    let slots = lease.sold.slots
    if let event = inputs.powerEvent, event.machines?.contains(name) ?? true {
      let start = genesis.start(of: slots.start)
      // A renter may be let in a slot early.
      if start < event.until, slots.start <= present + 1 || start <= lease.horizon { return true }
    }
    let overlaps = (stock(of: name)?.availability.maintenance ?? []).compactMap(slots.common)
    return overlaps.contains { present < $0.end && genesis.start(of: $0.start) <= lease.horizon }
  }

  /// The leases for which firm sales leave no room.
  private func displaced(among leases: [Lease], on name: MachineName, _ situation: Situation) -> [TradeID] {
    guard let horizon = leases.map(\.horizon).max(), stock(of: name)?.availability.state == .selling else { return [] }
    let firmSales = context.market.ownOffers.firmSales(on: name)
    let starts = Set((firmSales + leases.map(\.sold)).map { max(present, $0.slots.start) })
    var displaced: [TradeID] = []
    for slot in starts.sorted() where genesis.start(of: slot) <= horizon {
      let start = genesis.start(of: slot)
      let running = leases.filter { $0.sold.holds(slot) && !displaced.contains($0.trade) }
      for (gpuClass, rivals) in Dictionary(grouping: running, by: \.sold.gpuClass) {
        let firm = firmSales.filter { $0.gpuClass == gpuClass && $0.holds(slot) }
        let room = room(of: gpuClass, besides: firm, at: start, situation)
        let victims = Preemption.victims(among: rivals, room: room, gpus: \.sold.gpus)
        displaced += victims.filter { start <= $0.horizon }.map(\.trade)
      }
    }
    return displaced
  }

  /// Both tiers together use no more than the machine has, and no more than the owner has put on sale.
  private func room(of gpuClass: GPUClassIndex, besides firm: [SoldGPUs], at time: Timestamp, _ situation: Situation)
    -> Int64
  {
    let onMachine = (situation.machine?[gpuClass] ?? 0) - firm.map(\.gpus).reduce(0, +)
    let soldByStandingOffers = firm.filter { standing.keeps($0.offer) }.map(\.gpus).reduce(0, +)
    guard soldByStandingOffers > 0 else { return onMachine }
    return min(onMachine, situation.allottedGPUs(of: gpuClass, at: time) - soldByStandingOffers)
  }
}

extension SoldGPUs {
  fileprivate func holds(_ slot: Slot) -> Bool { slots.start <= slot && slot < slots.end }
}
