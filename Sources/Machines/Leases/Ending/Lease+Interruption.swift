import Market
import ProviderTerms
import Records

/// Taking back interruptible hours.
///
/// Billing stops at the notice, while the machine keeps running. So each interruption costs its provider the notice, and
/// a lease that is interrupted at once earns nothing.
extension Lease {
  /// Zero for a firm lease.
  var interruptionNoticeMilliseconds: TimeSpan { sale.terms.notice?.duration ?? 0 }

  /// When the meter stops.
  var billingEnd: Timestamp {
    guard let notice = sale.terms.notice else { return stopTime }
    let noticeTime = record.noticePeriod?.since ?? record.interruptedEnd.map { $0.time - notice.duration }
    return min(stopTime, noticeTime ?? .maximum)
  }

  /// Whether this node could still interrupt it.
  func isInterruptible(now: Timestamp) -> Bool {
    own == .provider && sale.terms.tier == .interruptible && !record.hasEnd && !record.isInterrupted
      && now < sale.terms.end
  }

  /// - Parameter period: nil ends the lease at once, because the renter has nothing on it and never will.
  mutating func interrupt(after period: Period?, _ signer: LeaseSigner, now: Timestamp) {
    guard isInterruptible(now: now) else { return }
    guard let period else { return end(.interrupted, fault: .provider, on: .interruption, signer, now: now) }
    let notice = Interruption(trade: sale.trade, period: period)
    add(SignedInterruption(notice, by: signer.identity, as: .provider, network: signer.network))
  }

  /// Passes the notice on to a container that runs. One that has yet to start gets it with its setup.
  mutating func warnContainer(into effects: inout [LeaseEffect]) {
    guard work.isRunning, !record.hasEnd, let notice = record.noticePeriod, notice != givenNotice else { return }
    givenNotice = notice
    effects.append(.interrupt(sale.trade, at: notice.until))
  }

  /// Ends a lease whose notice is over, or that was to continue an interrupted one.
  mutating func concludeInterruption(_ signer: LeaseSigner, context: Context, now: Timestamp) {
    if let stop = record.noticePeriod?.until {
      // Its notice was for a container that is gone, and a new one would only hold up the GPUs.
      let hasNothingToContinue = context.extendsEndedLease && record.ready == nil
      // A restored provider gives notice before it knows whether a lease has started. A start now would cut that short.
      let hasNeverStarted = maySign(on: .record) && !record.isAccepted && record.setup?.setup.continues == nil
      guard stop <= now || hasNothingToContinue || hasNeverStarted else { return }
      // The worker has stopped it on time, even if this node was off.
      end(.interrupted, fault: .provider, on: .interruption, signer, now: min(stop, now))
    } else if context.extendsInterruptedLease, record.reading == nil {
      interrupt(after: nil, signer, now: now)
    }
  }

  /// What it adds to its provider's published figures; nil unless this node has sold it as interruptible.
  var interruptionHistory: InterruptionHistory? {
    guard own == .provider, sale.terms.tier == .interruptible else { return nil }
    // To its renter, a failure is an interruption without notice.
    let time = record.noticePeriod?.since ?? record.admittedFault?.time
    // The extensions that end with a lease are part of the same interruption.
    let counts = time.map { record.setup?.setup.continues == nil || sale.terms.start <= $0 } ?? false
    let seconds = (record.agreedReading?.reading.gpuSeconds ?? 0) / Int64(sale.terms.gpus)
    return InterruptionHistory(count: counts ? 1 : 0, rentedSeconds: seconds)
  }
}
