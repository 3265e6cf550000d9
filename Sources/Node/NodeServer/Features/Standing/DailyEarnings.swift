import Accounts
import Channels
import Market

/// What the node has earned today. The page asks every few seconds, so all sales are added up only after a change.
struct DailyEarnings {
  private struct Inputs: Equatable {
    let midnight: Timestamp
    let journalVersion: Int
    let policy: MoneyPolicy
    let conditions: [Conditions?]
    let gasCosts: [GasCost]
    let feeCount: Int
  }

  private static let dayMilliseconds: Int64 = 86_400_000

  private var inputs: Inputs?
  private var total: Int64 = 0

  mutating func micros(in accounts: AccountCore, since midnight: Timestamp) -> Int64 {
    let present = Inputs(
      midnight: midnight, journalVersion: accounts.journalVersion, policy: accounts.policy,
      conditions: accounts.counterparties.map(accounts.conditions(of:)), gasCosts: accounts.gasCosts,
      feeCount: accounts.lightningStatus.feeCount)
    if present != inputs { total = Income(of: accounts).netMicros(in: midnight..<midnight + Self.dayMilliseconds) }
    inputs = present
    return total
  }
}
