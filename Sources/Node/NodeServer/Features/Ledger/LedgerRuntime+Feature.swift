import NodeAPI
import NodeMetrics

nonisolated extension LedgerRuntime: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [MoneySettings.self]
  static let metrics = [
    MetricDefinition(
      "p2pnode_money_micros", .gauge,
      labels: [.init("kind", ["sold", "bought", "received", "paid"]), .init("state", ["agreed", "claimed"])],
      "Totals of all accounts, in millionths of the market's currency"),
    MetricDefinition(
      "p2pnode_debt_micros", .gauge, labels: [.init("debtor", ["others", "own"])],
      "Agreed balances, in millionths of the market's currency"),
    MetricDefinition("p2pnode_credit_stops", .gauge, "Accounts in which one side has used up its credit"),
  ]

  func addRoutes(to routes: inout Routes) {
    AccountRoutes(ledger: self).addRoutes(to: &routes)
    InvoiceRoutes(ledger: self).addRoutes(to: &routes)
    InvoiceSettingsRoutes(ledger: self).addRoutes(to: &routes)
    PaymentMethodRoutes(ledger: self).addRoutes(to: &routes)
  }

  func apply(_ settings: NodeSettings) async { await apply(money: settings.section()) }

  func addStatus(to status: inout StatusDocument) async {
    status.ledger = await read { $0.statusDocument(now: clock.now) }
  }

  func makeEventSource() async -> (any EventSource)? {
    DocumentEvents<AccountDocument>(.accounts) { _ in
      let accounts = await self.takeAccountUpdates()
      return Dictionary(accounts.map { ($0.node, $0) }) { $1 }
    }
  }

  func samples() async -> [MetricSample] {
    let accounts = await read { $0.documents() }
    let kinds: [(String, (BalanceDocument) -> Int64)] = [
      ("sold", \.soldMicros), ("bought", \.boughtMicros), ("received", \.receivedMicros), ("paid", \.paidMicros),
    ]
    let sums = kinds.flatMap { kind, figure in
      [("agreed", accounts.map(\.agreed)), ("claimed", accounts.map(\.claimed))].map {
        MetricSample("p2pnode_money_micros", [kind, $0], $1.sum(figure))
      }
    }
    return sums + [
      MetricSample("p2pnode_debt_micros", ["others"], accounts.sum { max(0, $0.agreed.netMicros) }),
      MetricSample("p2pnode_debt_micros", ["own"], accounts.sum { max(0, -$0.agreed.netMicros) }),
      MetricSample("p2pnode_credit_stops", accounts.count { !$0.sells || !$0.buys }),
    ]
  }
}
