import Foundation
import Market
import MarketFiles
import NodeAPI

/// Gives a living market prices and bids for the coming two weeks. The listings have one price each, so the differences
/// between days are made up.
struct ForwardMarket: Sendable {
  private static let days: Int = 14
  private static let weekdays: [String] = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
  /// In how many days a provider's cheap days begin. Today and tomorrow have one price, so a first lease has one offer.
  private static let firstCheapDays: [Int] = [2, 3, 4, 5]
  private static let cheapPercentage: Int64 = 85
  /// What bids offer, as a percentage of the lowest listed price. It is below every offer, so they stay in the book.
  private static let bidPercentages: ClosedRange<Int64> = 65...80
  /// Keeps the prices short enough to read.
  private static let priceStepMicros: Int64 = 1000
  private static let bidMilliseconds: TimeSpan = 8 * 3_600_000

  let genesis: Genesis
  /// Now, in the calendar of the providers' nodes.
  let start: Date
  var calendar: Calendar = .current

  /// The standing offers of a machine: the listed price on five days of the week, and less on two.
  func standingOffers(of planned: ReplayPlan.PlannedOffer, provider: Int) -> [StandingOfferDocument] {
    let today = calendar.component(.weekday, from: start) - 1
    let firstCheapDay = today + Self.firstCheapDays[provider % Self.firstCheapDays.count]
    let cheapDays = [firstCheapDay, firstCheapDay + 1].map { Self.weekdays[$0 % Self.weekdays.count] }
    var usual = planned.standing
    usual.ahead = "\(Self.days)d"
    usual.hours = Self.weekdays.filter { !cheapDays.contains($0) }.joined(separator: ", ")
    var cheap = usual
    cheap.hours = cheapDays.joined(separator: ", ")
    cheap.price = Decimal.format(micros: price(Self.cheapPercentage, percentOf: planned.machine.priceMicros))
    return [usual, cheap]
  }

  /// A bid for one GPU of each class on each day after today.
  func bids(among machines: [MachineOffer], seed: UInt64) -> [OrderRequest] {
    var generator = SplitMix64(seed: seed)
    let lowestPrices = Dictionary(machines.map { ($0.gpuClass, $0.priceMicros) }, uniquingKeysWith: min)
    let midnights = (1...Self.days).compactMap {
      calendar.date(byAdding: .day, value: $0, to: calendar.startOfDay(for: start))
    }
    return zip(midnights, midnights.dropFirst()).flatMap { dayStart, dayEnd in
      lowestPrices.sorted { $0.key < $1.key }.map { gpuClass, lowest in
        let priceMicros = price(generator.uniform(in: Self.bidPercentages), percentOf: lowest)
        var bid = OrderRequest(side: .bid, gpuClasses: [gpuClass], gpus: 1, priceMicros: priceMicros)
        bid.startMs = Timestamp(dayStart)
        bid.endMs = Timestamp(dayEnd)
        bid.durationMs = Self.bidMilliseconds
        return bid
      }
    }
  }

  private func price(_ percentage: Int64, percentOf micros: Int64) -> Int64 {
    let tick = genesis.limits.priceTickMicros
    return micros * percentage / 100 / Self.priceStepMicros * Self.priceStepMicros / tick * tick
  }
}
