import Accounts
import Leases
import Market
import NodeAPI

extension ReadingDocument {
  /// Leaves out a pause for credit that the next Lightning payment will prevent, or says why that payment is held up.
  mutating func explainPause(of lease: LeaseView, by lightning: LightningStatus, now: Timestamp) {
    guard let pause = lease.record.reading?.pause, pause.reason == .credit, pauseReason != nil else { return }
    let counterparty = lease.sale.node(lease.own.other)
    let problem =
      lease.own == .renter ? lightning.problem(with: counterparty, now: now) : lightning.rateProblem(with: counterparty)
    if problem == nil, !pause.hasBegun, lightning.expectsTopUp(with: counterparty, before: pause.deadline, now: now) {
      // Funds that last for a few minutes are always within the notice period.
      pauseReason = nil
      deadlineMs = nil
    }
    paymentProblem = problem.map(LightningText(currency: lease.sale.terms.currency).sentence)
    guard problem == nil, pause.hasBegun, lease.own == .renter,
      let pending = lightning.paymentUnderWay(to: counterparty)
    else { return }
    paymentProblem = "Lightning payment \(pending.hash.short(16)) is still under way, so do not pay again."
  }
}

extension LeaseView {
  /// When a booking lapses unless the owner pays. Lightning pays for an extension as it goes, like the lease before it.
  func manualCoverDeadline(_ lightning: LightningStatus, now: Timestamp) -> Timestamp? {
    guard let coverDeadline, record.setup?.setup.continues != nil else { return coverDeadline }
    return lightning.expectsTopUp(with: sale.node(own.other), before: coverDeadline, now: now) ? nil : coverDeadline
  }
}
