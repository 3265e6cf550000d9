import Accounts
import Channels
import Market
import NodeAPI
import Payments

/// What the node has earned on each of the last days. The page asks every few seconds, so all sales are added up only
/// after a change.
struct DailyEarnings {
  private struct Inputs: Equatable {
    let midnight: Timestamp
    let journalVersion: Int
    let policy: MoneyPolicy
    let conditions: [Conditions?]
    let gasCosts: [GasCost]
    let feeCount: Int
  }

  private static let dayCount: Int = 30

  private var inputs: Inputs?
  private var days: [EarnedDayDocument] = []

  /// Today comes last.
  mutating func days(in accounts: AccountCore, calendar: LocalCalendar, now: Timestamp) -> [EarnedDayDocument] {
    let midnight = calendar.midnight(before: now)
    let present = Inputs(
      midnight: midnight, journalVersion: accounts.journalVersion, policy: accounts.policy,
      conditions: accounts.counterparties.map(accounts.conditions(of:)), gasCosts: accounts.gasCosts,
      feeCount: accounts.lightningStatus.feeCount)
    guard present != inputs else { return days }
    inputs = present
    let income = Income(of: accounts)
    let starts = Array(sequence(first: midnight) { calendar.midnight(before: $0 - 1) }.prefix(Self.dayCount).reversed())
    days = zip(starts, starts.dropFirst() + [midnight + TimeSpan.day]).map { start, end in
      EarnedDayDocument(startMs: start, earnedMicros: income.netMicros(in: start..<end))
    }
    return days
  }
}
