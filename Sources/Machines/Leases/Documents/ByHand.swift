import Market
import ProviderTerms

/// The documents of a trade whose provider hands the machine over without a worker. They travel in the account.
private enum ByHand {
  static let source: String = "by hand"
  static let cancellationNote: String = "cancelled before it was handed over"
}

extension Reading {
  /// The bill for all hours of a trade. It is the same whenever it is made, so that making it again changes nothing.
  public init(billingByHand sale: Sale) {
    self.init(trade: sale.trade, number: 1, time: sale.terms.end, gpuSeconds: sale.hours.gpuSeconds)
    evidence = Evidence(source: ByHand.source, joules: 0, loadPercent: 0, memoryMiB: 0)
  }
}

extension End {
  /// A buyer's cancellation of a trade.
  public init(cancellingByHand sale: Sale, at time: Timestamp) {
    self.init(trade: sale.trade, time: time, reason: .givenUp, fault: .renter, note: ByHand.cancellationNote)
  }
}

extension LeaseRecord {
  /// Whether it has one of those documents.
  public var isByHand: Bool {
    reading?.evidence?.source == ByHand.source || (agreedEnd ?? renterEndStatement)?.end.note == ByHand.cancellationNote
  }
}
