import Leases
import Market
import Settlement

/// What a lease costs according to its documents.
public struct Charge: Hashable, Sendable {
  /// What was sold.
  public let sale: Sale
  /// The agreed reading and the ends.
  public let proof: LeaseRecord
  /// What both have signed, in micro-units.
  public let agreedMicros: Int64
  /// What only the provider has signed, on top of that.
  public let claimedMicros: Int64
  /// The id of one of its GPUs, which tells the machine.
  public let gpu: String?

  /// The charge that follows from a record.
  public init(_ sale: Sale, _ record: LeaseRecord) {
    self.sale = sale
    proof = record.proof
    agreedMicros = sale.micros(for: record.agreedReading?.reading)
    claimedMicros = sale.micros(for: record.reading) - agreedMicros
    gpu = record.ready?.ready.gpus.first?.id
  }

  /// The reading that both have signed.
  public var reading: Reading? { proof.agreedReading?.reading }

  /// The moment under which it is booked: the last one of its window, so that no late reading moves it to another month.
  public var time: Timestamp { sale.terms.end - 1 }

  /// The end that is held against a party. A renter that gives a lease back pays for it, and breaks nothing.
  public func blame(of party: Party) -> SignedEnd? {
    proof.ends.first { $0.end.fault == party && (party == .provider || $0.end.reason != .givenUp) }
  }

  /// What it will cost between two moments, in micro-units.
  func micros(from start: Timestamp, to end: Timestamp) -> Int64 {
    guard !proof.hasEnd else { return 0 }
    let seconds = sale.gpuSeconds(from: max(start, sale.terms.start), to: min(end, sale.terms.end))
    return sale.terms.price.total(gpus: 1, seconds: seconds)?.micros ?? 0
  }
}
