import Gossip
import Leases
import NodeCrypto
import Records
import Settlement
import Wire

/// The proof that a provider failed to deliver: the terms of a trade, and an end that both parties signed as its fault.
///
/// The end names the trade by the hash of its terms, so the provider's signature also binds the provider to its role.
public struct BrokenLease: Hashable, Sendable {
  /// The terms of the trade.
  public let terms: Terms
  /// The end that both parties signed.
  public let signedEnd: SignedEnd

  /// The proof in a lease's record; nil unless both parties have signed that the provider is at fault.
  ///
  /// An interruptible lease has none: earlier versions cannot read its terms, and would bar any peer that sent it.
  public init?(sale: Sale, record: LeaseRecord) {
    guard sale.terms.tier == .firm, let end = record.agreedEnd, end.end.fault == .provider else { return nil }
    terms = sale.terms
    signedEnd = end
  }

  init(wire: WireBrokenLease) throws(DocumentError) {
    do {
      terms = try Terms(decoding: Array(wire.terms))
    } catch {
      throw .field("terms", value: "invalid (\(error))", allowed: "the terms of a trade")
    }
    guard terms.tier == .firm else { throw .field("terms", value: "interruptible", allowed: "those of a firm lease") }
    signedEnd = try SignedEnd(wire: wire.end)
    guard signedEnd.isAgreed, signedEnd.end.fault == .provider else {
      throw .field("end", value: "not an agreed failure", allowed: "an end that both signed as the provider's fault")
    }
  }

  /// The proof as it is gossiped and stored.
  public var bulletin: Bulletin {
    var wire = WireBulletin()
    wire.brokenLease.terms = .init(terms.encoded())
    wire.brokenLease.end = signedEnd.wire
    let end = signedEnd.end
    return Bulletin(subject: terms.provider, slot: .brokenLease(end.trade), time: end.time, bytes: wire.encoded())
  }

  /// Checks that the end belongs to the terms, and both signatures.
  func verify(network: NetworkID) throws(DocumentError) {
    var record = LeaseRecord()
    record.insert(signedEnd)
    try record.verify(Sale(terms, memoryMiB: 0), network: network)
  }
}
