import Market
import NodeCrypto

/// A bid to price without placing it. It has the fields of an `OrderRequest`, and the price limit is optional.
public struct QuoteRequest: Codable, Hashable, Sendable {
  /// Class ids, or ``OrderRequest/anyClass`` alone.
  public var gpuClasses: [String]
  /// GPUs wanted.
  public var gpus: Int64
  /// How long the GPUs are needed, in milliseconds.
  public var durationMs: TimeSpan?
  /// The limit in micro-units per GPU-hour.
  public var priceMicros: Int64?
  /// The earliest start. Defaults to now.
  public var startMs: Timestamp?
  /// The latest end.
  public var endMs: Timestamp?
  /// The latest end as a span from the earliest start, in milliseconds (instead of `end_ms`).
  public var withinMs: TimeSpan?
  /// The fewest GPUs in one trade. Default: 1 with `split`, else all of them.
  public var minimumGpus: Int64?
  /// Whether all GPUs must come from one offer.
  public var allOrNone: Bool?
  /// Whether the bid may buy pieces from several offers.
  public var split: Bool?
  /// Whether the pieces of a `split` bid may be delivered at different times. Default: all at the same time.
  public var apart: Bool?
  /// The requirements for the machine and its provider.
  public var requirements: RequirementsDocument?
  /// `true` uses the orders that have arrived while the node is catching up, instead of waiting for the whole market. A
  /// better price may be missing.
  @OmittedIfFalse public var partialMarket: Bool = false
  /// `true` also quotes chains: adjacent offers of one provider, which `POST /v1/purchases` buys together.
  @OmittedIfFalse public var chains: Bool = false

  /// A bid with only what every quote needs.
  public init(gpuClasses: [String], gpus: Int64) {
    self.gpuClasses = gpuClasses
    self.gpus = gpus
  }
}

/// The current cost of a bid. A quote reserves nothing. It repeats the bid after rounding and defaults.
public struct QuoteDocument: Codable, Hashable, Sendable {
  /// The hours that a chain takes from one offer.
  public struct Part: Codable, Hashable, Sendable {
    /// The offer's id.
    public var offer: OrderID
    /// When the part starts.
    public var startMs: Timestamp
    /// When it ends.
    public var endMs: Timestamp
    /// The offer's price in micro-units per GPU-hour.
    public var priceMicros: Int64
    /// What the part costs, in micro-units.
    public var totalMicros: Int64

    /// The hours of a piece from one offer.
    public init(_ piece: Piece) {
      offer = piece.offer
      startMs = piece.startMs
      endMs = piece.endMs
      priceMicros = piece.priceMicros
      totalMicros = piece.totalMicros
    }
  }

  /// The GPUs of a plan that come from one offer, or from one chain.
  public struct Piece: Codable, Hashable, Sendable {
    /// The offer's id.
    public var offer: OrderID
    /// The offer's owner.
    public var provider: NodeID
    /// The provider's public record.
    public var providerRecord: RecordDocument
    /// The resources that come with the GPUs of this piece. Nil if unknown.
    public var machine: MachineDocument?
    /// The provider's terms. Nil if they are unknown.
    public var terms: ProviderTermsDocument?
    /// The name in the provider's profile. Anybody can take any name, so show it only with the id.
    public var providerName: String?
    /// How the buyer would get access to the machine. `worker`: the provider's worker gives you a shell. `by_hand`: the
    /// provider runs no worker, and hands the machine over manually. `unknown`: the provider cannot be dialled, and its
    /// profile shows no worker; after a trade, it dials you or connects through a relay. `unreachable`: the provider
    /// cannot be dialled and has no relay, and no peer has been able to dial you.
    public var delivery: DeliveryOutlook?
    /// How shells and files would travel; nil if that is not known.
    public var path: PathDocument?
    /// How this node's last lease with that provider has failed, within the last day.
    public var providerFailure: ProviderFailure?
    /// Your balance with the provider, and the credit that it gives you.
    public var account: AccountDocument?
    /// The deposit that placing the bid makes first. It is the same for all pieces of one provider in a plan, so count
    /// it once. Present when the provider requires cover and takes deposits on the chain of this node's wallet.
    public var deposit: DepositDocument?
    /// How long the provider holds these hours if they are not covered. Nil when they start before that.
    public var coverWithinMs: TimeSpan?
    /// For how long after the purchase a booking is free to cancel. Nil when it starts before that.
    public var freeToCancelMs: TimeSpan?
    /// What ending such a booking costs at its start, in micro-units.
    public var commitmentMicros: Int64?
    /// The saving and the risk of interruptible hours. Nil for firm hours.
    public var interruptible: InterruptibleDocument?
    /// How long after its start a firm lease may wait for an interruptible one to leave. The wait is not billed.
    public var waitMs: TimeSpan?
    /// The offer's class.
    public var gpuClass: String
    /// GPUs in each slot of the lease.
    public var gpus: Int64
    /// Start of the lease.
    public var startMs: Timestamp
    /// End of the lease.
    public var endMs: Timestamp
    /// The offer's price in micro-units per GPU-hour.
    public var priceMicros: Int64
    /// The price of the whole lease, in micro-units.
    public var totalMicros: Int64
    /// The parts of a chain, the earliest first. `offer` is then that of the first, and `price_micros` the highest.
    public var parts: [Part]?

    public init(
      offer: OrderID, provider: NodeID, providerRecord: RecordDocument, gpuClass: String, gpus: Int64,
      startMs: Timestamp,
      endMs: Timestamp, priceMicros: Int64, totalMicros: Int64
    ) {
      self.offer = offer
      self.provider = provider
      self.providerRecord = providerRecord
      self.gpuClass = gpuClass
      self.gpus = gpus
      self.startMs = startMs
      self.endMs = endMs
      self.priceMicros = priceMicros
      self.totalMicros = totalMicros
    }
  }

  /// One way to fill the bid.
  public struct Plan: Codable, Hashable, Sendable {
    /// The GPUs in the plan, which may be fewer than requested.
    public var gpus: Int64
    /// The total cost of all pieces, in micro-units.
    public var totalMicros: Int64
    /// When the first lease starts. Nil if the plan is empty.
    public var startMs: Timestamp?
    /// When the last lease ends. Nil if the plan is empty.
    public var endMs: Timestamp?
    /// The pieces, in the order in which they would be bought.
    public var pieces: [Piece]

    /// The plan that the given pieces make.
    public init(pieces: [Piece]) {
      gpus = pieces.reduce(0) { $0 + $1.gpus }
      // Each total fits 63 bits, but their sum may not.
      totalMicros = pieces.reduce(0) { sum, piece in
        let (total, overflow) = sum.addingReportingOverflow(piece.totalMicros)
        return overflow ? .max : total
      }
      startMs = pieces.map(\.startMs).min()
      endMs = pieces.map(\.endMs).max()
      self.pieces = pieces
    }
  }

  /// Acceptable class ids.
  public var gpuClasses: [String]
  /// GPUs wanted.
  public var gpus: Int64
  /// How long the GPUs are needed.
  public var durationMs: TimeSpan
  /// The earliest start.
  public var startMs: Timestamp
  /// The latest end.
  public var endMs: Timestamp
  /// The limit in micro-units per GPU-hour. Nil when the request gives none.
  public var priceMicros: Int64?
  /// The fewest GPUs in one trade.
  public var minimumGpus: Int64
  /// The bid's requirements.
  public var requirements: RequirementsDocument?
  /// The currency's code.
  public var currency: String
  /// How much of the bid can be filled now: `all`, `part` or `none`.
  public var available: String
  /// The plan with the lowest price.
  public var cheapest: Plan
  /// The plan with the earliest start.
  public var soonest: Plan
  /// How much more the soonest plan costs than the cheapest, in micro-units. Nil unless both have the same number of
  /// GPUs.
  public var waitingSavesMicros: Int64?
  /// How much later the cheapest plan starts than the soonest, in milliseconds. Present together with
  /// `waiting_saves_micros`.
  public var waitingMs: TimeSpan?

  /// A quote with two plans; the fields that compare them are worked out here.
  public init(
    gpuClasses: [String], gpus: Int64, durationMs: TimeSpan, startMs: Timestamp, endMs: Timestamp, priceMicros: Int64?,
    minimumGpus: Int64, requirements: RequirementsDocument?, currency: String, cheapest: Plan, soonest: Plan
  ) {
    self.gpuClasses = gpuClasses
    self.gpus = gpus
    self.durationMs = durationMs
    self.startMs = startMs
    self.endMs = endMs
    self.priceMicros = priceMicros
    self.minimumGpus = minimumGpus
    self.requirements = requirements
    self.currency = currency
    self.cheapest = cheapest
    self.soonest = soonest
    let most = max(cheapest.gpus, soonest.gpus)
    available = most == 0 ? "none" : most < gpus ? "part" : "all"
    if cheapest.gpus == soonest.gpus, let late = cheapest.startMs, let early = soonest.startMs {
      waitingSavesMicros = soonest.totalMicros - cheapest.totalMicros
      waitingMs = late - early
    }
  }
}

/// What a class's orders add up to, by delivery hour: `GET /v1/depth?gpu_class=ID&hours=N`.
public struct DepthDocument: Codable, Hashable, Sendable {
  /// The orders at one price.
  public struct Level: Codable, Hashable, Sendable {
    /// Micro-units per GPU-hour.
    public var priceMicros: Int64
    /// GPUs offered or wanted at it.
    public var gpus: Int64
    /// The number of orders at this price.
    public var orders: Int

    /// A price with what is offered or wanted at it.
    public init(priceMicros: Int64, gpus: Int64, orders: Int) {
      self.priceMicros = priceMicros
      self.gpus = gpus
      self.orders = orders
    }
  }

  /// One delivery hour, or a comparable period in a market with shorter or longer slots.
  public struct Hour: Codable, Hashable, Sendable {
    /// When it begins.
    public var startMs: Timestamp
    /// When it ends.
    public var endMs: Timestamp
    /// The GPUs that are free for the whole period.
    public var gpusOffered: Int64
    /// The lowest ask in micro-units per GPU-hour. Nil when nothing is offered.
    public var bestOfferMicros: Int64?
    /// The cost of the requested number of GPUs for the whole period, in micro-units. Nil if fewer are offered.
    public var costMicros: Int64?
    /// The GPUs wanted by bids whose windows overlap the period.
    public var gpusWanted: Int64
    /// The highest limit in micro-units per GPU-hour. Nil when nothing is wanted.
    public var bestBidMicros: Int64?
    /// The best 10 price levels of the offers, the lowest first.
    public var offers: [Level]
    /// The best 10 price levels of the bids, the highest first.
    public var bids: [Level]

    /// An hour with all levels of both sides, the best first.
    ///
    /// - Parameter size: how many GPUs to price.
    public init(startMs: Timestamp, endMs: Timestamp, offers: [Level], bids: [Level], size: Int64) {
      self.startMs = startMs
      self.endMs = endMs
      gpusOffered = offers.reduce(0) { $0 + $1.gpus }
      bestOfferMicros = offers.first?.priceMicros
      costMicros = Self.cost(of: size, seconds: (endMs - startMs).seconds, offers)
      gpusWanted = bids.reduce(0) { $0 + $1.gpus }
      bestBidMicros = bids.first?.priceMicros
      self.offers = Array(offers.prefix(DepthDocument.maximumLevels))
      self.bids = Array(bids.prefix(DepthDocument.maximumLevels))
    }

    private static func cost(of size: Int64, seconds: Int64, _ offers: [Level]) -> Int64? {
      var missing = size
      var cost: Int64 = 0
      for level in offers where missing > 0 {
        let taken = min(missing, level.gpus)
        guard let part = Price(micros: level.priceMicros).total(gpus: taken, seconds: seconds) else { return nil }
        let (sum, overflow) = cost.addingReportingOverflow(part.micros)
        guard !overflow else { return nil }
        cost = sum
        missing -= taken
      }
      return missing == 0 ? cost : nil
    }
  }

  /// The most levels of each side in one row.
  public static let maximumLevels = 10
  /// How many GPUs to price when the request names no number.
  public static let defaultGpus: Int64 = 8

  /// The class.
  public var gpuClass: String
  /// The length of a row in milliseconds; the first one is shorter when its hour has begun.
  public var rowMs: TimeSpan
  /// The number of GPUs that each row prices.
  public var gpus: Int64
  /// The rows, from now on.
  public var hours: [Hour]

  public init(gpuClass: String, rowMs: TimeSpan, gpus: Int64, hours: [Hour]) {
    self.gpuClass = gpuClass
    self.rowMs = rowMs
    self.gpus = gpus
    self.hours = hours
  }
}

extension API {
  /// Prices a bid without placing it.
  public static let quote = APIRoute<QuoteRequest, QuoteDocument>(.post, "quote", access: .token, need: .book)
  /// The depth of one `gpu_class` by delivery hour.
  public static let depth = APIRoute<NoBody, DepthDocument>(.get, "depth", access: .token, need: .book)
}
