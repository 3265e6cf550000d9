import Accounts
import Leases
import Market
import NodeAPI

extension ReadingDocument {
  /// Leaves out a pause for credit that the next Lightning payment will prevent, or says why that payment is held up.
  mutating func explainPause(of lease: LeaseView, by lightning: LightningStatus, now: Timestamp) {
    guard let pause = lease.record.reading?.pause, pause.reason == .credit, pauseReason != nil else { return }
    let counterparty = lease.sale.node(lease.own.other)
    if !pause.hasBegun, lightning.expectsTopUp(with: counterparty, before: pause.deadline, now: now) {
      // Funds that last for a few minutes are always within the notice period.
      pauseReason = nil
      deadlineMs = nil
    } else if lease.own == .renter {
      let text = LightningText(currency: lease.sale.terms.currency)
      paymentProblem = lightning.problem(with: counterparty, now: now).map(text.sentence)
    }
  }
}
