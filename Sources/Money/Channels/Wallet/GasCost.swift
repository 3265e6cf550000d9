import Market

/// Gas that a wallet has spent on getting paid.
public struct GasCost: Equatable, Codable, Sendable {
  /// When.
  @StoredTime public private(set) var time: Timestamp
  /// Its value in micro-units.
  public fileprivate(set) var micros: Int64
}

extension WalletMemory {
  static let keptTransactions = 1000

  var gasCosts: [GasCost] { (earlierGasCosts ?? []) + transactions.compactMap(\.costOfSelling) }

  /// Remembers a transaction. Of one that makes room for it, only the cost stays.
  mutating func add(_ record: TransactionRecord) {
    transactions.append(record)
    guard transactions.count > Self.keptTransactions, let cost = transactions.removeFirst().costOfSelling else {
      return
    }
    var costs = earlierGasCosts ?? []
    if let index = costs.lastIndex(where: { Month(of: $0.time) == Month(of: cost.time) }) {
      costs[index].micros += cost.micros
    } else {
      costs.append(cost)
    }
    earlierGasCosts = costs
  }
}

extension TransactionRecord {
  fileprivate var costOfSelling: GasCost? {
    guard state != .pending, gasMicros > 0 else { return nil }
    switch subject.kind {
    case .claim, .payout, .refund, .sponsoredDeposit: return GasCost(time: time, micros: gasMicros)
    case .deposit, .notice, .withdrawal, .transfer, .gasTransfer: return nil
    }
  }
}
