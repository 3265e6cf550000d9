import Market
import NodeCrypto

/// Why an order does or does not trade: how many counter-orders fail each condition of matching.
public struct MatchExplanation: Hashable, Sendable {
  /// The open orders on the other side of the market, of all classes.
  public let counterOrders: Int
  /// The best price among the counter-orders that pass the first two conditions: of an acceptable class and of another
  /// owner. Nil when there is none.
  public let bestCounterPrice: Price?
  /// The owners of the orders that ``MatchCondition/staleOwner`` rules out, ascending: the two could trade if these were
  /// heard of.
  public let staleOwners: [NodeID]

  private let orders: [MatchCondition: Int]

  init(counterOrders: Int, bestCounterPrice: Price?, staleOwners: [NodeID], orders: [MatchCondition: Int]) {
    self.counterOrders = counterOrders
    self.bestCounterPrice = bestCounterPrice
    self.staleOwners = staleOwners
    self.orders = orders
  }

  /// The number of counter-orders for which `condition` is the first that fails; for ``MatchCondition/matching`` the
  /// number for which none does. The numbers of all conditions add up to ``counterOrders``.
  public func count(_ condition: MatchCondition) -> Int { orders[condition, default: 0] }
}

/// The conditions of matching.
public enum MatchCondition: Hashable, Sendable {
  /// The bid does not accept the offer's class.
  case gpuClass
  /// Both orders have the same owner.
  case ownOrder
  /// The ask is above what the bid pays.
  case price
  /// The offer, its machine or its owner does not meet one of the bid's demands.
  case demand(Requirements.Demand)
  /// From the earliest start on, the two windows do not share as many slots as the bid wants, or it wants fewer slots
  /// than the offer sells at least.
  case window
  /// In no run of that many slots are as many GPUs free as the smallest piece that both accept.
  case gpus
  /// The counter-order's owner has not been heard of lately, or has too little credit for the trade.
  case staleOwner
  /// The counter-order was tried lately without success.
  case alreadyTried
  /// The counter-order came later: its owner proposes.
  case later
  /// All that can trade with the bid, which is all-or-none, have less together than it wants.
  case together
  /// The order explained is post-only: it never takes.
  case postOnly
  /// None fails: the two can trade now.
  case matching
}

extension MatchCondition: CaseIterable {
  /// In the order in which an explanation applies them.
  public static let allCases: [MatchCondition] =
    [.gpuClass, .ownOrder, .price] + Requirements.Demand.allCases.map(demand)
    + [.window, .gpus, .staleOwner, .alreadyTried, .later, .together, .postOnly, .matching]

  /// Its name, which is stable: programs read it.
  public var name: String {
    switch self {
    case .gpuClass: "gpu_class"
    case .ownOrder: "own_order"
    case .price: "price"
    case .demand(let demand): demand.name
    case .window: "window"
    case .gpus: "gpus"
    case .staleOwner: "stale_owner"
    case .alreadyTried: "already_tried"
    case .later: "later"
    case .together: "together"
    case .postOnly: "post_only"
    case .matching: "matching"
    }
  }
}
