import Market
import WorkerProtocol

/// A standing offer, as written in `config.yaml`.
public struct StandingOfferDocument: Codable, Hashable, Sendable {
  /// The price of hours that are not for sale.
  public static let noPrice = "none"
  /// The notice of interruptible hours, unless another is stated.
  public static let usualNotice = "2m"

  /// `all`, a number, a class, or a number and a class.
  public var gpus: String
  /// Such as `2.10`, `index - 3%` or `cost + 15%`. `none` sells no firm hours.
  public var price: String
  /// The price of the same hours as interruptible ones, such as `1.05` or `50%` of the firm price.
  public var interruptible: String?
  /// The notice before an interruption. Defaults to `2m`.
  public var notice: String?
  /// The minimum price, such as `1.50`, `cost` or `1.50 and cost`.
  public var least: String?
  /// How far ahead hours are on sale. Defaults to `7d`.
  public var ahead: String?
  /// Such as `22:00-08:00, Sat, Sun`, by the node's local clock. Defaults to all hours.
  public var hours: String?
  /// The shortest lease. Defaults to one slot.
  public var shortest: String?
  /// The fewest GPUs in a lease; nil for any number.
  public var smallest: String?
  /// Where the GPUs are, such as `EU-FR`.
  public var region: String?
  /// The machines of a cluster that it sells, with commas between them. Defaults to all.
  public var machines: String?

  /// One with the fields that are always there.
  public init(gpus: String, price: String) {
    self.gpus = gpus
    self.price = price
  }
}

/// A change to the standing offers in `config.yaml`. An empty request reads the file again.
public struct StandingRequest: Codable, Hashable, Sendable {
  /// All standing offers, in the place of those that there are.
  public var offers: [StandingOfferDocument]?
  /// Adds a standing offer. It replaces the one given in `remove`, or one for the same GPUs, hours and region.
  public var set: StandingOfferDocument?
  /// The number of the standing offer to remove, starting at 1.
  public var remove: Int?
  /// The setting `power.price`; empty to remove it.
  public var powerPrice: String?
  /// The setting `idle.earns`; empty to remove it.
  public var idleEarns: String?
  /// Whether to preview the resulting offers and what they would have earned, without changing anything.
  @OmittedIfFalse public var dryRun: Bool = false

  /// One that states nothing.
  public init() {}
}

/// The machine's schedule for the next week, with the reasons for it.
public struct StandingDocument: Codable, Hashable, Sendable {
  /// The standing offers.
  public var offers: [StandingOfferDocument]
  /// The setting `power.price`.
  public var powerPrice: String?
  /// The setting `idle.earns`.
  public var idleEarns: String?
  /// The week of each class.
  public var classes: [ClassWeekDocument]
  /// The cost and earnings since local midnight, by use.
  public var today: [DaySumDocument]
  /// The last 30 days by the node's clock, ending with today.
  public var days: [EarnedDayDocument]?
  /// Problems that keep the node from following its settings.
  public var troubles: [String]
  /// `true` while open offers neither trade nor change, as during a restart of the worker.
  @OmittedIfFalse public var awaitsWorker: Bool = false
  /// The current power event.
  public var shed: ShedReportDocument?
  /// The machines by name, if the worker runs a cluster.
  public var machines: [ClusterMachineDocument]?
  /// The result of a dry run.
  public var dryRun: DryRunDocument?

  /// One with the fields that are always there.
  public init(
    offers: [StandingOfferDocument], classes: [ClassWeekDocument], today: [DaySumDocument], troubles: [String]
  ) {
    self.offers = offers
    self.classes = classes
    self.today = today
    self.troubles = troubles
  }
}

/// The next week of the GPUs of one class.
public struct ClassWeekDocument: Codable, Hashable, Sendable {
  /// The class.
  public var gpuClass: String
  /// The number of GPUs.
  public var gpus: Int64
  /// What each GPU is doing now, leased ones first. Empty without a worker, and for a cluster.
  public var devices: [GPUUseDocument]
  /// Consecutive periods that cover the week.
  public var hours: [PlannedHoursDocument]

  /// One with the fields that are always there.
  public init(gpuClass: String, gpus: Int64, devices: [GPUUseDocument], hours: [PlannedHoursDocument]) {
    self.gpuClass = gpuClass
    self.gpus = gpus
    self.devices = devices
    self.hours = hours
  }
}

/// A period in which a class's schedule and price are constant.
public struct PlannedHoursDocument: Codable, Hashable, Sendable {
  /// Its start.
  public var startMs: Timestamp
  /// The end of the period.
  public var endMs: Timestamp
  /// GPUs that are sold.
  public var sold: Int64
  /// GPUs that are on sale.
  public var onSale: Int64
  /// GPUs that do idle work unless they are sold.
  public var idle: Int64
  /// The lowest price of those on sale.
  public var priceMicros: Int64?
  /// What power costs for a GPU-hour under load.
  public var costMicros: Int64?
  /// How the price was calculated, or why there is none.
  public var why: String

  /// One with the fields that are always there.
  public init(startMs: Timestamp, endMs: Timestamp, sold: Int64, onSale: Int64, idle: Int64, why: String) {
    self.startMs = startMs
    self.endMs = endMs
    self.sold = sold
    self.onSale = onSale
    self.idle = idle
    self.why = why
  }
}

/// What GPUs have earned and cost in one use.
public struct DaySumDocument: Codable, Hashable, Sendable {
  /// `lease`, `idle` or `off`.
  public var use: String
  /// The GPU time.
  public var gpuSeconds: Int64
  /// The energy.
  public var joules: Int64
  /// What the energy has cost, as far as its price is known.
  public var costMicros: Int64
  /// For leases, the sales that both parties have signed, without tax. For idle work, an estimate from the owner's
  /// settings.
  public var earnedMicros: Int64

  /// One with the fields that are always there.
  public init(use: String, gpuSeconds: Int64, joules: Int64, costMicros: Int64, earnedMicros: Int64) {
    self.use = use
    self.gpuSeconds = gpuSeconds
    self.joules = joules
    self.costMicros = costMicros
    self.earnedMicros = earnedMicros
  }
}

/// What a node has earned on one day.
public struct EarnedDayDocument: Codable, Hashable, Sendable {
  /// The day's local midnight.
  public var startMs: Timestamp
  /// What both sides have signed, without tax.
  public var earnedMicros: Int64

  public init(startMs: Timestamp, earnedMicros: Int64) {
    self.startMs = startMs
    self.earnedMicros = earnedMicros
  }
}

/// A preview of what standing offers would do.
public struct DryRunDocument: Codable, Hashable, Sendable {
  /// What would be in the book now.
  public var offers: [PlannedOfferDocument]
  /// The last week's trades in their classes.
  public var marketTrades: Int
  /// The trades for which these GPUs were free at the same or a lower price.
  public var trades: Int
  /// The GPU time that those trades would have bought.
  public var gpuSeconds: Int64
  /// What they would have paid, at the standing offers' prices.
  public var earnedMicros: Int64
  /// How the day-ahead prices were read; absent without any, or if they were refused.
  public var priceFile: PriceFileDocument?
  /// The parts of the week whose trades the node may have missed.
  public var unknownPeriods: [UnknownPeriodDocument]?
  /// A sentence about each price that is far from those in the market. Nil if there is none.
  public var warnings: [String]?

  /// One with the fields that are always there.
  public init(offers: [PlannedOfferDocument], marketTrades: Int, trades: Int, gpuSeconds: Int64, earnedMicros: Int64) {
    self.offers = offers
    self.marketTrades = marketTrades
    self.trades = trades
    self.gpuSeconds = gpuSeconds
    self.earnedMicros = earnedMicros
  }
}

/// An offer that a standing offer would place.
public struct PlannedOfferDocument: Codable, Hashable, Sendable {
  /// `true` for an interruptible offer.
  @OmittedIfFalse public var interruptible: Bool = false
  /// The class.
  public var gpuClass: String
  /// How many GPUs.
  public var gpus: Int64
  /// The window's start.
  public var startMs: Timestamp
  /// The end of the period.
  public var endMs: Timestamp
  /// The price per GPU-hour.
  public var priceMicros: Int64

  /// One with the fields that are always there.
  public init(gpuClass: String, gpus: Int64, startMs: Timestamp, endMs: Timestamp, priceMicros: Int64) {
    self.gpuClass = gpuClass
    self.gpus = gpus
    self.startMs = startMs
    self.endMs = endMs
    self.priceMicros = priceMicros
  }
}

extension API {
  /// The standing offers and their plan.
  public static let standing = APIRoute<NoBody, StandingDocument>(.get, "standing")
  /// Changes a standing offer.
  public static let changeStanding = APIRoute<StandingRequest, StandingDocument>(
    .post, "standing", repetition: .atMostOnce)
}
