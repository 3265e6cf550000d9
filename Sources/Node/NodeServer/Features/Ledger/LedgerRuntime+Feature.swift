import Accounts
import NodeAPI
import NodeMetrics

extension LedgerRuntime {
  /// The sums of all accounts.
  var samples: [MetricSample] {
    get async {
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
}
