import Accounts
import Dispatch
import Leases
import NodeAPI
import NodeCrypto

/// Bills, and the owner's program that confirms payments.
extension LedgerRuntime {
  /// How long the program is not run after it has failed.
  private static let failurePause = DispatchTimeInterval.seconds(60)

  nonisolated func bill(_ payee: NodeID, _ request: PaymentRequest) async throws -> BillDocument {
    await outlooks(of: [payee])
    await ask([payee], opens: true)
    let (accounts, hasUncoveredBooking) = await LedgerActor.run {
      let leases = self.core.leases.trades(with: payee).compactMap(self.core.leases.lease)
      return (self.core.accounts, leases.contains { $0.own == .renter && $0.coverDeadline != nil && !$0.record.hasEnd })
    }
    return try accounts.bill(payee, request, hasUncoveredBooking: hasUncoveredBooking, now: clock.now)
  }

  /// An account's history, with what the program has noted about its payments.
  nonisolated func history(of node: NodeID, leaseCount: Int) async -> AccountHistoryDocument {
    let (accounts, notes) = await LedgerActor.run { (self.core.accounts, self.payments.notes) }
    var history = accounts.history(of: node, leaseCount: leaseCount, now: clock.now)
    for (index, line) in history.lines.enumerated() {
      guard let id = Digest(hex: line.id), let note = notes[id] else { continue }
      history.lines[index].warnings = [note] + (line.warnings ?? [])
    }
    return history
  }

  /// Gives the core the owner's policy, if the settings or the passing of time have changed it.
  func refreshPolicy() {
    let policy = payments.effectivePolicy(settings.policy, now: clock.now)
    if policy != core.accounts.policy { handle(.policy(policy)) }
  }

  /// Asks the owner's program about the payments that wait.
  func confirmReceivedPayments() {
    guard let command = settings.confirmCommand, !payments.isProgramBusy else { return }
    let expected = payments.expectedPayments(in: core.accounts, now: clock.now)
    guard !expected.isEmpty else { return }
    payments.isProgramBusy = true
    let program = ConfirmProgram(command: command, directory: payments.directory)
    DispatchQueue.global().async {
      let result = Result { try program.run(expecting: expected) }
      LedgerActor.post {
        do {
          try self.confirm(try result.get(), about: expected)
          self.payments.isProgramBusy = false
        } catch {
          self.logger.warning(
            "the pay.confirm command failed; retrying in a minute", metadata: ["why": "\(error)"])
          LedgerActor.post(after: Self.failurePause) { self.payments.isProgramBusy = false }
        }
      }
    }
  }

  private func confirm(_ findings: ConfirmProgram.Findings, about asked: [ExpectedPayment]) throws {
    payments.record(findings, about: asked)
    guard !findings.arrived.isEmpty else { return }
    // While the program ran, the owner may have confirmed by hand the very transfer that it has found.
    let present = Set(payments.expectedPayments(in: core.accounts, now: clock.now))
    for expected in asked where findings.arrived.contains(expected.payment.id) && present.contains(expected) {
      try change { try $0.perform(.answer(expected.payment, wasReceived: true), now: clock.now, into: &$1) }
    }
  }
}
