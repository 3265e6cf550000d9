import Market
import NodeCrypto

/// The id of a command, until it is answered.
public typealias CommandID = UInt64

/// What a person or a program tells the node to do.
public enum OrderCommand: Sendable {
  /// Place an order. The pieces of a split bid are bought for the same hours unless they may lie apart.
  case place(OrderBody, isApart: Bool = false, placement: OrderPlacement = OrderPlacement())
  /// Place an offer for hours that a lease already holds, which sells only `noticeMilliseconds` or more ahead. The owner's
  /// policy does not apply to it.
  case resell(Offer, noticeMilliseconds: TimeSpan)
  /// Take one of our orders out of the book.
  case cancel(OrderID)
  /// Give one of our orders other terms. Whether its pieces may lie apart stays as it is where that is nil.
  case amend(OrderID, OrderBody, isApart: Bool? = nil)
}

/// Why a command is refused. Nothing of it has been done, except where the case says otherwise.
public enum CommandRefusal: Error, Equatable, CustomStringConvertible {
  /// The order breaks a rule.
  case order(OrderError)
  /// The node has as many open orders as the genesis allows.
  case tooManyOrders(maximum: Int)
  /// The node has too few settled trades for as many GPUs in open orders.
  case newcomer(gpus: Int32, openGPUs: Int64, maximum: Int64, settled: Int, trades: Int)
  /// The order is post-only and would take from a counter-order at once.
  case wouldTake(counterOrder: OrderID, price: Price)
  /// The owner's policy does not allow the offer.
  case policy(PolicyViolation)
  /// The machine cannot sell now; the reason has the cause and the fix.
  case machineUnavailable(reason: String)
  /// The offer overlaps planned maintenance.
  case maintenance(startsInMilliseconds: TimeSpan, endsInMilliseconds: TimeSpan)
  /// The offer to amend is suspended.
  case suspended(OrderID)
  /// The new key is the node's own, or has not signed the handover.
  case badHandover(successor: NodeID)
  /// The handover names another entry than the next one, or a checkpoint is under way.
  case staleHandover(sequence: UInt64)
  /// Something that has to be decided before our feed can end is still open.
  case stillOpen(String)
  /// The order is filled; trades are not cancelled or amended.
  case alreadyTraded(OrderID, Side, trades: [TradeID])
  /// The amend is to fewer GPUs than are traded already, or reserved for undecided trades.
  case fewerThanTraded(gpus: Int32, traded: Int64, Side, trades: [TradeID])
  /// The amended bid would want all of its GPUs at once, but some are traded or reserved already.
  case partlyTaken(gpus: Int64, trades: [TradeID])
  /// The bid has bought a piece for hours that the amend does not allow, and its pieces belong together.
  case otherHours(OrderID)
  /// No open order of this node has that id.
  case noSuchOrder(OrderID)
  /// The order has to trade at once, and the owner has paused trading.
  case paused
  /// The node does not write now.
  case notWriting(NodeState)
  /// The node waits for something before it writes, which may take long.
  case waiting(WriteObstacle)
  /// The store cannot take entries.
  case storeFailing(String)
  /// The store fails; the entry with this command stays queued and takes effect if the store recovers.
  case notDurableYet(String)

  public var description: String {
    switch self {
    case .order(let error): "\(error)"
    case .tooManyOrders(let maximum): "too many open orders: the limit is \(maximum). Cancel some first"
    case .newcomer(let gpus, let open, let maximum, let settled, let trades):
      "a new node can have at most \(maximum) GPUs in open orders until \(trades) of its trades have settled. This "
        + "order is for \(gpus) GPUs, other open orders have \(open), and settled trades so far: \(settled)"
    case .wouldTake(let id, let price):
      "the order is post-only but would immediately match order \(id) at \(Decimal.format(micros: price.micros)). "
        + "Change the price, or place it without post-only"
    case .policy(let violation): "\(violation)"
    case .machineUnavailable(let reason): "the machine cannot sell now: \(reason)"
    case .maintenance(let start, let end):
      "the offer overlaps planned maintenance, which "
        + (start > 0 ? "starts in \(DurationText.brief(start))" : "has started")
        + " and ends in \(DurationText.brief(end)). Offer hours before or after it"
    case .suspended(let id):
      "offer \(id) is suspended until the machine can deliver it. To change it, cancel it and place a new one"
    case .alreadyTraded(let id, let side, let trades):
      "order \(id) is already \(Self.traded(side)) in \(Self.names(of: trades)); trades cannot be undone"
        + (side == .bid ? ", but you can `resell` or `end` the lease" : "")
    case .fewerThanTraded(let gpus, let traded, let side, let trades):
      "cannot reduce gpus to \(gpus): \(traded) are already \(Self.traded(side)) in \(Self.names(of: trades)). Use "
        + "\(traded) or more, or cancel the remainder of the order"
    case .partlyTaken(let gpus, let trades):
      "the bid has \(gpus) of its GPUs in \(Self.names(of: trades)), so it can no longer get them all at once. Place a "
        + "second bid for the others"
    case .otherHours(let id):
      "order \(id) has already bought GPUs for different hours, and all its pieces must run at the same time. Keep "
        + "those hours and their duration in the window, or allow separate times with `split apart`"
    case .noSuchOrder(let id): "order \(id) is not one of this node's open orders; `orders` lists them"
    case .paused: "trading is paused on this node; `resume` continues it"
    case .badHandover(let successor):
      "the handover to \(successor) must name a new key and be signed by that key"
    case .staleHandover(let sequence):
      "the feed has new entries, so the handover must now name sequence \(sequence). Try again"
    case .stillOpen(let what):
      "still waiting for \(what) to be decided. Try again in a moment, and cancel your orders if this persists"
    case .notWriting(.rotated):
      "this node's key has been rotated; restart the node to use the new key"
    case .notWriting(.stopping): "the node is stopping"
    case .notWriting(.frozen):
      "this node is frozen across the market because there is a proof of fraud against it (see `proofs`); create a new "
        + "node with `init`"
    case .waiting(let obstacle): "\(obstacle). Nothing was placed"
    case .notWriting(let state): "the node is \(state.rawValue) and cannot make changes"
    case .storeFailing(let why): "cannot write to the database: \(why). Nothing was placed"
    case .notDurableYet(let why):
      "cannot write to the database: \(why). The order is queued and takes effect if writing succeeds later; check "
        + "`orders`"
    }
  }

  private static func traded(_ side: Side) -> String { side == .offer ? "sold" : "bought" }

  /// The first few of some trades; one that is not decided has no settled trade yet.
  private static func names(of trades: [TradeID]) -> String {
    guard !trades.isEmpty else { return "a pending trade" }
    let shown = trades.prefix(3).map(\.hex).joined(separator: ", ")
    return "trade \(shown)" + (trades.count > 3 ? " and \(trades.count - 3) more" : "")
  }
}
