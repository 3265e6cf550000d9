import Market
import NodeCrypto

/// How large a sale a buyer may make.
public enum BuyerAllowance: Hashable, Sendable {
  /// A sale of any size.
  case any
  /// A sale whose total is at most this amount, in millionths of the market's currency.
  case upTo(micros: Int64)
  /// No sale.
  case none

  /// Whether a sale with this total is allowed.
  public func covers(_ total: Amount) -> Bool {
    switch self {
    case .any: true
    case .upTo(let micros): total.micros <= micros
    case .none: false
    }
  }
}

/// How much an offer may sell to each buyer. A search skips the bids that would cost their owners more.
public struct BuyerAllowances: Hashable, Sendable {
  private let listed: [NodeID: BuyerAllowance]
  private let others: BuyerAllowance
  private let slotSeconds: Int64

  /// Allowances for the `listed` buyers and for all `others`, in a market whose slots last `slotSeconds`.
  public init(listed: [NodeID: BuyerAllowance], others: BuyerAllowance, slotSeconds: Int64) {
    self.listed = listed
    self.others = others
    self.slotSeconds = slotSeconds
  }

  /// Whether `buyer` may buy `gpus` GPUs for `slots` slots at `price`.
  func allow(_ buyer: NodeID, gpus: Int32, slots: Int64, at price: Price) -> Bool {
    guard let total = price.total(gpus: Int64(gpus), seconds: slots * slotSeconds) else { return false }
    return (listed[buyer] ?? others).covers(total)
  }
}
