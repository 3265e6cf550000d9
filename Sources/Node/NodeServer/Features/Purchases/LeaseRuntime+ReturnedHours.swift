import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Supplying

extension LeaseRuntime {
  /// Waits for the hours of a lease that has only just ended. Until they are back in the book, its machine looks busy,
  /// and a plan would book the time after them.
  nonisolated func waitForReturnedHours(of id: String) async {
    guard let lease = await leases(matching: id).first, let endedMs = lease.ending?.timeMs,
      let provider = NodeID(hex: lease.counterparty)
    else { return }
    let remainingMs = SupplyCore.relistingMilliseconds - max(0, node.clock.now.milliseconds - endedMs)
    guard remainingMs > 0 else { return }

    let tier: Tier = lease.interruptionNoticeMs == nil ? .firm : .interruptible
    await node.waitUntil(atMost: .milliseconds(remainingMs)) { core in
      core.book.orders(ownedBy: provider).contains { state in
        guard case .offer(let offer) = state.order.body else { return false }
        return offer.tier == tier && state.order.priority.time.milliseconds >= endedMs
      }
    }
  }
}
