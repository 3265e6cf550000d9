import Market
import NodeCrypto
import Settlement
import Wire

/// A reading that the provider has signed, which is a claim, or both parties.
public struct SignedReading: Hashable, Sendable {
  /// What it says.
  public let reading: Reading
  private let providerSignature: Signature
  private var renterSignature: Signature?

  /// A reading that the provider signs.
  public init(_ reading: Reading, by provider: Identity, network: NetworkID) {
    self.reading = reading
    providerSignature = reading.signed(by: provider, network: network).signature
  }

  /// Whether both have signed.
  var isAgreed: Bool { renterSignature != nil }

  /// The same with the renter's signature.
  public func countersigned(by renter: Identity, network: NetworkID) -> SignedReading {
    var both = self
    both.renterSignature = reading.signed(by: renter, network: network).signature
    return both
  }

  /// Checks that this is no more than was sold, and the signatures.
  func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(reading.trade)
    _ = try number(reading.time.wire, "time_ms", sale.terms.start.milliseconds...sale.terms.end.milliseconds)
    _ = try number(
      UInt64(reading.gpuSeconds), "gpu_seconds", 0...sale.gpuSeconds(from: sale.terms.start, to: reading.time))
    try sale.check(providerSignature, of: .provider, over: reading, network: network)
    if let renterSignature { try sale.check(renterSignature, of: .renter, over: reading, network: network) }
  }

  /// Of two claims the later one counts, so that a provider can take back a mistake; of two agreed readings the higher.
  fileprivate var rank: (Int64, Int64) { (isAgreed ? reading.gpuSeconds : -1, reading.number) }

  func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, reading.encoded())
    out.append(2, providerSignature.bytes)
    out.append(3, renterSignature?.bytes ?? [])
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    reading = try Reading(reader.bytes(1))
    providerSignature = try signature(reader.bytes(2), "provider_signature")
    if let part = reader.message(3) { renterSignature = try signature(part, "renter_signature") }
    guard reader.isComplete else { throw .notCanonical("SignedReading", bytes) }
  }
}

extension SignedReading: Comparable {
  /// The order in which readings of one lease count.
  public static func < (left: SignedReading, right: SignedReading) -> Bool {
    if left.rank != right.rank { return left.rank < right.rank }
    return left != right && left.encoded().lexicographicallyPrecedes(right.encoded())
  }
}

extension Sale {
  /// The lease's GPUs times the seconds that begin on the clock between two moments. Pieces add up to the whole, wherever
  /// they are cut.
  public func gpuSeconds(from start: Timestamp, to end: Timestamp) -> Int64 {
    Int64(clamping: Int128(terms.gpus) * Int128(max(0, end.milliseconds / 1000 - start.milliseconds / 1000)))
  }

  /// What a reading costs in micro-units. It is rounded as the receipt's total is, and only once.
  public func micros(for reading: Reading?) -> Int64 {
    (terms.price.total(gpus: 1, seconds: reading?.gpuSeconds ?? 0) ?? terms.total).micros
  }
}
