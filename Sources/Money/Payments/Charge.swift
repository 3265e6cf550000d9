import Leases
import Market
import NodeCrypto
import Profiles
import ProviderTerms
import Records
import Settlement
import Wire

/// A trade between two nodes, and what its lease has cost according to its documents. It proves itself, so a node that
/// has lost everything can take it back from the other party.
///
/// It is an immutable class because an account's record and its journal both hold every charge.
public final class Charge: Sendable {
  /// What was sold.
  public let sale: Sale
  /// The proof of the trade.
  public let receipt: Receipt
  /// The readings and the ends.
  public let record: LeaseRecord
  /// Whether a worker delivers it. Nothing is metered in a trade that is delivered by hand.
  public let isLease: Bool
  /// The id of one of its GPUs, which identifies the machine; nil when the charge came from the other node.
  public let gpu: String?

  /// The charge for a trade with this lease record; nil for a trade without a lease.
  public convenience init(_ sale: Sale, receipt: Receipt, record: LeaseRecord?) {
    self.init(
      sale, receipt, record?.billing ?? LeaseRecord(), isLease: record != nil, gpu: record?.ready?.ready.gpus.first?.id)
  }

  private init(_ sale: Sale, _ receipt: Receipt, _ record: LeaseRecord, isLease: Bool, gpu: String?) {
    self.sale = sale
    self.receipt = receipt
    self.record = record
    self.isLease = isLease
    self.gpu = gpu
  }

  /// Whether it was delivered by hand, and is billed or cancelled.
  public var isByHand: Bool { record.isByHand }
  /// Whether its documents say what it costs. Otherwise only its receipt does.
  public var isBilled: Bool { isLease || isByHand }
  /// From when on a correction counts as payment for it. The price of a trade that no meter measures is known at once.
  package var admissibleFrom: Timestamp {
    isLease && !isByHand && record != LeaseRecord() ? stopTime : sale.terms.deadline
  }

  /// The same with more documents.
  package func adding(_ insert: (inout LeaseRecord) -> Void) -> Charge {
    var record = record
    insert(&record)
    return Charge(sale, receipt, record, isLease: isLease, gpu: gpu)
  }

  /// The reading that both have signed.
  public var reading: Reading? { record.agreedReading?.reading }
  /// What both have signed, in micro-units.
  public var agreedMicros: Int64 { sale.micros(for: reading) }
  /// The most that claims can charge for its hours: what the agreed reading leaves of the total.
  package var maximumWithheldMicros: Int64 { max(0, sale.terms.total.micros - agreedMicros) }
  /// What the provider has billed, whether or not the renter has signed it.
  public var billedMicros: Int64 { sale.micros(for: record.reading) }

  /// The public proof against the provider; nil unless both parties have signed that it failed.
  package var brokenLease: BrokenLease? { record.agreedEnd.flatMap { BrokenLease($0, of: sale.terms) } }

  /// The moment under which it is booked: the last one of its window, so that no late reading moves it to another month.
  public var time: Timestamp { sale.terms.end - 1 }
  /// When its machine stopped, according to the documents.
  public var stopTime: Timestamp { record.ends.map(\.end.time).min() ?? sale.terms.end }
  /// The metered GPU time up to ``stopTime``. If an early end costs the whole window, the last reading counts beyond it.
  public var deliveredGPUSeconds: Int64 {
    min(record.reading?.gpuSeconds ?? 0, sale.gpuSeconds(from: sale.terms.start, to: stopTime))
  }

  /// The end that is held against a party. A renter that gives a lease back pays for it, and breaks nothing.
  public func blame(of party: Party) -> SignedEnd? {
    record.ends.first { signed in
      let end = signed.end
      let isAllowed = party == .provider ? record.isProperInterruption(end, of: sale) : end.reason == .givenUp
      return end.fault == party && !isAllowed
    }
  }

  /// The charge with all that either version knows; nil when the other adds nothing.
  package func merged(with other: Charge) -> Charge? {
    var merged = record
    merged.merge(other.record)
    guard merged != record || (other.isLease && !isLease) || (other.gpu != nil && gpu == nil) else { return nil }
    return Charge(sale, receipt, merged, isLease: isLease || other.isLease, gpu: gpu ?? other.gpu)
  }

  /// Checks the receipt and each document that a version which was checked before does not have.
  public func verify(network: NetworkID, known: Charge?) throws(DocumentError) {
    if known == nil {
      do {
        _ = try receipt.verify(network: network)
      } catch {
        throw .field("the receipt of \(sale.trade)", value: "invalid (\(error))", allowed: "a valid one")
      }
    }
    try record.verify(sale, network: network, known: known?.record ?? LeaseRecord())
  }

  /// The readings and the ends, encoded.
  package var leaseBytes: [UInt8] { LeaseMessage(trade: sale.trade, record: record).encoded() }
}

extension Charge: WireCoded {
  /// The charge as a message.
  public var wire: WireCharge {
    var wire = WireCharge()
    wire.terms = .init(receipt.termsBytes)
    wire.takerSignature = .init(receipt.takerSignature.bytes)
    wire.acceptance = .init(receipt.acceptanceBytes)
    wire.makerSignature = .init(receipt.makerSignature.bytes)
    wire.confirmation = .init(receipt.confirmation?.bytes ?? [])
    wire.confirmationSignature = .init(receipt.confirmation?.signature.bytes ?? [])
    wire.lease = .init(leaseBytes)
    return wire
  }

  /// Reads a charge. Its signatures are not verified.
  public convenience init(wire: WireCharge) throws(DocumentError) {
    let terms: Terms
    do {
      terms = try Terms(decoding: Array(wire.terms))
    } catch {
      throw .field("terms", value: "invalid (\(error))", allowed: "the terms of a trade")
    }
    var confirmation: SignedBytes?
    if !wire.confirmation.isEmpty || !wire.confirmationSignature.isEmpty {
      let signature = try Field.signature(wire.confirmationSignature, "confirmation_signature")
      confirmation = SignedBytes(bytes: Array(wire.confirmation), signature: signature)
    }
    let receipt = Receipt(
      termsBytes: Array(wire.terms), takerSignature: try Field.signature(wire.takerSignature, "taker_signature"),
      acceptanceBytes: Array(wire.acceptance),
      makerSignature: try Field.signature(wire.makerSignature, "maker_signature"), confirmation: confirmation)
    let record = try LeaseMessage(decoding: wire.lease).record.billing
    let isLease = record != LeaseRecord() && !record.isByHand
    self.init(Sale(terms, memoryMiB: 0), receipt, record, isLease: isLease, gpu: nil)
    guard leaseBytes.elementsEqual(wire.lease) else {
      throw .field("lease", value: "\(wire.lease.count) bytes", allowed: "this trade with only its ends and readings")
    }
  }
}
