import Market
import NodeAPI
import NodeCrypto
import OrderBook
import Standing

/// What the real machines would have made of the real demand and a real week of day-ahead prices, when all of them go by
/// one policy. The product's planner makes the offers once an hour, and its book matches them.
struct StandingReplay {
  private enum Policy: String, CaseIterable {
    case mining, fixed, standing
    case costPlus = "cost-plus"

    func line(ask: Price) -> String? {
      let price = Decimal.format(micros: ask.micros)
      return switch self {
      case .mining: nil
      case .fixed: "at \(price)"
      case .standing: "at \(price) least cost"
      case .costPlus: "at cost + 15% shortest 6h"
      }
    }
  }

  /// Assumed: what mining earns for a kWh of board power, and what hours cost whose price is not out yet.
  private static let miningMicros: Int64 = 150_000
  private static let laterPrice = "0.20"
  /// Dollars for a euro in that week.
  private static let rate: Int64 = 1_130_000
  private static let day: TimeSpan = 86_400_000

  let week: ReplayWeek
  let genesis: Genesis
  let prices: PriceCurve

  private var start: Timestamp { ReplayWeek.time(of: week.slots.start) }

  func rows(_ name: String) throws -> [Row] {
    try Policy.allCases.flatMap { policy in
      let (rent, mined, power) = try run(policy)
      return [("rent", rent), ("mined", mined), ("power", power), ("net", rent + mined - power)].map {
        Row("\(name)/\(policy.rawValue)-\($0)", $1 / 1e6, genesis.currency)
      }
    }
  }

  /// The next day's prices come out at 13:00.
  private func tariff(at time: Timestamp) -> Tariff? {
    var tariff = Tariff(Self.laterPrice)
    let shift = start - prices.steps[0].times.lowerBound
    tariff?.curveFactor = Self.rate
    tariff?.curve.steps = prices.steps.prefix(24 * Int((time - start + 35 * 3_600_000) / Self.day)).map { step in
      var step = step
      step.times = step.times.lowerBound + shift..<step.times.upperBound + shift
      return step
    }
    return tariff
  }

  private func situation(of machine: Order, _ policy: Policy) throws -> Situation {
    var situation = Situation(genesis: genesis, calendar: .utc)
    let gpuClass = machine.body.gpuClasses[0]
    situation.machine = [gpuClass: Int64(machine.body.gpus)]
    if let line = policy.line(ask: machine.body.price) {
      situation.offers = [try StandingOffer(StandingOfferDocument(line: line + " ahead 9d"), genesis: genesis)]
    }
    let earns = Decimal.format(micros: genesis.gpuClass(at: gpuClass).boardPowerWatts * Self.miningMicros / 1000)
    if policy != .fixed, let earnings = IdleEarnings(earns, genesis: genesis) { situation.idleEarnings = earnings }
    return situation
  }

  /// The sums within the week, in micro-units.
  private func run(_ policy: Policy) throws -> (rent: Double, mined: Double, power: Double) {
    var situations = try week.offers.map { try situation(of: $0, policy) }
    var supplies = situations.map { _ in Supply() }
    var book = OrderBook(classVRAMMiB: week.classVRAMMiB, seed: 7)
    var generator = SplitMix64(seed: 1)
    var sellers: [OrderID: Int] = [:]
    var bids = week.bids[...]
    var sums = (rent: 0.0, mined: 0.0, power: 0.0)
    for quarter in 0..<week.slots.count {
      let time = ReplayWeek.time(of: week.slots.start + quarter)
      let tariff = tariff(at: time)
      for index in situations.indices where quarter.isMultiple(of: 4) {
        situations[index].tariff = tariff
        supplies[index].sales.removeAll { genesis.start(of: $0.slots.end) <= time }
        situations[index].settle(&supplies[index], at: time - 1, using: &generator) { id, change in
          guard let offer = change.offer else { return _ = book.cancel(id) }
          let priority = OrderPriority(
            time: time - 1, owner: week.offers[index].owner, sequence: id.word0 >> 32, index: 0)
          let order = Order(id: id, priority: priority, body: .offer(offer))
          if sellers.updateValue(index, forKey: id) == nil { book.insert(order) } else { _ = book.amend(order) }
          guard case .place(_, _, let cutouts) = change else { return }
          for cutout in cutouts { book.take(id, gpus: Int32(cutout.gpus), slots: cutout.slots) }
        }
      }
      while let bid = bids.first, bid.order.priority.time < time + ReplayWeek.slotMilliseconds {
        bids.removeFirst()
        var matches: [Match] = []
        book.advance(to: bid.order.priority.time)
        RectangleWorkload.fill(bid.order, in: &book, MatchContext(earliestStart: bid.earliestStart), &matches)
        for match in matches {
          guard let seller = sellers[match.offer] else { preconditionFailure("an offer of nobody's has sold") }
          supplies[seller].sales.append(
            SoldGPUs(offer: match.offer, gpuClass: match.gpuClass, gpus: Int64(match.gpus), slots: match.slots))
          sums.rent +=
            Double(match.price.micros * Int64(match.gpus) * (match.slots.common(with: week.slots)?.count ?? 0)) / 4
        }
      }
      let slot = genesis.slot(containing: time)
      for (index, machine) in week.offers.enumerated() {
        let sold = supplies[index].sales.filter { $0.slots.start <= slot && slot < $0.slots.end }.map(\.gpus).reduce(
          0, +)
        precondition(sold <= machine.body.gpus, "a GPU is sold twice")
        let mines =
          policy == .mining || policy != .fixed && situations[index].idleGPUs(at: time).values.contains { $0 > 0 }
        let mining = mines ? Int64(machine.body.gpus) - sold : 0
        let kWh = Double(genesis.gpuClass(at: machine.body.gpuClasses[0]).boardPowerWatts) / 4000
        sums.mined += kWh * Double(mining * Self.miningMicros)
        sums.power += kWh * Double((sold + mining) * (tariff?.price(at: time, calendar: .utc) ?? 0))
      }
    }
    return sums
  }
}
