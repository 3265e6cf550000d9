import Coordination
import Market
import NodeCore
import NodeCrypto
import Settlement

/// What an order of a token has traded, and what it still may.
struct OrderStanding: Sendable {
  let body: OrderBody
  /// Whether anything more can come of it.
  let isOpen: Bool
  let settled: [Terms]
  private let undecided: [Terms]

  /// - Parameter replacements: the offers that the node has placed for its hours.
  init?(_ id: OrderID, replacements: [OrderID], in core: NodeCore, now: Timestamp) {
    guard let body = core.ownOrderState(id, now: now)?.order.body else { return nil }
    let orders = [id] + replacements
    let trades = orders.flatMap { core.tradeTable.trades(of: $0) }.compactMap { core.tradeTable[$0] }.filter {
      core.isOwn(body.side == .bid ? $0.terms.buyer : $0.terms.provider)
    }
    let undecided = trades.filter { $0.state == .proposed || $0.state == .held }.map(\.terms)
    self.body = body
    self.undecided = undecided
    settled = trades.filter { $0.state == .settled }.map(\.terms)
    isOpen = !undecided.isEmpty || orders.contains { core.mayTrade($0, now: now) }
  }

  var tradedGPUSeconds: Int64 { settled.sum { Int64($0.gpus) * $0.seconds } }

  private var boughtGPUs: Int32 { settled.reduce(0) { $0 + Int32($1.gpus) } }

  /// The most that a bid can add to its settled trades. An undecided one may have earlier terms, or fail and be made again.
  func openMicros(in genesis: Genesis) -> Int64 {
    undecided.sum(\.total.micros) + body.maximumCostMicros(ofGPUs: body.gpus - boughtGPUs, in: genesis)
  }

  /// By how much new terms can raise that. Until they take effect, any of its GPUs may still be bought on the present ones.
  func addedMicros(amendedTo new: OrderBody, in genesis: Genesis) -> Int64 {
    let presentGPUs = max(0, body.gpus - boughtGPUs)
    let newGPUs = max(0, new.gpus - boughtGPUs)
    let outcomes = [0, min(presentGPUs, newGPUs)].map { earlyGPUs in
      Int128(body.maximumCostMicros(ofGPUs: earlyGPUs, in: genesis))
        + Int128(new.maximumCostMicros(ofGPUs: newGPUs - earlyGPUs, in: genesis))
    }
    return Int64(clamping: (outcomes.max() ?? 0) - Int128(body.maximumCostMicros(ofGPUs: presentGPUs, in: genesis)))
  }
}
