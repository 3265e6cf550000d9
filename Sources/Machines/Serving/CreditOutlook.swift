import Jobs
import Market
import NodeCrypto
import Purchasing

/// How long the owner can pay a service's providers, with credit and with a wallet.
package struct CreditOutlook: Sendable {
  /// By provider, the credit and the deposits that no lease has used or booked.
  package var spareCoverMicros: [NodeID: Int64] = [:]

  package init() {}

  /// The providers that will pause a replica within two hours after the time that is bought.
  package func providersRunningOut(for jobs: [Job]) -> [NodeID] {
    let machines = jobs.compactMap(\.machines.last)
    let paidByWallet = machines.filter { $0.walletMicros != nil }
    // All of those replicas draw on the wallet at the same time.
    let walletMs = Self.time(boughtWith: paidByWallet.compactMap(\.walletMicros).min() ?? 0, on: paidByWallet)

    let runningOut = spareCoverMicros.filter { provider, micros in
      let own = machines.filter { $0.leases.first?.counterparty == provider }
      guard !own.isEmpty else { return false }
      let hasWallet = own.contains { $0.walletMicros != nil }
      return Self.time(boughtWith: micros, on: own) <= ServiceBudget.noticeMs - (hasWallet ? walletMs : 0)
    }
    return runningOut.keys.sorted()
  }

  private static func time(boughtWith micros: Int64, on machines: [Job.Machine]) -> TimeSpan {
    Billing.milliseconds(boughtWith: micros, at: machines.map(\.hourlyMicros).reduce(0, +))
  }
}
