import NodeCrypto
import Synchronization

/// Background work of one kind, of which each lease has at most one piece at a time.
final class LeaseTasks: Sendable {
  private let running = Mutex<Set<TradeID>>([])

  /// Starts the work, unless the lease's last one is still running.
  func start(for trade: TradeID, _ work: @escaping @Sendable () async -> Void) {
    guard running.withLock({ $0.insert(trade).inserted }) else { return }
    Task {
      await work()
      running.withLock { _ = $0.remove(trade) }
    }
  }
}
