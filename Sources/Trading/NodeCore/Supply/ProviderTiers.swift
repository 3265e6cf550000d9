import Market
import NodeCrypto
import OrderBook
import Settlement

/// What a provider's offers in one tier tell a renter about hours in the other.
public struct ProviderTiers {
  let provider: NodeID
  let exchange: Exchange

  private var genesis: Genesis { exchange.genesis }

  /// The lowest price at which the provider sells firm hours in a match's first slot; nil if it sells none.
  public func firmPrice(besides match: Match) -> Price? {
    offers(.firm, in: match.gpuClass).filter { $0.offer.window.contains(match.firstSlot) }.map(\.offer.price).min()
  }

  /// For how many milliseconds after its start a firm lease may have to wait until an interruptible one has left, if it is
  /// bought now.
  public func wait(for match: Match, now: Timestamp) -> TimeSpan {
    let interruptible = offers(.interruptible, in: match.gpuClass)
    // What interruptible offers still have, no lease has. But a cluster's offers do not say which machine they sell.
    let unused = interruptible.filter { $0.offer.window.contains(match.firstSlot) }.map {
      $0.state.calendar?.minimumFree(in: match.firstSlot) ?? 0
    }
    guard unused.min() ?? 0 < match.gpus else { return 0 }

    // Early ends split the hours among several offers. Firm ones still count what interruptible leases use.
    let firm = offers(.firm, in: match.gpuClass).filter { $0.offer.window.contains(match.firstSlot) }
    let firmFree = firm.map { $0.state.calendar?.minimumFree(in: match.firstSlot) ?? 0 }
    let inUse = firmFree.reduce(0, +) - unused.reduce(0, +)
    let matchedFree = exchange.book.state(of: match.offer)?.calendar?.minimumFree(in: match.firstSlot) ?? 0
    guard inUse < 0 || matchedFree - inUse < match.gpus else { return 0 }
    // A lease outlives its offer and keeps its notice. The offers stand in for trades that this node has missed.
    let start = genesis.start(of: match.slots.start)
    let gpuClass = genesis.gpuClass(at: match.gpuClass).id
    let trades = exchange.tradeTable.trades(with: provider).filter { $0.state != .rejected && $0.state != .released }
    let sold = trades.lazy.map(\.terms).filter { terms in
      terms.provider == provider && terms.gpuClass == gpuClass && terms.start <= start && start < terms.end
    }
    let notices = interruptible.compactMap(\.offer.attributes.notice) + Array(sold.compactMap(\.notice))
    guard let longest = notices.map(\.duration).max() else { return 0 }
    return max(0, now + genesis.limits.proposalMilliseconds + longest - start)
  }

  /// O(the provider's orders).
  private func offers(_ tier: Tier, in gpuClass: GPUClassIndex) -> [(offer: Offer, state: OrderState)] {
    guard let live = exchange.authors[provider]?.state.orders.live else { return [] }
    return live.ids.compactMap(exchange.book.state).compactMap { state in
      guard case .offer(let offer) = state.order.body, offer.gpuClass == gpuClass, offer.tier == tier else {
        return nil
      }
      return (offer, state)
    }
  }
}

extension Match {
  fileprivate var firstSlot: SlotRange { SlotRange(start: slots.start, end: slots.start + 1) }
}
