import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement

/// A settled trade of this node, as the ledger takes it.
typealias OwnTrade = (sale: Sale, receipt: Receipt)

/// The trades that an entry may have settled, until it is known.
struct SettlingTrades {
  private var candidates: [TradeID] = []

  /// Notes the trades that the operations of an entry can settle.
  mutating func note(_ operations: [Operation]) {
    for operation in operations {
      switch operation {
      case .accept(_, let acceptance), .receipt(let acceptance): candidates.append(acceptance.statement.trade)
      case .confirm(_, let acceptances): candidates += acceptances.map(\.statement.trade)
      case .settle(let trade, _): candidates.append(trade)
      case .place, .cancel, .amend, .propose, .reject, .release, .purchase, .withdraw, .free, .rotate, .checkpoint:
        break
      }
    }
  }

  /// The trades of this node among them that can be relied on. Those whose own entry is not on disk yet stay.
  mutating func take(from core: NodeCore) -> [OwnTrade] {
    guard !candidates.isEmpty else { return [] }
    let keys = core.ownKeys
    var found: [OwnTrade] = []
    var waiting: [TradeID] = []
    for id in candidates {
      guard let trade = core.ledger[id], trade.isSettled(withOneOf: keys) else { continue }
      if !core.isPublished(trade) {
        waiting.append(id)
      } else if let own = core.ownTrade(trade) {
        found.append(own)
      }
    }
    candidates = waiting
    return found
  }
}

extension Trade {
  fileprivate func isSettled(withOneOf keys: [NodeID]) -> Bool {
    state == .settled && (keys.contains(terms.provider) || keys.contains(terms.buyer))
  }
}

extension NodeCore {
  fileprivate func ownTrade(_ trade: Trade) -> OwnTrade? {
    let terms = trade.terms
    var memory = UInt32(clamping: genesis.gpuClasses.first { $0.id == terms.gpuClass }?.vramMiB ?? 0)
    if case .offer(let offer)? = book.state(of: terms.offer)?.order.body, offer.attributes.numbers[.vram] > 0 {
      memory = offer.attributes.numbers[.vram]
    }
    return trade.receipt.map { (Sale(terms, memoryMiB: memory), $0) }
  }

  /// All settled trades of this node's keys.
  ///
  /// - Complexity: O(trades).
  var ownTrades: [OwnTrade] {
    let keys = ownKeys
    return ledger.latest(.max, before: nil) { $0.isSettled(withOneOf: keys) && isPublished($0) }.compactMap(ownTrade)
  }
}
