import Leases
import Market
import NodeCore
import OrderBook
import Settlement
import Synchronization

/// Remembers the hours that this node has just given back. Until their provider has put them on sale again, the machine
/// looks busy to the next purchase.
@LedgerActor
final class Relistings {
  private struct GivenBack {
    let terms: Terms
    let endTime: Timestamp
    /// When the provider agreed.
    let agreedAt: ContinuousClock.Instant
  }

  /// An offer that has other GPUs to spare is about to be replaced.
  private static let replacementTimeout: Duration = .seconds(2)
  /// A busy provider may take this long to review its offers.
  private nonisolated static let timeout: Duration = .seconds(8)

  private let node: NodeRuntime
  /// Every bid reads it, and must not wait for this actor.
  private nonisolated let recent: Mutex<[GivenBack]> = Mutex([])

  init(node: NodeRuntime) { self.node = node }

  /// Notes a lease whose early end both parties have signed.
  func noteEnd(of lease: LeaseView) {
    guard lease.own == .renter, let endTime = lease.endTime, lease.encumbrance == Encumbrance() else { return }
    let given = GivenBack(terms: lease.sale.terms, endTime: endTime, agreedAt: .now)
    recent.withLock { $0 = $0.filter(Self.isRecent) + [given] }
  }

  private nonisolated static func isRecent(_ given: GivenBack) -> Bool { .now <= given.agreedAt + timeout }

  /// Whether there can be anything to wait for.
  nonisolated var isExpectingAny: Bool {
    recent.withLock { $0.last.map(Self.isRecent) ?? false }
  }

  /// Returns once the hours of these classes are on sale again, or can no longer be expected to be.
  ///
  /// - Parameter leadMs: how soon a slot can start and still be sold.
  func wait(forClasses classes: Set<String>, leadMs: TimeSpan) async {
    for given in recent.withLock({ $0 }) where classes.contains(given.terms.gpuClass) {
      let terms = given.terms
      guard let sold = node.genesis.sold(by: terms) else { continue }
      let slot = max(sold.slots.start, node.genesis.slot(startingFrom: given.endTime + leadMs))
      guard slot < sold.slots.end else { continue }
      let hours = SlotRange(start: slot, end: slot + 1)
      @Sendable func isOnSale(in core: NodeCore, since time: Timestamp) -> Bool {
        let offers = core.book.orders(ownedBy: terms.provider)
        return offers.contains { state in
          guard case .offer(let offer) = state.order.body, state.order.priority.time >= time else { return false }
          let hasHours = offer.gpuClass == sold.gpuClass && offer.tier == terms.tier && offer.window.contains(hours)
          return hasHours && state.calendar?.minimumFree(in: hours) ?? 0 >= sold.gpus
        }
      }
      for (limit, time) in [(Self.replacementTimeout, given.endTime), (Self.timeout, .zero)] {
        let remaining = given.agreedAt + limit - .now
        if remaining > .zero { await node.waitUntil(atMost: remaining) { isOnSale(in: $0, since: time) } }
      }
    }
  }
}
