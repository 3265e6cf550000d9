import Leases
import Market
import NodeCrypto
import Payments
import Settlement

/// Which claims corrections settle. Both nodes derive the same from the same entries.
extension Journal {
  /// How far the clock of a correction's author may be behind the provider's, in milliseconds.
  static let settlementSkewMilliseconds: TimeSpan = 60_000

  /// A renter that admits a debt by a correction settles the provider's claims for leases that were over by then, the
  /// oldest first. Otherwise the same time would count twice.
  mutating func settleUnconfirmedCharges() {
    let allocation = allocateCorrections(toSold: true).merging(allocateCorrections(toSold: false), uniquingKeysWith: +)
    for trade in Set(settled.keys).union(allocation.keys) where settled[trade] != allocation[trade] {
      repost(trade) { $0.settled[trade] = allocation[trade] }
    }
  }

  /// Whether a trade may be among ``admissibleDebts(ofSales:)``, with a correction that is late enough for it. Its documents
  /// can change that both ways, and arrive in any order.
  func mayTakeCorrections(_ trade: TradeID) -> Bool {
    guard let charge = charges[trade], let latestCorrection,
      charge.admissibleFrom <= latestCorrection + Self.settlementSkewMilliseconds
    else { return false }
    return unsigned.contains(trade) || (charge.record == LeaseRecord() && !unsigned.isEmpty)
  }

  private func allocateCorrections(toSold: Bool) -> [TradeID: Int64] {
    let admissions = corrections.filter { isIncoming($0.value) != toSold }
      .sorted { ($0.value.time, $0.key) < ($1.value.time, $1.key) }
    var debts = admissibleDebts(ofSales: toSold)[...]
    var allocation: [TradeID: Int64] = [:]
    for (_, admission) in admissions {
      var left = admission.micros
      for index in debts.indices where left > 0 {
        let charge = debts[index].charge
        guard charge.admissibleFrom <= admission.time + Self.settlementSkewMilliseconds else { continue }
        let taken = left.take(atMost: debts[index].micros)
        debts[index].micros -= taken
        if unsigned.contains(charge.sale.trade) { allocation[charge.sale.trade, default: 0] += taken }
      }
      debts = debts.drop { $0.micros == 0 }
    }
    return allocation
  }

  /// What corrections may be meant for, the oldest first. Where trades are delivered by hand, that includes those without
  /// a bill, or the admission of an earlier one would settle the bill of a later one.
  private func admissibleDebts(ofSales: Bool) -> [(charge: Charge, micros: Int64)] {
    let claimed = unsigned.compactMap { charges[$0] }.filter { isSold($0) == ofSales }
    var debts = claimed.map { (charge: $0, micros: unwaivedUnconfirmedMicros(for: $0)) }
    if claimed.contains(where: \.isByHand) {
      let unbilled = charges.values.filter { isSold($0) == ofSales && $0.record == LeaseRecord() }
      debts += unbilled.map { ($0, $0.sale.terms.total.micros) }
    }
    return debts.sorted { ($0.charge.stopTime, $0.charge.sale.trade) < ($1.charge.stopTime, $1.charge.sale.trade) }
  }

  /// The leases for which the provider still claims something, the oldest first.
  public var unconfirmedCharges: [Charge] {
    unsigned.compactMap { charges[$0] }.filter { unconfirmedMicros(of: $0) > 0 }
      .sorted { ($0.stopTime, $0.sale.trade) < ($1.stopTime, $1.sale.trade) }
  }
}
