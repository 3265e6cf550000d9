import Market
import NodeAPI

/// All that prices and idle work follow from: policy, machine, tariff and market.
package struct Situation: Sendable {
  package let genesis: Genesis
  package let calendar: LocalCalendar
  package var offers: [StandingOffer] = []
  /// The worker's GPUs; nil without a worker.
  package var machine: [GPUClassIndex: Int64]?
  /// The machines of the cluster, whose sum is ``machine``; nil without a cluster.
  package var cluster: [MachineName: PlannedMachine]?
  /// Of one machine of a cluster: the positions of the standing offers that apply to it, in the order of their rank.
  var applicableOffers: [Int]?
  /// Nil when the owner has given none.
  package var tariff: Tariff?
  /// The most that a GPU of a class was measured to draw under load.
  package var watts: [GPUClassIndex: Int64] = [:]
  /// The same at idle work.
  package var idleWatts: [GPUClassIndex: Int64] = [:]
  /// What the rest of the machine draws for each GPU that works.
  package var overheadWatts: Int64 = 0
  package var idleEarnings = IdleEarnings()
  package var minimumPrices: [GPUClassIndex: Price] = [:]
  package var attributes = Attributes()
  /// The prices that follow the index, by ``Share/priceName``.
  package var followed: [String: FollowedPrice] = [:]
  /// False while the node is catching up, when the index would come from only some of the trades.
  package var hasRecentPrices = true
  /// The end of the power event; in the past without one.
  package var shedUntil = Timestamp.zero

  package init(genesis: Genesis, calendar: LocalCalendar) {
    self.genesis = genesis
    self.calendar = calendar
  }

  /// What the standing offers have of each class, in their order.
  var shares: [Share] {
    guard cluster == nil else { return clusterShares }
    var shares: [Share] = []
    for position in applicableOffers ?? offers.indices.filter({ offers[$0].machines == nil }) {
      let offer = offers[position]
      var rest = offer.gpus ?? .max
      for gpuClass in offer.gpuClass.map({ [$0] }) ?? machine?.keys.sorted() ?? [] {
        guard let there = machine.map({ $0[gpuClass] }) ?? offer.gpus, case let gpus = min(rest, there), gpus > 0 else {
          continue
        }
        rest -= gpus
        let number = applicableOffers == nil ? shares.count { $0.id.gpuClass == gpuClass } : position
        let id = Share.ID(gpuClass: gpuClass, number: number)
        shares.append(Share(id: id, offer: offer, gpus: gpus))
      }
    }
    return shares
  }

  /// The classes that standing offers sell.
  package var soldClasses: [GPUClassIndex] { Set(shares.map(\.id.gpuClass)).sorted() }

  /// Whether a standing offer would sell GPUs of a class, if a machine had any.
  package func maySell(_ gpuClass: GPUClassIndex) -> Bool {
    offers.contains { $0.gpuClass == nil || $0.gpuClass == gpuClass }
  }

  /// How many GPUs each share of one class has in a period: those that the ones before it leave.
  func gpus(of shares: [Share], in period: Period) -> [Int64] {
    var rest = shares.first.flatMap { machine?[$0.id.gpuClass] } ?? .max
    return shares.map { share in
      let gpus = share.offer.hours.contains(minute: period.minuteOfWeek) ? min(rest, share.gpus) : 0
      rest -= gpus
      return gpus
    }
  }

  /// How many GPUs of a class the owner lets the standing offers have at a moment.
  package func allottedGPUs(of gpuClass: GPUClassIndex, at time: Timestamp) -> Int64 {
    gpus(of: shares.filter { $0.id.gpuClass == gpuClass }, in: periods(in: time..<time + 1)[0]).reduce(0, +)
  }

  /// Cuts a time at each full hour, and wherever hours, tariff or power event begin or end.
  func periods(in times: Range<Timestamp>) -> [Period] {
    let edges = Set((offers.map(\.hours) + (tariff?.rates.map(\.hours) ?? [])).flatMap(\.edges)).sorted()
    var periods: [Period] = []
    var time = times.lowerBound
    while time < times.upperBound {
      let minute = calendar.minuteOfWeek(at: time)
      let minutes = (edges.first { $0 > minute % 60 } ?? 60) - minute % 60
      let step = tariff?.curve.step(from: time)?.times
      let next = time.roundedDown(to: .minute) + .minute * Int64(minutes)
      let end = [step?.lowerBound, step?.upperBound, shedUntil, times.upperBound].compactMap { $0 }
        .filter { $0 > time }.reduce(next, min)
      periods.append(
        Period(
          times: time..<end, minuteOfWeek: minute, kWhMicros: tariff?.price(at: time, calendar: calendar),
          isShed: time < shedUntil))
      time = end
    }
    return periods
  }

  /// What a GPU draws with its part of the machine; its board power counts until it is measured.
  func draw(of gpuClass: GPUClassIndex, isIdle: Bool = false) -> Int64 {
    ((isIdle ? idleWatts : watts)[gpuClass] ?? genesis.gpuClass(at: gpuClass).boardPowerWatts) + overheadWatts
  }

  /// What power costs for a GPU-hour.
  func cost(of gpuClass: GPUClassIndex, in period: Period, isIdle: Bool = false) -> Int64? {
    period.kWhMicros?.scaled(by: draw(of: gpuClass, isIdle: isIdle) * 1000)
  }

  /// Work without a figure is not done for money, and always pays.
  func idleWorkPays(on gpuClass: GPUClassIndex, in period: Period) -> Bool {
    guard tariff != nil, let earned = idleEarnings[gpuClass] else { return true }
    return cost(of: gpuClass, in: period, isIdle: true).map { $0 < earned } ?? false
  }

  /// How many GPUs of a class do idle work when none is leased. The owner keeps those that standing offers leave out.
  func idleGPUs(of gpuClass: GPUClassIndex, shares: [Share], in period: Period) -> Int64 {
    guard !period.isShed, idleWorkPays(on: gpuClass, in: period) else { return 0 }
    return shares.isEmpty ? machine?[gpuClass] ?? 0 : gpus(of: shares, in: period).reduce(0, +)
  }

  /// The same at a moment, for each class of the machine.
  package func idleGPUs(at time: Timestamp) -> [GPUClassIndex: Int64] {
    let (period, shares) = (periods(in: time..<time + 1)[0], Dictionary(grouping: shares, by: \.id.gpuClass))
    return (machine ?? [:]).keys.reduce(into: [:]) { $0[$1] = idleGPUs(of: $1, shares: shares[$1] ?? [], in: period) }
  }
}

/// The GPUs of one class that one standing offer sells.
struct Share: Sendable {
  struct ID: Hashable {
    let gpuClass: GPUClassIndex
    /// Its position among the shares of the class. In a cluster it is the position of its standing offer, which is the
    /// same for all machines.
    let number: Int
  }

  let id: ID
  let offer: StandingOffer
  let gpus: Int64

  /// Stays the same for as long as the owner leaves the price alone.
  var priceName: String { "\(id.gpuClass.position) \(offer.document.price)" }
}

/// A time in which nothing that a price follows from changes.
struct Period {
  let times: Range<Timestamp>
  let minuteOfWeek: Int
  let kWhMicros: Int64?
  let isShed: Bool
}
