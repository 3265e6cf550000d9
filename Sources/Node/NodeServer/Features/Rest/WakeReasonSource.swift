import Accounts
import Channels
import NodeCore
import Relaying

/// A feature whose work can keep the node from resting.
protocol WakeReasonSource: Sendable {
  /// Nil if it needs no network.
  func wakeReason() async -> WakeReason?
}

extension StandingRuntime: WakeReasonSource {
  func wakeReason() -> WakeReason? { leases.worker != nil || !settings.offers.isEmpty ? .provider : nil }
}

extension RelayRuntime: WakeReasonSource {
  func wakeReason() -> WakeReason? {
    core.withLock { core in
      if core.circuitCount > 0 { return .relay }
      guard case .reachable = core.reachability, core.limits.isEnabled, !listening.isLoopback else { return nil }
      return .relay
    }
  }
}

extension LedgerRuntime: WakeReasonSource {
  func wakeReason() -> WakeReason? { core.wakeReason(now: clock.now) }
}

extension WalletRuntime: WakeReasonSource {
  nonisolated func wakeReason() -> WakeReason? {
    guard let view else { return nil }
    return view.wallet.isIdle && view.former.isEmpty ? nil : .payment
  }
}

extension JobFeature: WakeReasonSource {
  func wakeReason() async -> WakeReason? { await hasOpenJobs ? .job : nil }
}

extension ServiceFeature: WakeReasonSource {
  func wakeReason() async -> WakeReason? { await hasAwakeService ? .service : nil }
}
