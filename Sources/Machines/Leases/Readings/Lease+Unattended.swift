import Market
import WorkerProtocol

/// A lease that its renter has authorized to run while its node is off.
///
/// The provider's readings then stay claims until the renter is back, and pause nothing. They still count against the
/// renter's cover, so the provider risks no more than the credit that it has chosen to give.
extension Lease {
  /// For how many readings a machine may fail to answer before the renter stops signing for time that it has not seen.
  private static let maximumUnansweredReadings = 3

  /// Of a renter: whether it signs for any amount of time in which it has not seen the machine.
  var signsUnseenTime: Bool { record.isUnattended && watch.unansweredReadings.count < Self.maximumUnansweredReadings }

  /// Of a renter: notes whether the machine has answered. A node without a network gets no new readings, so it does not
  /// lose its trust in the machine.
  mutating func noteAnswer(_ answers: Bool) {
    if answers {
      watch.unansweredReadings = []
    } else if signsUnseenTime, let number = record.unconfirmedReading?.reading.number {
      watch.unansweredReadings.insert(number)
    }
  }

  /// For how many milliseconds after the end the renter can fetch `/workspace`.
  func fetchMilliseconds(_ rules: LeaseRules) -> TimeSpan {
    let hasDiskKey = record.setup?.setup.environment.contains { $0.name == KeptDisk.variable } == true
    let isKeptLonger = record.isUnattended || (hasDiskKey && promise.keepsDisks)
    return max(rules.fetchMilliseconds, isKeptLonger ? promise.keptMilliseconds : 0)
  }

  /// Of a provider that bills by use: asks with each reading whether the work of an absent renter is done.
  mutating func askWhetherDone(into effects: inout [LeaseEffect]) {
    guard record.isUnattended, notes.earlyEnd == .timeUsed, !record.hasEnd, work.isRunning, isRenterAbsent else {
      return
    }
    guard let number = record.reading?.number, number != meter.lastAskedReading else { return }
    meter.lastAskedReading = number
    effects.append(.askWhetherDone(sale.trade))
  }

  /// Of a provider: ends the lease on behalf of its absent renter.
  mutating func endBecauseDone(note: String, _ signer: LeaseSigner, now: Timestamp) {
    guard own == .provider, record.isUnattended else { return }
    end(.givenUp, fault: .renter, note: note, on: .request, signer, now: now)
  }
}
