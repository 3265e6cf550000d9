import Market
import NodeCrypto
import Records
import Wire

/// A ready that the provider has signed and, once the renter's node has looked at the machine, the check of it.
public struct SignedReady: Hashable, Sendable {
  private let announcement: Cosigned<Ready>
  /// What the renter has found; nil while the ready is only the provider's claim.
  public private(set) var countersignature: Cosigned<Check>?

  public init(_ ready: Ready, by provider: Identity, network: NetworkID) {
    announcement = Cosigned(ready, by: provider, as: .provider, network: network)
  }

  /// What the provider says.
  public var ready: Ready { announcement.statement }
  /// What the renter has found, once it has signed that.
  public var check: Check? { countersignature?.statement }

  /// The same with what the renter found, which it signs.
  public func countersigned(_ check: Check, by renter: Identity, network: NetworkID) -> SignedReady {
    var checked = self
    checked.countersignature = Cosigned(check, by: renter, as: .renter, network: network)
    return checked
  }

  /// The same with the provider's signature over what the renter has found.
  public func acknowledged(by provider: Identity, network: NetworkID) -> SignedReady {
    var acknowledged = self
    acknowledged.countersignature = countersignature?.countersigned(by: provider, as: .provider, network: network)
    return acknowledged
  }

  /// Checks that this belongs to the sale, and the signatures.
  ///
  /// - Complexity: a hash and up to three Ed25519 verifications.
  func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(ready.trade)
    try sale.checkUse(ready.time)
    try announcement.verifySignatures(network: network, node: sale.node)
    guard let countersignature else { return }
    let check = countersignature.statement
    let digest: Digest = Blake2b.hash(ready.encoded())
    guard check.ready == digest else { throw .field("ready", value: check.ready.hex, allowed: digest.hex) }
    try sale.checkUse(check.time)
    try countersignature.verifySignatures(network: network, node: sale.node)
  }
}

// On the wire, the two documents share one message.
extension SignedReady: WireCoded {
  /// The ready and the check as a message.
  public var wire: WireSignedReady {
    let ready = announcement.wire
    let check = countersignature?.wire ?? WireCosigned()
    var wire = WireSignedReady()
    wire.ready = ready.statement
    wire.providerSignature = ready.firstSignature
    wire.check = check.statement
    wire.renterSignature = check.firstSignature
    wire.providerCheckSignature = check.secondSignature
    return wire
  }

  /// Reads a ready and its check. Their signatures are not verified.
  public init(wire: WireSignedReady) throws(DocumentError) {
    var ready = WireCosigned()
    ready.statement = wire.ready
    ready.firstSignature = wire.providerSignature
    announcement = try Cosigned(wire: ready)
    var check = WireCosigned()
    check.statement = wire.check
    check.firstSignature = wire.renterSignature
    check.secondSignature = wire.providerCheckSignature
    countersignature = check == WireCosigned() ? nil : try Cosigned(wire: check)
  }
}

extension SignedReady: Comparable {
  /// The order in which readies of one lease count: one that both have signed before a claim, then the later one.
  public static func < (left: SignedReady, right: SignedReady) -> Bool {
    let isLeftChecked = left.countersignature != nil
    let isRightChecked = right.countersignature != nil
    if isLeftChecked != isRightChecked { return isRightChecked }
    if left.ready.time != right.ready.time { return left.ready.time < right.ready.time }
    return left != right && left.encoded().lexicographicallyPrecedes(right.encoded())
  }
}
