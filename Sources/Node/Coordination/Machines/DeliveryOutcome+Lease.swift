import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

extension DeliveryOutcome {
  /// Nil while a lease says nothing about its provider.
  package init?(_ lease: LeaseView, now: Timestamp) {
    guard lease.own == .renter else { return nil }
    let terms = lease.sale.terms
    if let failure = Self.failure(of: lease, now: now) {
      self.init(provider: terms.provider, time: lease.endTime ?? terms.end, failure: failure)
    } else if let readyTime = lease.record.ready?.check?.time {
      self.init(provider: terms.provider, time: readyTime, failure: nil)
    } else {
      return nil
    }
  }

  private static func failure(of lease: LeaseView, now: Timestamp) -> Failure? {
    let ending = LeaseDocument.Ending(lease)
    let wasPrepared = lease.record.ready != nil
    if let ending, ending.fault == .provider, ending.reason != .interrupted {
      guard wasPrepared else { return .neverReady }
      return ending.reason == .notAsSold ? .notAsSold : .endedEarly
    }
    // The renter has given up waiting, or the hours have passed.
    guard case .failed = lease.state(now: now), !wasPrepared, ending?.by != .provider else { return nil }
    let waitedMs = (lease.endTime ?? lease.sale.terms.end) - lease.sale.terms.start
    return waitedMs >= LeaseDocument.readyTimeoutMs ? .neverReady : nil
  }
}

extension DocumentBuilder {
  /// How a provider has failed this node lately; nil if it has not.
  func recentFailure(of provider: NodeID) -> ProviderFailure? {
    switch core.recentFailure(of: provider, now: now) {
    case .neverReady: .neverReady
    case .notAsSold: .notAsSold
    case .endedEarly: .endedEarly
    case nil: nil
    }
  }
}
