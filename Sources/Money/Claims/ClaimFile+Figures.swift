import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement

/// What a party can work out from the sales that were reported to it. Each figure takes O(postings).
extension ClaimFile {
  /// The reported sales, each once, in the order in which they end.
  public var sales: [ReportedSale] {
    let reports = unorderedPostings.compactMap(\.sale).map { ($0.trade, $0) }
    let latest = Dictionary(reports) { one, other in
      (one.paidMicros, one.charge.agreedMicros) < (other.paidMicros, other.charge.agreedMicros) ? other : one
    }
    return latest.values.sorted { ($0.terms.end, $0.trade) < ($1.terms.end, $1.trade) }
  }

  /// The end of the last hours that may have been sold; zero if none were.
  public var soldUntil: Timestamp { status?.salesCount ?? 0 > 0 ? claim.end : .zero }

  /// The hours of a resale or a pledge that buyers hold.
  public var reportedHours: Timetable {
    guard let hours = claim.hours?.timetable else { return Timetable() }
    return sales.reduce(Timetable()) { $0.adding(heldHours(of: $1)) }.intersection(hours)
  }

  /// The hours of a resale or a pledge that no buyer holds.
  public var unsoldHours: Timetable { remainingHours(in: status).subtracting(reportedHours) }

  /// What the claim is entitled to of the payments so far, before its cap, in micro-units.
  public var earnedMicros: Int64 { sales.sum(claim.proceeds(of:)) }

  /// What the sold hours of a resale or a pledge will still bring if their buyers pay, in micro-units.
  public var expectedMicros: Int64 {
    guard claim.hours != nil else { return 0 }
    return sales.sum { sale in
      let isFinal = sale.charge.record.hasEnd || sale.charge.agreedMicros > 0
      let returned = sale.charge.sale.hours.subtracting(heldHours(of: sale))
      let bookedMicros = sale.terms.total.micros - sale.terms.price.cost(gpuSeconds: returned.gpuSeconds)
      let due = isFinal ? sale.charge.agreedMicros : max(0, bookedMicros)
      return max(0, due.scaled(by: claim.basisPoints, over: Claim.whole) - claim.proceeds(of: sale))
    }
  }

  /// The proceeds that the parties for which `isIncluded` holds have been credited, in micro-units.
  public func proceedsMicros(of trade: TradeID? = nil, to isIncluded: (NodeID) -> Bool) -> Int64 {
    guard let trade else {
      return unorderedPostings.filter { $0.kind == .proceeds && isIncluded($0.party) }.sum(\.micros)
    }
    return Set(beneficiaries + [claim.grantor]).filter(isIncluded).sum {
      posting(.proceeds, to: $0, of: trade)?.micros ?? 0
    }
  }

  private func heldHours(of sale: ReportedSale) -> Timetable {
    sale.charge.sale.hours.part(to: status?.returns[sale.trade] ?? .maximum)
  }
}

extension Timetable {
  /// The blocks in a market's slots. A slot that is only partly in a block counts as a whole.
  public func offerBlocks(slotMilliseconds: TimeSpan) -> [OfferBlock] {
    blocks.map { block in
      let start = Slot(block.start.sinceEpoch / slotMilliseconds)
      let end = Slot((block.end + slotMilliseconds - 1) / slotMilliseconds)
      return OfferBlock(gpus: block.gpus, slots: SlotRange(start: start, end: end))
    }
  }
}
