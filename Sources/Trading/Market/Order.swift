import NodeCrypto

/// When an order was placed: by entry time, then author, then sequence, then index in the entry. All four come from the
/// author's feed, so all nodes agree. Of two crossing orders the later one is the taker.
@frozen
public struct OrderPriority: Hashable, Comparable, Sendable {
  /// The time of the entry that placed the order.
  public let time: Timestamp
  /// The author of that entry, the order's owner.
  public let owner: NodeID
  /// The entry's sequence in its owner's feed.
  public let sequence: UInt64
  /// The operation's index in the entry, from 0.
  public let index: UInt32

  /// The priority of an order that was placed by this operation.
  public init(time: Timestamp, owner: NodeID, sequence: UInt64, index: UInt32) {
    self.time = time
    self.owner = owner
    self.sequence = sequence
    self.index = index
  }

  /// Whether `left` came first.
  @inlinable
  public static func < (left: Self, right: Self) -> Bool {
    if left.time != right.time { return left.time < right.time }
    if left.owner != right.owner { return left.owner < right.owner }
    if left.sequence != right.sequence { return left.sequence < right.sequence }
    return left.index < right.index
  }
}

/// An order to sell or to buy GPU time, as its owner's feed states it. What is left of it is the book's business.
public struct Order: Hashable, Sendable {
  /// The order's id.
  public let id: OrderID
  /// When it was placed, and by whom.
  public let priority: OrderPriority
  /// What is sold or wanted.
  public let body: OrderBody

  /// An order with the given id, priority and terms.
  public init(id: OrderID, priority: OrderPriority, body: OrderBody) {
    self.id = id
    self.priority = priority
    self.body = body
  }

  /// The node that placed the order, the only one that can fill it.
  public var owner: NodeID { priority.owner }
  /// Which side of the market it is on.
  public var side: Side { body.side }
}

/// The terms of an order: everything but its id and priority.
public enum OrderBody: Hashable, Sendable {
  /// An order to sell.
  case offer(Offer)
  /// An order to buy.
  case bid(Bid)

  /// Which side of the market it is on.
  public var side: Side {
    switch self {
    case .offer: .offer
    case .bid: .bid
    }
  }

  /// The limit: the least an offer takes, the most a bid pays, per GPU-hour.
  public var price: Price {
    switch self {
    case .offer(let offer): offer.price
    case .bid(let bid): bid.price
    }
  }

  /// GPUs for sale in each slot, or wanted.
  public var gpus: Int32 {
    switch self {
    case .offer(let offer): offer.gpus
    case .bid(let bid): bid.gpus
    }
  }

  /// The delivery window.
  public var window: SlotRange {
    switch self {
    case .offer(let offer): offer.window
    case .bid(let bid): bid.window
    }
  }

  /// The moment from which the order is no longer open.
  public var expiry: Timestamp {
    switch self {
    case .offer(let offer): offer.expiry
    case .bid(let bid): bid.expiry
    }
  }

  /// The classes: one for an offer, one or more in ascending order for a bid.
  public var gpuClasses: GPUClassList {
    switch self {
    case .offer(let offer): GPUClassList(offer.gpuClass)
    case .bid(let bid): bid.gpuClasses
    }
  }

  /// The fewest GPUs in one trade.
  public var minimumGPUs: Int32 {
    switch self {
    case .offer(let offer): offer.minimumGPUs
    case .bid(let bid): bid.minimumGPUs
    }
  }

  /// Whether it is a bid that is all-or-none over several offers.
  public var isWhole: Bool {
    guard case .bid(let bid) = self else { return false }
    return bid.isWhole
  }

  /// Whether it is a bid that several offers may fill together.
  public var isSplit: Bool {
    guard case .bid(let bid) = self else { return false }
    return bid.minimumGPUs < bid.gpus
  }

  /// How long the order works.
  public var timeInForce: TimeInForce {
    switch self {
    case .offer(let offer): offer.timeInForce
    case .bid(let bid): bid.timeInForce
    }
  }

  /// Whether the order is post-only: it waits to be taken and never takes.
  public var isPostOnly: Bool {
    switch self {
    case .offer(let offer): offer.isPostOnly
    case .bid(let bid): bid.isPostOnly
    }
  }

  /// Whether the order has terms that only a later version understands. It stays out of the book.
  public var hasUnknownTerms: Bool {
    switch self {
    case .offer(let offer): offer.hasUnknownTerms
    case .bid(let bid): bid.hasUnknownTerms
    }
  }

  /// Whether the order is all-or-none: all its GPUs are traded at once, for an offer's whole window, or none. That is
  /// one trade, except for a bid with ``Bid/isWhole``.
  public var isAllOrNone: Bool {
    switch self {
    case .offer(let offer): offer.minimumGPUs == offer.gpus && offer.minimumSlots == offer.window.count
    case .bid(let bid): bid.minimumGPUs == bid.gpus || bid.isWhole
    }
  }
}

/// How long an order works. Good-till-time is ``goodTillCancelled`` with an early expiry.
public enum TimeInForce: UInt8, Hashable, Sendable, CaseIterable {
  /// It rests in the book until it is filled, cancelled or expired.
  case goodTillCancelled = 0
  /// It takes what it can when it is placed; the rest is cancelled. It never rests, so nobody can take from it.
  case immediateOrCancel = 1
  /// It takes all that it states when it is placed, or is cancelled. Only an all-or-none order can have it.
  case fillOrKill = 2

  /// Whether an order of this kind never rests in the book.
  public var isImmediate: Bool { self != .goodTillCancelled }
}

/// GPUs of one class, free in every slot of a window.
public struct Offer: Hashable, Sendable {
  public var gpuClass: GPUClassIndex
  /// GPUs in each slot, at least 1.
  public var gpus: Int32
  /// The slots in which they are for sale.
  public var window: SlotRange
  /// The ask per GPU-hour.
  public var price: Price
  /// The fewest GPUs sold in one trade, from 1 to `gpus`.
  public var minimumGPUs: Int32
  /// The fewest slots sold in one trade, from 1 to the window's length.
  public var minimumSlots: Int64
  /// What the provider says about the machine.
  public var attributes: Attributes
  /// The moment from which the offer is no longer open.
  public var expiry: Timestamp
  /// How long it works.
  public var timeInForce: TimeInForce
  /// Whether it is post-only: where it would take, it is cancelled instead.
  public var isPostOnly: Bool
  /// See ``OrderBody/hasUnknownTerms``.
  public var hasUnknownTerms = false

  public init(
    gpuClass: GPUClassIndex, gpus: Int32, window: SlotRange, price: Price, minimumGPUs: Int32 = 1,
    minimumSlots: Int64 = 1, attributes: Attributes = Attributes(), expiry: Timestamp,
    timeInForce: TimeInForce = .goodTillCancelled, isPostOnly: Bool = false
  ) {
    self.gpuClass = gpuClass
    self.gpus = gpus
    self.window = window
    self.price = price
    self.minimumGPUs = minimumGPUs
    self.minimumSlots = minimumSlots
    self.attributes = attributes
    self.expiry = expiry
    self.timeInForce = timeInForce
    self.isPostOnly = isPostOnly
  }
}

/// An order to buy GPUs for an unbroken run of slots inside a window.
public struct Bid: Hashable, Sendable {
  /// The acceptable classes, ascending and distinct, at least one.
  public var gpuClasses: GPUClassList
  /// GPUs wanted, at least 1.
  public var gpus: Int32
  /// Slots wanted in one run, at least 1.
  public var durationSlots: Int64
  /// Earliest start and latest end.
  public var window: SlotRange
  /// The limit per GPU-hour.
  public var price: Price
  /// The fewest GPUs taken in one trade: `gpus` for a bid that must be filled in one piece, from one offer.
  public var minimumGPUs: Int32
  /// What the machine and its provider must offer.
  public var requirements: Requirements
  /// The moment from which the bid is no longer open.
  public var expiry: Timestamp
  /// How long it works.
  public var timeInForce: TimeInForce
  /// Whether it is post-only: where it would take, it is cancelled instead.
  public var isPostOnly: Bool
  /// Whether it is all-or-none over several offers: together they fill all of it, or it buys nothing. Only a bid whose
  /// smallest piece is below `gpus` can be.
  public var isWhole: Bool
  /// See ``OrderBody/hasUnknownTerms``.
  public var hasUnknownTerms = false

  public init(
    gpuClasses: GPUClassList, gpus: Int32, durationSlots: Int64, window: SlotRange, price: Price,
    minimumGPUs: Int32, requirements: Requirements = Requirements(), expiry: Timestamp,
    timeInForce: TimeInForce = .goodTillCancelled, isPostOnly: Bool = false, isWhole: Bool = false
  ) {
    self.gpuClasses = gpuClasses
    self.gpus = gpus
    self.durationSlots = durationSlots
    self.window = window
    self.price = price
    self.minimumGPUs = minimumGPUs
    self.requirements = requirements
    self.expiry = expiry
    self.timeInForce = timeInForce
    self.isPostOnly = isPostOnly
    self.isWhole = isWhole
  }
}
