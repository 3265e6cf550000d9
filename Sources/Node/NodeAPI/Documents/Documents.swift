import Market
import NodeCrypto

/// The JSON documents of the node's API, field for field. On the wire the names are in snake case (``NodeJSON``).
/// Money is in micro-units of the market's currency, times are milliseconds since the Unix epoch.

/// One market as its genesis file fixes it: `GET /v1/network`.
public struct NetworkDocument: Codable, Hashable, Sendable {
  /// A GPU class: a standard model in which orders are placed.
  public struct GPUClassDocument: Codable, Hashable, Sendable {
    /// The class's id, such as `h100-sxm-80g`.
    public var id: String
    /// The manufacturer.
    public var vendor: String
    /// The maker's model name.
    public var model: String
    /// How the board is attached.
    public var interface: String
    /// Video memory of one GPU in MiB.
    public var vramMib: Int64
    /// The maximum power draw of one board, in watts.
    public var boardPowerWatts: Int64

    public init(
      id: String, vendor: String, model: String, interface: String, vramMib: Int64, boardPowerWatts: Int64
    ) {
      self.id = id
      self.vendor = vendor
      self.model = model
      self.interface = interface
      self.vramMib = vramMib
      self.boardPowerWatts = boardPowerWatts
    }
  }

  /// The network id in hexadecimal.
  public var id: String
  /// The network's name.
  public var name: String
  /// The currency's code.
  public var currency: String
  /// The length of a slot in milliseconds.
  public var slotMs: TimeSpan
  /// The GPU classes.
  public var gpuClasses: [GPUClassDocument]
  /// Prices must be multiples of this amount, in micro-units per GPU-hour.
  public var priceTickMicros: Int64
  /// An order's `gpus` and `minimum_gpus` must be multiples of this number.
  public var lotGpus: Int64
  /// True if the market takes its classes from the catalogue, so that updates add more. Nil otherwise.
  @OmittedIfFalse public var hasCatalogue: Bool = false
  /// The format of the market's network file, such as `p2pnode-network-v3`.
  public var format: String?
  /// How far ahead an order may reach.
  public var horizonMs: TimeSpan?

  public init(
    id: String, name: String, currency: String, slotMs: TimeSpan, gpuClasses: [GPUClassDocument],
    priceTickMicros: Int64 = 1, lotGpus: Int64 = 1
  ) {
    self.id = id
    self.name = name
    self.currency = currency
    self.slotMs = slotMs
    self.gpuClasses = gpuClasses
    self.priceTickMicros = priceTickMicros
    self.lotGpus = lotGpus
  }
}

/// A provider's description of its machine. Every field is optional.
public struct AttributesDocument: Codable, Hashable, Sendable {
  /// A continent (`AF`, `AN`, `AS`, `EU`, `NA`, `OC`, `SA`), or a continent and an ISO 3166-1 country, such as `EU-FR`.
  /// The node expands `FR` to `EU-FR` and `UK` to `EU-GB`.
  public var region: String?
  /// How the GPUs are connected: `pcie`, `nvlink`, `xgmi`, `infiniband` or `roce`.
  public var interconnect: String?
  /// The driver's version.
  public var driver: String?
  /// The maximum power draw of one GPU, in watts.
  public var wattsPerGpu: Int64?
  /// Grams of CO2 per kWh of the site's power.
  public var gco2PerKwh: Int64?
  /// The video memory of one GPU in MiB, if it differs from its class.
  public var vramMib: Int64?
  /// The attributes that the provider's node read from the hardware: any of `region`, `interconnect`, `driver`,
  /// `watts`, `co2` and `vram`. The others are declared by the owner.
  public var probed: [String]?
  /// The notice before an interruption. Nil in a firm offer. Only standing offers set it.
  public var interruptionNoticeMs: TimeSpan?

  /// Attributes that say nothing yet.
  public init() {}
}

/// A bid's requirements for the machine and its provider. Every field is optional. An offer that does not state a
/// required attribute does not match. Cores, memory, disk, bandwidth, driver and CUDA are checked against providers'
/// profiles, and if no provider qualifies, the request fails with the reason.
public struct RequirementsDocument: Codable, Hashable, Sendable {
  /// Acceptable regions; a continent accepts its countries.
  public var regions: [String]?
  /// The required interconnect.
  public var interconnect: String?
  /// The most watts per GPU.
  public var maximumWattsPerGpu: Int64?
  /// The most grams of CO2 per kWh.
  public var maximumGco2PerKwh: Int64?
  /// The minimum video memory of one GPU, in MiB. If an offer states none, the value of its class applies.
  public var minimumVramMib: Int64?
  /// The minimum number of processor cores in a lease. The node replaces this field and the next five with `providers`,
  /// the 16 cheapest that qualify now, so they appear only in the response to the request.
  public var minimumCores: Int64?
  /// The minimum main memory of a lease, in MiB.
  public var minimumMemoryMib: Int64?
  /// The minimum disk space of a lease, in MiB.
  public var minimumDiskMib: Int64?
  /// The minimum download bandwidth of the provider's site, in Mbit/s.
  public var minimumDownloadMbps: Int64?
  /// The oldest acceptable driver, such as 570.
  public var minimumDriver: String?
  /// The CUDA version that the driver must support, such as 12.8.
  public var minimumCuda: String?
  /// What each GPU must be promised to do.
  public var minimumSpeed: MachineSpeed?
  /// In a request: figures as people type them, such as `{"ram": "64g"}`, by the names in `GET /v1/requirements`. The
  /// response has them in the `minimum_` fields.
  public var atLeast: [String: String]?
  /// Whether each demanded attribute and figure must be one that the provider's node read from the machine.
  public var probedOnly: Bool?
  /// The only acceptable providers, up to 16: node ids, or in a request the first digits (at least 4) of nodes that
  /// this node already knows. Responses have the full ids.
  public var providers: [String]?
  /// Up to 16 providers that are not acceptable, named like `providers`.
  public var excludedProviders: [String]?
  /// The fewest settled trades in the provider's public record.
  public var minimumSettledTrades: Int64?
  /// The highest `failure_percent` in the provider's public record, from 0 to 100.
  public var maximumFailurePercent: Int64?
  /// `true` buys interruptible hours, and no firm ones.
  public var interruptible: Bool?
  /// The shortest acceptable notice before an interruption. Defaults to 30 seconds.
  public var minimumNoticeMs: TimeSpan?

  /// Requirements that demand nothing yet.
  public init() {}
}

/// An order to place. By default, an offer starts now, and a bid may be delivered within one day or within its
/// duration, whichever is longer. An order's window is the period in which the GPUs can be delivered. The node refuses
/// these combinations:
///
/// - `ioc` or `fok` with `expiry_ms` or `post_only`, and `gtc` with `expiry_ms`
/// - a `fok` or `all_or_none` offer whose `minimum_gpus` or `minimum_ms` is less than the whole offer
/// - a bid with all three of `all_or_none`, `split` and `post_only`
/// - `split: false` with `minimum_gpus` below `gpus`, and `apart` without `split`
/// - `providers` with `excluded_providers`
public struct OrderRequest: Codable, Hashable, Sendable {
  /// `offer` or `bid`.
  public var side: OrderDocument.Side
  /// Class ids: one for an offer, one or more for a bid, or `any` alone for all of the network's.
  public var gpuClasses: [String]
  /// GPUs for sale or wanted, a multiple of the market's `lot_gpus`.
  public var gpus: Int64
  /// The limit in micro-units per GPU-hour, a multiple of the market's `price_tick_micros`.
  public var priceMicros: Int64
  /// The length of an offer's window, or how long a bid needs the GPUs, in milliseconds. Required for a bid.
  public var durationMs: TimeSpan?
  /// Start of an offer's window, or a bid's earliest start. Defaults to now, or for an all-or-none offer to the first
  /// slot in which a trade could start.
  public var startMs: Timestamp?
  /// End of an offer's window (instead of a duration), or a bid's latest end.
  public var endMs: Timestamp?
  /// A bid's latest end as a span from the earliest start, in milliseconds (instead of `end_ms`).
  public var withinMs: TimeSpan?
  /// The fewest GPUs in one trade. Default: 1 for an offer and for a bid with `split`, all of them for another bid.
  public var minimumGpus: Int64?
  /// The shortest lease an offer sells, in milliseconds. Defaults to one slot.
  public var minimumMs: TimeSpan?
  /// When the order expires, no later than the end of the window. Defaults to the time when it can no longer be filled.
  public var expiryMs: Timestamp?
  /// `gtc` stays open until the order is filled, is cancelled or can no longer be filled. `gtt` stays open until
  /// `expiry_ms`. `ioc` trades what it can immediately and cancels the remainder. `fok` trades in full immediately or
  /// not at all. Defaults to `gtt` with `expiry_ms`, otherwise to `gtc`. A split `fok` bid can use several offers.
  public var timeInForce: String?
  /// Whether the order never takes an existing order. It is refused if it would match immediately, and cancelled if it
  /// would have to take one later.
  public var postOnly: Bool?
  /// Whether all GPUs trade at once or none do. An offer must also sell its whole window. A split bid can still buy
  /// from several offers in one purchase.
  public var allOrNone: Bool?
  /// Whether a bid may buy pieces from several offers, all for the same hours. Pieces that are available at the same
  /// moment form one atomic purchase. Without `split` or `minimum_gpus`, all GPUs come from one offer.
  public var split: Bool?
  /// Whether the pieces of a `split` bid may be delivered at different times. Default: all at the same time.
  public var apart: Bool?
  /// An offer's machine.
  public var attributes: AttributesDocument?
  /// A bid's requirements.
  public var requirements: RequirementsDocument?
  /// The id of a rented lease to continue, with the same machine and files. Needed only if several leases qualify.
  /// `none` asks for a new machine.
  public var extends: String?
  /// Of an offer: the id of a purchase without a worker whose hours it sells on. It may offer no more than you hold.
  public var resells: String?
  /// For a bid with `fok` and one provider: how many leases of `gpus` GPUs it buys for the same hours, all or none. With
  /// ``extends`` it extends all leases of that lease's group.
  public var machines: Int64?
  /// `true` uses the orders that have arrived while the node is catching up, instead of waiting for the whole market. A
  /// better price may be missing.
  @OmittedIfFalse public var partialMarket: Bool = false
  /// A name by which to list and cancel this order with others: up to 64 letters, digits, dots, hyphens and underscores. Peers
  /// never see it.
  public var tag: String?
  /// The most ``machines``. All their trades have to fit one entry of the feed.
  public static let maximumMachines: Int64 = 32
  /// The value of ``extends`` that asks for a new machine.
  public static let newMachine = "none"

  /// In `gpuClasses`, all classes of the network.
  public static let anyClass = Genesis.anyClass

  /// An order with only what every order needs.
  public init(side: OrderDocument.Side, gpuClasses: [String], gpus: Int64, priceMicros: Int64) {
    self.side = side
    self.gpuClasses = gpuClasses
    self.gpus = gpus
    self.priceMicros = priceMicros
  }
}

/// Consecutive slots in which the same number of GPUs is sold or reserved.
public struct CalendarRunDocument: Codable, Hashable, Sendable {
  /// Start of the run.
  public var startMs: Timestamp
  /// End of the run.
  public var endMs: Timestamp
  /// GPUs sold or held in each of its slots.
  public var usedGpus: Int64

  /// A run from `startMs` to `endMs`.
  public init(startMs: Timestamp, endMs: Timestamp, usedGpus: Int64) {
    self.startMs = startMs
    self.endMs = endMs
    self.usedGpus = usedGpus
  }
}

/// An order, as accepted by the node.
public struct OrderDocument: Codable, Hashable, Sendable {
  /// Whether an order sells or buys.
  public enum Side: String, OpenEnum {
    case offer, bid, unknown

    /// The side of a signed order.
    public init(_ side: Market.Side) { self = side == .offer ? .offer : .bid }
  }

  /// Whether an order can still trade.
  public enum State: String, OpenEnum {
    case open, reserved, filled, cancelled, suspended, expired, unknown
  }

  /// The order's id in hexadecimal.
  public var id: OrderID
  /// `offer` or `bid`.
  public var side: Side
  /// `open`, `reserved` (the whole remainder is in pending trades), `filled`, `cancelled`, `suspended` (withdrawn until
  /// the machine can deliver) or `expired`. `filled` is final.
  public var state: State
  /// The owner's node id.
  public var owner: NodeID
  /// Whether this node is the owner.
  public var own: Bool
  /// Whether this node currently avoids the order because of its owner. Stale orders are excluded from best prices and
  /// totals.
  public var stale: Bool
  /// Class ids.
  public var gpuClasses: [String]
  /// GPUs for sale or wanted.
  public var gpus: Int64
  /// For a bid, the GPUs still wanted. For an offer, the most GPUs that are free in any remaining slot.
  public var gpusLeft: Int64
  /// An offer's GPUs free in every slot from now on. Nil for a bid.
  public var gpusLeftThroughout: Int64?
  /// For your bid, the GPUs bought. For your offer, the most GPUs sold in any slot. Nil for other nodes' orders.
  public var gpusTraded: Int64?
  /// Of an own bid: the traded GPUs whose bookings have lapsed. Nil without any.
  public var gpusLapsed: Int64?
  /// Only from the `bid` command: the ids of the other bids that it has placed to buy chains.
  public var placedWith: [OrderID]?
  /// The number of pending trades. Nil for other nodes' orders.
  public var undecided: Int?
  /// Start of the window, rounded to slots.
  public var startMs: Timestamp
  /// End of the window, rounded to slots.
  public var endMs: Timestamp
  /// How long a bid needs the GPUs. Nil for an offer.
  public var durationMs: TimeSpan?
  /// The limit in micro-units per GPU-hour.
  public var priceMicros: Int64
  /// The fewest GPUs in one trade.
  public var minimumGpus: Int64
  /// The shortest lease an offer sells. Nil for a bid.
  public var minimumMs: TimeSpan?
  /// What an offer itself states about its GPUs and their site; nil for a bid.
  public var attributes: AttributesDocument?
  /// The resources that come with each GPU of an offer. Nil if unknown, and for a bid.
  public var machine: MachineDocument?
  /// The terms of an offer's owner. Nil if they are unknown, and for a bid.
  public var terms: ProviderTermsDocument?
  /// The name in the provider's profile. Anybody can take any name, so show it only with the id.
  public var providerName: String?
  /// The same for the owner of a bid.
  public var buyerName: String?
  /// A bid's requirements. Nil for an offer.
  public var requirements: RequirementsDocument?
  /// The order's time priority: when it was placed, or last amended in a way that was not a reduction.
  public var placedMs: Timestamp
  /// When the order is no longer open.
  public var expiryMs: Timestamp
  /// The sold, reserved and cut out parts of an offer. Nil for a bid.
  public var calendar: [CalendarRunDocument]?
  /// GPUs x seconds that can still be traded: of an offer, what is free from now on.
  public var gpuSecondsLeft: Int64?
  /// How long the order stays open: `gtc`, `gtt`, `ioc` or `fok`.
  public var timeInForce = "gtc"
  /// Whether the order never takes an existing order.
  public var postOnly = false
  /// Whether the order trades in full or not at all.
  public var allOrNone = false
  /// For your split bid, whether its pieces may run at different times. Other nodes cannot see it.
  public var apart: Bool?
  /// What the feeds say of how the owner has kept its word.
  public var ownerRecord = RecordDocument()
  /// Why the order is stale. `silent`: its owner has stopped its node, or has shown no sign of life for 10 minutes
  /// with the default limits. `no_answer`: it recently did not answer this node.
  /// `false_checkpoint`: its feed contradicts itself.
  public var staleBecause: String?
  /// How this node's last lease with that provider has failed, within the last day.
  public var ownerFailure: ProviderFailure?
  /// After an amendment, whether the order kept its time priority.
  public var keptPriority: Bool?
  /// The name of the API token that placed the order. Nil for the owner's orders.
  public var token: String?
  /// The tag with which you have placed it.
  public var tag: String?
  /// In the answer to a new offer, the most GPUs of its class that this node now has on offer at a moment of its window;
  /// nil without another offer for that time, and elsewhere.
  public var gpusOnOffer: Int64?
  /// For a new or amended order, one sentence for each likely mistake. `POST /v1/check` lists the causes.
  public var warnings: [String]?

  public init(
    id: OrderID, side: Side, state: State, owner: NodeID, own: Bool, stale: Bool, gpuClasses: [String],
    gpus: Int64, gpusLeft: Int64, startMs: Timestamp, endMs: Timestamp, durationMs: TimeSpan?, priceMicros: Int64,
    minimumGpus: Int64, minimumMs: TimeSpan?, attributes: AttributesDocument?, requirements: RequirementsDocument?,
    placedMs: Timestamp, expiryMs: Timestamp, calendar: [CalendarRunDocument]?
  ) {
    self.id = id
    self.side = side
    self.state = state
    self.owner = owner
    self.own = own
    self.stale = stale
    self.gpuClasses = gpuClasses
    self.gpus = gpus
    self.gpusLeft = gpusLeft
    self.startMs = startMs
    self.endMs = endMs
    self.durationMs = durationMs
    self.priceMicros = priceMicros
    self.minimumGpus = minimumGpus
    self.minimumMs = minimumMs
    self.attributes = attributes
    self.requirements = requirements
    self.placedMs = placedMs
    self.expiryMs = expiryMs
    self.calendar = calendar
  }
}

/// The orders of one class in price-time priority, as returned by `GET /v1/book?gpu_class=ID`.
public struct BookDocument: Codable, Hashable, Sendable {
  /// The class.
  public var gpuClass: String
  /// Offers, cheapest first.
  public var offers: [OrderDocument]
  /// Bids, highest first.
  public var bids: [OrderDocument]

  public init(gpuClass: String, offers: [OrderDocument], bids: [OrderDocument]) {
    self.gpuClass = gpuClass
    self.offers = offers
    self.bids = bids
  }
}

/// A summary of one class, as listed by `GET /v1/book`.
public struct BookSummaryDocument: Codable, Hashable, Sendable {
  /// The class.
  public var gpuClass: String
  /// Open offers. Stale ones are left out here and below.
  public var offers: Int
  /// The most GPUs on offer at one time. Each offer counts throughout its window, with the most that it has free in any
  /// slot.
  public var gpusOffered: Int64
  /// The lowest ask in micro-units per GPU-hour. Nil without offers.
  public var bestOfferMicros: Int64?
  /// The lowest price of interruptible hours. The other figures count only firm orders.
  public var bestInterruptibleMicros: Int64?
  /// Open bids, without stale ones.
  public var bids: Int
  /// The GPUs that these bids still want.
  public var gpusWanted: Int64
  /// The highest limit in micro-units per GPU-hour. Nil without bids.
  public var bestBidMicros: Int64?
  /// Open offers that are stale, which nobody here takes; nil without any.
  public var staleOffers: Int?
  /// Open bids that are stale, if there are any.
  public var staleBids: Int?

  public init(
    gpuClass: String, offers: Int, gpusOffered: Int64, bestOfferMicros: Int64?, bids: Int, gpusWanted: Int64,
    bestBidMicros: Int64?
  ) {
    self.gpuClass = gpuClass
    self.offers = offers
    self.gpusOffered = gpusOffered
    self.bestOfferMicros = bestOfferMicros
    self.bids = bids
    self.gpusWanted = gpusWanted
    self.bestBidMicros = bestBidMicros
  }
}

extension API {
  /// The market's rules and classes.
  public static let network = APIRoute<NoBody, NetworkDocument>(.get, "network", access: .token)
  /// Places an order, once for each `Idempotency-Key`.
  public static let placeOrder = APIRoute<OrderRequest, OrderDocument>(
    .post, "orders", access: .token, repetition: .transactional, need: .book)
  /// The orders of a `scope`.
  public static let orders = APIRoute<NoBody, [OrderDocument]>(.get, "orders", access: .token, needOfAll: .book)
  /// One order.
  public static let order = APIRoute<NoBody, OrderDocument>(.get, "orders/:id", access: .token)
  /// Cancels one of this node's orders.
  public static let cancelOrder = APIRoute<NoBody, OrderDocument>(
    .delete, "orders/:id", access: .token, repetition: .restartable)
  /// The order book, as ``bookSummaries`` or ``classBook``.
  public static let book = APIRoute<NoBody, RawContent>(.get, "book", access: .token, need: .book)
  /// Every class at a glance.
  public static let bookSummaries = book.answering([BookSummaryDocument].self)
  /// The orders of one `gpu_class`, at most `limit` on each side.
  public static let classBook = book.answering(BookDocument.self)
}
