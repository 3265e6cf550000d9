import Coordination
import Leases
import Market
import NodeAPI
import NodeCore
import OrderBook

/// Hours of one class at one price.
struct PricedHours: Sendable {
  let gpuClass: String
  let hours: Timetable
  let price: Price
}

/// What the node holds, has sold and still offers.
struct OwnHours {
  private let holdings: [Holding]
  private let sales: [PricedHours]
  private let offers: [PricedHours]
  private let builder: DocumentBuilder

  init(holdings: [Holding], sales: [PricedHours], builder: DocumentBuilder) {
    self.holdings = holdings.filter { !$0.held.isEmpty }
    self.sales = sales
    self.builder = builder
    let genesis = builder.genesis
    offers = builder.core.book.ownOffers().compactMap { state in
      guard case .offer(let offer) = state.order.body, state.isOpen, offer.tier == .firm, offer.expiry > builder.now,
        !offer.timeInForce.isImmediate
      else { return nil }
      var free = Timetable()
      for run in state.calendar?.runs ?? [] {
        free.append(
          GPUBlock(
            gpus: Int64(run.free), start: genesis.start(of: run.slots.start), end: genesis.start(of: run.slots.end)))
      }
      return PricedHours(gpuClass: genesis.gpuClass(at: offer.gpuClass).id, hours: free, price: offer.price)
    }
  }

  /// - Parameter gpuClass: nil for each class in which the node has any hours.
  func calendars(of gpuClass: GPUClassIndex?, in periods: DeliveryPeriods) -> [CalendarDocument] {
    let names = Set(holdings.map(\.gpuClass) + (sales + offers).map(\.gpuClass))
    let classes = gpuClass.map { [$0] } ?? names.sorted().compactMap(builder.genesis.gpuClass(named:))
    return classes.map { calendar(of: $0, in: periods) }
  }

  private func calendar(of gpuClass: GPUClassIndex, in periods: DeliveryPeriods) -> CalendarDocument {
    let name = builder.genesis.gpuClass(at: gpuClass).id
    let sales = sales.filter { $0.gpuClass == name }
    let offers = offers.filter { $0.gpuClass == name }
    let held = Timetable(summing: holdings.filter { $0.gpuClass == name }.flatMap(\.held.blocks))
    let sold = Timetable(summing: sales.flatMap(\.hours.blocks))
    let free = Timetable(summing: offers.flatMap(\.hours.blocks))
    let market = sales.isEmpty && offers.isEmpty ? nil : builder.curves(of: [gpuClass], in: periods, pricing: 1)[0].rows
    let rows = periods.ranges.enumerated().map { index, period in
      var row = CalendarDocument.Row(startMs: period.lowerBound, endMs: period.upperBound)
      row.heldGpus = held.mostGPUs(in: period)
      row.soldGpus = sold.mostGPUs(in: period)
      row.freeGpus = free.mostGPUs(in: period)
      row.soldGpuSeconds = sold.gpuSeconds(in: period)
      row.freeGpuSeconds = free.gpuSeconds(in: period)
      row.bookedMicros = sales.sum { $0.price.cost(gpuSeconds: $0.hours.gpuSeconds(in: period)) }
      row.askMicros = offers.filter { $0.hours.mostGPUs(in: period) > 0 }.map(\.price.micros).min()
      row.marketMicros = market?[index].bestOfferMicros
      return row
    }
    return CalendarDocument(gpuClass: name, rows: rows)
  }
}

extension Timetable {
  /// The sum of blocks that may overlap, in O(n log n).
  init(summing blocks: [GPUBlock]) {
    self.init()
    let changes = blocks.flatMap { [(time: $0.start, gpus: $0.gpus), (time: $0.end, gpus: -$0.gpus)] }.sorted {
      $0.time < $1.time
    }
    var gpus: Int64 = 0
    for (change, next) in zip(changes, changes.dropFirst()) {
      gpus += change.gpus
      append(GPUBlock(gpus: gpus, start: change.time, end: next.time))
    }
  }

  fileprivate func mostGPUs(in period: Range<Timestamp>) -> Int64 {
    blocks.lazy.filter { period.overlaps($0.start..<$0.end) }.map(\.gpus).max() ?? 0
  }

  fileprivate func gpuSeconds(in period: Range<Timestamp>) -> Int64 {
    period.overlaps(start..<end) ? part(from: period.lowerBound, to: period.upperBound).gpuSeconds : 0
  }
}
