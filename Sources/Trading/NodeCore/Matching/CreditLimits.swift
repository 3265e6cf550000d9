import NodeCrypto
import OrderBook
import Settlement

/// How much this node still sells to each buyer, and which providers it no longer buys from.
public struct CreditLimits: Hashable, Sendable {
  /// How large a sale a buyer may make.
  public typealias Allowance = BuyerAllowance

  /// The buyers that have an allowance of their own.
  public var buyers: [NodeID: Allowance] = [:]
  /// The allowance of everyone else. They share it: a sale to one of them leaves less for all.
  public var otherBuyers: Allowance = .any
  /// The providers to which this node owes as much as it may.
  public var providers: Set<NodeID> = []

  /// No limits.
  public init() {}

  /// How large a sale `buyer` may make.
  public func allowance(of buyer: NodeID) -> Allowance { buyers[buyer] ?? otherBuyers }

  /// Whether the node `own` may enter into a trade on these terms.
  func allow(_ terms: Terms, for own: NodeID) -> Bool {
    guard terms.provider == own else { return !providers.contains(terms.provider) }
    return allowance(of: terms.buyer).covers(terms.total)
  }

  /// Adds an amount to the buyer's allowance, if that is a limited one. It can fall below zero, so that returning a
  /// sale exactly undoes deducting it.
  ///
  /// - Returns: whether the allowance has changed.
  @discardableResult
  mutating func adjust(for buyer: NodeID, byMicros change: Int64) -> Bool {
    guard case .upTo(let micros) = allowance(of: buyer) else { return false }
    let adjusted = Allowance.upTo(micros: Int64(clamping: Int128(micros) + Int128(change)))
    if buyers[buyer] == nil {
      otherBuyers = adjusted
    } else {
      buyers[buyer] = adjusted
    }
    return true
  }
}
