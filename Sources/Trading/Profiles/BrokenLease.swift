import Gossip
import NodeCrypto
import ProviderTerms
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

  /// Nil unless both parties have signed that the provider is at fault.
  public init?(_ end: SignedEnd, of terms: Terms) {
    guard end.isAgreed, Self.isFailure(end.end, of: terms) else { return nil }
    self.terms = terms
    signedEnd = end
  }

  init(wire: WireBrokenLease) throws(DocumentError) {
    do {
      terms = try Terms(decoding: Array(wire.terms))
    } catch {
      throw .field("terms", value: "invalid (\(error))", allowed: "the terms of a trade")
    }
    signedEnd = try SignedEnd(wire: wire.end)
    guard signedEnd.isAgreed, Self.isFailure(signedEnd.end, of: terms) else {
      throw .field("end", value: "not an agreed failure", allowed: "an end that both signed as the provider's fault")
    }
  }

  /// An interruption names the provider too, but the buyer of interruptible hours has agreed to it.
  private static func isFailure(_ end: End, of terms: Terms) -> Bool {
    end.fault == .provider && (end.reason != .interrupted || terms.tier == .firm)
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
    try signedEnd.verify(terms, network: network)
  }
}
