import Accounts
import Lightning
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles

/// Plans the Lightning prepayments that purchases need.
package struct LightningPlanner: AutomaticPayment {
  private let explain: @Sendable (LightningProblem) -> String

  /// - Parameter explain: puts a problem into words.
  package init(explain: @escaping @Sendable (LightningProblem) -> String) { self.explain = explain }

  package func fundings(for wanted: WantedTime, in situation: PaymentSituation) -> [NodeID: Funding] {
    var fundings: [NodeID: Funding] = [:]
    for (provider, time) in wanted {
      let isAdvertised = situation.market.profile(of: provider)?.profile.terms?.takesLightning == true
      guard isAdvertised || situation.accounts.lightningStatus.isTaken(by: provider) else { continue }
      let plan = LightningPlan(for: time, from: provider, in: situation.accounts, now: situation.time)
      var document = DepositDocument(noticeMs: 0)
      document.lightning = LightningPrepaymentDocument(
        aheadMs: plan.isBooking ? nil : plan.aheadMilliseconds, rateMicros: plan.rate?.micros)
      document.problem = plan.problem.map(explain)
      document.returnsAdvances = plan.isRefundable
      document.availableMicros = plan.availableMicros
      document.maximumMicros = plan.problem == nil ? plan.trustedMicros : 0
      document.amountMicros = plan.problem == nil ? plan.dueMicros : 0
      fundings[provider] = Funding(
        purchase: .lightning(provider: provider, time), document: document,
        precedesBid: plan.isBooking || situation.admission(by: provider) == .coveredOnly)
    }
    return fundings
  }
}
