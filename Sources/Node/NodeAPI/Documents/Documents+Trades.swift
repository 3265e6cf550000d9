import Market
import NodeCrypto

/// A trade, as listed by `GET /v1/trades`.
public struct TradeDocument: Codable, Hashable, Sendable {
  /// A node's part in a trade.
  public enum Role: String, OpenEnum {
    case provider, buyer, observer, unknown
  }

  /// How far settlement has come.
  public enum State: String, OpenEnum {
    case proposed, held, settled, disputed, rejected, released, unknown
  }

  /// The trade's id: BLAKE2b-256 of the terms, in hexadecimal.
  public var id: TradeID
  /// `proposed`, `held`, `settled`, `disputed`, `rejected` or `released`. A `disputed` trade is a settled trade that
  /// oversold an order whose owner has a proof of fraud against it.
  public var state: State
  /// Why the state is `held`. Nil in any other state. `maker_silent`: the deadline has passed, and the maker's feed
  /// does not show yet whether it accepted. `purchase_undecided`: the maker has accepted, and the purchase that the
  /// trade is a leg of is not decided yet.
  public var heldBecause: String?
  /// `true` if the booking of an own trade has lapsed because it was not paid for. The trade itself stays settled.
  @OmittedIfFalse public var lapsed: Bool = false
  /// `true` if the buyer has cancelled the booking of an own trade at no cost. The trade itself stays settled.
  @OmittedIfFalse public var cancelled: Bool = false
  /// This node's role: `provider`, `buyer` or `observer`.
  public var role: Role
  /// The offer's id.
  public var offer: OrderID
  /// The bid's id.
  public var bid: OrderID
  /// The provider's node id.
  public var provider: NodeID
  /// The buyer's node id.
  public var buyer: NodeID
  /// The name in the provider's profile. Anybody can take any name, so show it only with the id.
  public var providerName: String?
  /// The same for the buyer.
  public var buyerName: String?
  /// The tag of your order.
  public var tag: String?
  /// Which of the two is the taker: `provider` or `buyer`.
  public var taker: String
  /// The class's id.
  public var gpuClass: String
  /// GPUs traded.
  public var gpus: Int64
  /// Start of the lease.
  public var startMs: Timestamp
  /// End of the lease.
  public var endMs: Timestamp
  /// Micro-units per GPU-hour.
  public var priceMicros: Int64
  /// The price of the whole lease, in micro-units.
  public var totalMicros: Int64
  /// The currency's code.
  public var currency: String
  /// The deadline for accepting the trade.
  public var deadlineMs: Timestamp
  /// When the maker accepted the trade, or for a leg of a purchase, when the taker confirmed it. Nil unless the trade
  /// is settled.
  public var settledMs: Timestamp?
  /// For a leg of a purchase, the purchase that it is part of: all of its legs are settled, or none.
  public var purchase: PurchaseID?
  /// For a leg of a purchase, the deadline for confirming it.
  public var confirmMs: Timestamp?
  /// The notice before an interruption. Nil for a firm lease.
  public var interruptionNoticeMs: TimeSpan?

  /// The deadline has passed, and the maker's feed does not show yet whether it accepted the trade.
  public static let makerSilent = "maker_silent"
  /// The maker has accepted the trade, which is a leg of a purchase that is not decided yet.
  public static let purchaseUndecided = "purchase_undecided"

  public init(
    id: TradeID, state: State, role: Role, offer: OrderID, bid: OrderID, provider: NodeID, buyer: NodeID,
    taker: String, gpuClass: String, gpus: Int64, startMs: Timestamp, endMs: Timestamp, priceMicros: Int64,
    totalMicros: Int64, currency: String, deadlineMs: Timestamp, settledMs: Timestamp?
  ) {
    self.id = id
    self.state = state
    self.role = role
    self.offer = offer
    self.bid = bid
    self.provider = provider
    self.buyer = buyer
    self.taker = taker
    self.gpuClass = gpuClass
    self.gpus = gpus
    self.startMs = startMs
    self.endMs = endMs
    self.priceMicros = priceMicros
    self.totalMicros = totalMicros
    self.currency = currency
    self.deadlineMs = deadlineMs
    self.settledMs = settledMs
  }
}

/// A pending purchase from several offers. Either all of its legs settle, or none do.
public struct PurchaseDocument: Codable, Hashable, Sendable {
  /// The purchase's id, which commits to all legs.
  public var id: String
  /// Its trades.
  public var legs: Int
  /// The number of legs that their makers have accepted.
  public var accepted: Int
  /// The deadline for confirming the purchase. If it passes, nothing is traded.
  public var confirmMs: Timestamp

  public init(id: String, legs: Int, accepted: Int, confirmMs: Timestamp) {
    self.id = id
    self.legs = legs
    self.accepted = accepted
    self.confirmMs = confirmMs
  }
}

/// Why an open or reserved order has not traded, as returned by `GET /v1/orders/{id}/why`.
public struct WhyDocument: Codable, Hashable, Sendable {
  /// One condition and how many counter-orders failed it first.
  public struct Condition: Codable, Hashable, Sendable {
    /// Why the other order is ruled out. The conditions are checked in this order:
    ///
    /// - `gpu_class`: its class is not acceptable.
    /// - `own_order`: both orders have the same owner.
    /// - `price`: the ask is above the bid's limit.
    /// - `region`, `vram`, `interconnect`, `watts`, `co2`: the machine does not meet that requirement.
    /// - `probed`: a required attribute is declared rather than measured.
    /// - `provider`: the bid does not allow the provider.
    /// - `record`: the provider's public record does not meet the bid's requirements.
    /// - `interruptible`: only one of the two orders is for interruptible hours, or the notice is too short.
    /// - `window`: the windows do not overlap enough, or the bid is shorter than the offer's minimum lease.
    /// - `gpus`: too few GPUs are free for the whole duration.
    /// - `stale_owner`: its owner is silent or recently did not answer.
    /// - `already_tried`: an attempt to take it just failed.
    /// - `later`: it is the newer order, so its owner must propose the trade.
    /// - `together`: the bid is all-or-none, and all available offers combined are not enough.
    /// - `post_only`: this order is post-only.
    public var condition: String
    /// Counter-orders that it ruled out.
    public var ruledOut: Int

    /// A condition that ruled out `ruledOut` counter-orders.
    public init(condition: String, ruledOut: Int) {
      self.condition = condition
      self.ruledOut = ruledOut
    }
  }

  /// The order.
  public var order: OrderDocument
  /// Counter-orders in the book, all classes.
  public var counterOrders: Int
  /// The conditions in the order in which they are checked; each counter-order counts once.
  public var conditions: [Condition]
  /// Counter-orders that meet every condition now.
  public var matching: Int
  /// The best counter-price in an acceptable class, in micro-units per GPU-hour.
  public var bestCounterPriceMicros: Int64?
  /// The price at which an own order would trade now. Nil unless its price is the only obstacle.
  public var matchingPriceMicros: Int64?
  /// `true` if an own order does not trade because trading is paused.
  @OmittedIfFalse public var paused: Bool = false
  /// A chain that would fill an own bid, which rests because no single offer does.
  public var chain: QuoteDocument.Piece?
  /// The number of this order's pending trades.
  public var undecided: Int
  /// The open purchase for this bid. Nil when there is none.
  public var purchase: PurchaseDocument?
  /// Whether this bid is waiting for another bid's purchase to finish. A node makes one purchase at a time.
  @OmittedIfFalse public var waitsForPurchase: Bool = false
  /// Your newcomer limit, if the order is yours and the limit still applies.
  public var newcomer: NewcomerDocument?
  /// The owners for whose return or answer the order waits; nil when it waits for something else.
  public var waitsForOwners: [AwaitedOwnerDocument]?

  public init(
    order: OrderDocument, counterOrders: Int, conditions: [Condition], matching: Int,
    bestCounterPriceMicros: Int64?, undecided: Int
  ) {
    self.order = order
    self.counterOrders = counterOrders
    self.conditions = conditions
    self.matching = matching
    self.bestCounterPriceMicros = bestCounterPriceMicros
    self.undecided = undecided
  }
}

/// A connected peer, as listed by `GET /v1/peers`.
public struct PeerDocument: Codable, Hashable, Sendable {
  /// The peer's node id.
  public var node: String
  /// `host:port` of the connection.
  public var address: String
  /// `inbound` or `outbound`.
  public var direction: String
  /// The id of the relay through which the connection runs; `address` is then the relay's.
  public var relay: String?
  /// The software version that the peer reports.
  public var agent: String
  /// The latest book digest that the peer reported. Nil before its first report.
  public var bookDigest: String?
  /// Whether the peer's order book matches this node's. Nil while one of them has entries that the other lacks.
  public var agrees: Bool?
  /// The latest number of feed entries that the peer reported.
  public var entries: Int64?
  /// The last measured round trip in milliseconds.
  public var roundTripMs: TimeSpan?
  /// How long the connection has been open, in milliseconds.
  public var connectedMs: TimeSpan
  /// The peer's public record.
  public var record = RecordDocument()

  public init(
    node: String, address: String, direction: String, agent: String, bookDigest: String?, agrees: Bool?,
    entries: Int64?, roundTripMs: TimeSpan?, connectedMs: TimeSpan
  ) {
    self.node = node
    self.address = address
    self.direction = direction
    self.agent = agent
    self.bookDigest = bookDigest
    self.agrees = agrees
    self.entries = entries
    self.roundTripMs = roundTripMs
    self.connectedMs = connectedMs
  }
}

/// The node's status. Its counts of orders, feeds and entries cover the live market, without archived feeds.
public struct StatusDocument: Codable, Hashable, Sendable {
  /// Whether a node can trade.
  public enum State: String, OpenEnum {
    case recovering, running, stopping, rotated, frozen, copied, unknown
  }

  /// The node's id.
  public var node: String
  /// The network's id.
  public var network: String
  /// The network's name.
  public var networkName: String
  /// The software's version.
  public var version: String
  /// What the node is doing. `recovering`, `copied`, `rotated` and `frozen` need attention, as
  /// docs/guides/OPERATIONS.md explains.
  public var state: State
  /// What is wrong with the node now, such as a full disk. Nil when nothing is. Several problems are separated by
  /// semicolons.
  public var trouble: String?
  /// The same problems as a list.
  public var troubles: [String]?
  /// `true` while trading is paused.
  @OmittedIfFalse public var paused: Bool = false
  /// Those of the troubles that only wait for the owner, such as a payment to confirm.
  public var reminders: [String]?
  /// The latest backup. It is empty if there is none, and absent while there is also nothing to lose.
  public var backup: BackupDocument?
  /// What is still open after a restore. Absent if nothing is.
  public var restore: RestoreDocument?
  /// The power event that is in force.
  public var shed: ShedOutlookDocument?
  /// In the answer to a reload: the changed settings that apply only after a restart.
  public var needsRestart: [String]?
  /// What concerns all of its accounts together.
  public var ledger: LedgerStatusDocument?
  /// Why the node writes nothing to its feed, so that orders are refused: `feed-end` while it waits for a peer that knows
  /// where its feed ends, `other-writer` when another node writes with its key, `clock` when its clock is wrong,
  /// `dated-ahead` when it was ahead at the last entry, `later-version` when it cannot read its own orders; nil while it
  /// writes. `trouble` has it in words.
  public var waitsFor: String?
  /// How far the node has caught up with the market; nil once it has.
  public var catchUp: CatchUpDocument?
  /// Whether the node rests.
  public var rest: RestDocument?
  /// The periods whose trades the node may have missed, the oldest first.
  public var unknownPeriods: [UnknownPeriodDocument]?
  /// The use of the allowance for new keys.
  public var newKeys: NewKeysDocument?
  /// `host:port` on which peers reach the node. Nil when it does not listen.
  public var listen: String?
  /// The node's clock.
  public var timeMs: Timestamp
  /// The time since the node started, in milliseconds.
  public var uptimeMs: TimeSpan
  /// The digest of the order book: equal books have equal digests. It is missing for some seconds after thousands of
  /// orders have changed at once, as at a start.
  public var bookDigest: String?
  /// The latest entry time in any feed.
  public var bookTimeMs: Timestamp
  /// Open orders in the book.
  public var orders: Int
  /// Feeds that the node has.
  public var feeds: Int
  /// The number of entries in all feeds, including pruned ones.
  public var entries: Int64
  /// The number of entries that are no longer stored because a checkpoint replaces them.
  public var prunedEntries: Int64
  /// The last sequence of the node's own feed.
  public var ownSequence: UInt64
  /// Connected peers.
  public var peers: Int
  /// Settled trades known.
  public var trades: Int
  /// Settled trades in which this node is a party.
  public var ownTrades: Int
  /// The number of this node's pending trades.
  public var undecided: Int
  /// Authors whose feeds are frozen by a proof of fraud.
  public var frozenFeeds: Int
  /// The node's earlier keys, newest first. Nil if there are none.
  public var predecessors: [String]?
  /// The initial peers that the node cannot reach. Present only while it has no peers.
  public var unreached: [UnreachedPeerDocument]?
  /// The nodes that have lately been refused as too old, or have refused this one. Nil if there are none.
  public var versionConflicts: [VersionConflictDocument]?
  /// How many GPU classes have open orders that only a newer version can show. Nil if there are none.
  public var unknownClasses: Int?
  /// The orders that only a newer version can trade; nil if there are none.
  public var unknownOrders: UnknownOrdersDocument?
  /// Whether other nodes can dial this one.
  public var reachability: ReachabilityDocument?
  /// What the node relays for others.
  public var relaying: RelayingDocument?
  /// The node's internal queues.
  public var queues: [QueueDocument]?
  /// How much the node does in a second.
  public var rates: RatesDocument?
  /// The store and the disk that it is on.
  public var disk: DiskDocument?
  /// The resident memory of the process.
  public var residentBytes: Int64?

  public init(
    node: String, network: String, networkName: String, version: String, state: State, trouble: String?,
    listen: String?, timeMs: Timestamp, uptimeMs: TimeSpan, bookDigest: String?, bookTimeMs: Timestamp, orders: Int,
    feeds: Int,
    entries: Int64, prunedEntries: Int64 = 0, ownSequence: UInt64, peers: Int, trades: Int, ownTrades: Int,
    undecided: Int, frozenFeeds: Int
  ) {
    self.node = node
    self.network = network
    self.networkName = networkName
    self.version = version
    self.state = state
    self.trouble = trouble
    self.listen = listen
    self.timeMs = timeMs
    self.uptimeMs = uptimeMs
    self.bookDigest = bookDigest
    self.bookTimeMs = bookTimeMs
    self.orders = orders
    self.feeds = feeds
    self.entries = entries
    self.prunedEntries = prunedEntries
    self.ownSequence = ownSequence
    self.peers = peers
    self.trades = trades
    self.ownTrades = ownTrades
    self.undecided = undecided
    self.frozenFeeds = frozenFeeds
  }
}

extension StatusDocument {
  /// Why the market looks empty or silent from here, if the node's clock is the reason.
  public var clockTrouble: String? { waitsFor == "clock" ? trouble : nil }
}

/// An API error in the format of RFC 9457 (`application/problem+json`).
public struct ProblemDocument: Codable, Hashable, Sendable {
  /// The kind of problem, such as `urn:p2pnode:bad-order`.
  public var type: String
  /// A short description of the kind of problem.
  public var title: String
  /// The HTTP status.
  public var status: Int
  /// What was wrong, with what value, and what is allowed.
  public var detail: String
  /// The node's progress, if it refused the request because it is catching up; nil otherwise.
  public var catchUp: CatchUpDocument?

  public init(type: String, title: String, status: Int, detail: String) {
    self.type = type
    self.title = title
    self.status = status
    self.detail = detail
  }
}

extension API {
  /// The trades of a `scope`.
  public static let trades = APIRoute<NoBody, [TradeDocument]>(.get, "trades", needOfAll: .prices)
  /// One trade.
  public static let trade = APIRoute<NoBody, TradeDocument>(.get, "trades/:id")
  /// Why an order has not traded.
  public static let why = APIRoute<NoBody, WhyDocument>(.get, "orders/:id/why", need: .book)
  /// The connected peers.
  public static let peers = APIRoute<NoBody, [PeerDocument]>(.get, "peers")
  /// Reads the market's addresses again, and connects to them.
  public static let reloadPeers = APIRoute<NoBody, [String]>(.post, "peers/reload", repetition: .restartable)
  /// The node at a glance.
  public static let status = APIRoute<NoBody, StatusDocument>(.get, "status", access: .token)
  /// Reads `config.yaml` again, as SIGHUP does.
  public static let reloadSettings = APIRoute<NoBody, StatusDocument>(
    .post, "settings/reload", repetition: .restartable, need: .nothing)
  /// Stops the node, a moment after the answer.
  public static let stop = APIRoute<NoBody, StatusDocument>(.post, "stop", repetition: .restartable, need: .nothing)
}
