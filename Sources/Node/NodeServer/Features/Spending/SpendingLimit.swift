import Coordination
import Market
import NodeAPI
import NodeCrypto
import Synchronization

/// Keeps all of the node's bids together within the owner's monthly limit, however they are placed.
final class SpendingLimit: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [SpendingSettings.self]

  private let ledger: LedgerRuntime
  private let settings: Mutex<SpendingSettings>
  /// What the bids that are being placed can cost, by their tickets.
  private let reservations = Mutex<[String: Int64]>([:])

  init(_ context: NodeContext, ledger: LedgerRuntime) {
    self.ledger = ledger
    settings = Mutex(context.settings.section())
  }

  private var limitMicros: Int64? { settings.withLock { $0.monthlyMicros } }

  var confirmAboveMicros: Int64 { settings.withLock { $0.confirmAboveMicros } }

  func apply(_ new: NodeSettings) async { settings.withLock { $0 = new.section() } }

  func addStatus(to status: inout StatusDocument) async {
    guard let limitMicros else { return }
    let spentMicros = await spentMicros()
    status.ledger?.monthLimitMicros = limitMicros
    status.ledger?.monthSpentMicros = spentMicros
  }

  /// Holds the most that an order can cost, until the caller has placed it and calls ``release(_:)``.
  ///
  /// - Parameter replaced: the order that it amends.
  func reserve(_ body: OrderBody, replacing replaced: OrderID? = nil, ticket: String) async throws(Problem) {
    guard case .bid = body else { return }
    let micros = body.maximumCostMicros(in: ledger.node.genesis)
    // Read before the market, so that every other bid is in at least one of the two.
    let othersMicros = reservations.withLock { reservations in
      defer { reservations[ticket] = micros }
      return reservations.filter { $0.key != ticket }.values.sum { $0 }
    }
    guard let obstacle = await obstacle(toSpending: micros, besides: othersMicros, replacing: replaced) else { return }
    throw .notNow("The bid exceeds your monthly limit", String(obstacle.dropLast()))
  }

  func release(_ ticket: String) { reservations.withLock { $0[ticket] = nil } }

  /// Why so much more cannot be spent, in whole sentences; nil if it can.
  func obstacle(toSpending micros: Int64, besides othersMicros: Int64 = 0, replacing replaced: OrderID? = nil) async
    -> String?
  {
    guard let limitMicros, let leftMicros = await leftMicros(besides: othersMicros, replacing: replaced),
      micros > leftMicros
    else { return nil }
    return
      "This can cost \(money(micros)), and only \(money(leftMicros)) of this month's \(money(limitMicros)) is left. "
      + "To spend more, raise \(SpendingSettings.maxPerMonth.name)."
  }

  /// What is left of this month's limit; nil without one.
  func leftMicros(besides othersMicros: Int64 = 0, replacing replaced: OrderID? = nil) async -> Int64? {
    guard let limitMicros else { return nil }
    return max(0, limitMicros - othersMicros - (await spentMicros(without: replaced)))
  }

  private func spentMicros(without replaced: OrderID? = nil) async -> Int64 {
    let spending = await ledger.node.read { core, now in MonthlySpending(in: core, without: replaced, now: now) }
    return await LedgerActor.run { spending.micros(with: ledger.core, now: ledger.clock.now) }
  }

  private func money(_ micros: Int64) -> String { "\(Decimal.format(micros: micros)) \(ledger.node.genesis.currency)" }
}
