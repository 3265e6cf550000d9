import Market
import NodeCrypto
import Settlement
import Wire

/// A ready that the provider has signed and, once its node has looked at the machine, the renter.
public struct SignedReady: Hashable, Sendable {
  /// What the provider says.
  public let ready: Ready
  /// The provider's signature over it.
  public let signature: Signature
  /// What the renter has found, and its signature; nil while the ready is only the provider's claim.
  public let countersignature: Countersignature?

  /// A check with the renter's signature.
  public struct Countersignature: Hashable, Sendable {
    /// What the renter has found.
    public let check: Check
    /// The renter's signature over it.
    public let signature: Signature
    /// The provider's signature over it; nil until its node has seen the check.
    public fileprivate(set) var providerSignature: Signature?
  }

  /// A ready that the provider signs.
  public init(_ ready: Ready, by provider: Identity, network: NetworkID) {
    self.ready = ready
    signature = provider.sign(ready.encoded(), domain: .ready, network: network)
    countersignature = nil
  }

  private init(_ ready: Ready, _ signature: Signature, _ countersignature: Countersignature?) {
    self.ready = ready
    self.signature = signature
    self.countersignature = countersignature
  }

  /// The same with what the renter found, which it signs.
  public func countersigned(_ check: Check, by renter: Identity, network: NetworkID) -> SignedReady {
    SignedReady(
      ready, signature,
      Countersignature(check: check, signature: renter.sign(check.encoded(), domain: .check, network: network)))
  }

  /// The same with the provider's signature over what the renter has found.
  public func acknowledged(by provider: Identity, network: NetworkID) -> SignedReady {
    guard var both = countersignature else { return self }
    both.providerSignature = provider.sign(both.check.encoded(), domain: .check, network: network)
    return SignedReady(ready, signature, both)
  }

  /// Checks that this belongs to the sale, and the signatures.
  ///
  /// Complexity: a hash and up to three Ed25519 verifications.
  public func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(ready.trade)
    try sale.checkUse(ready.time)
    try sale.check(signature, of: .provider, over: ready, network: network)
    guard let countersignature else { return }
    let (check, digest): (Check, Digest) = (countersignature.check, Blake2b.hash(ready.encoded()))
    guard check.ready == digest else { throw .field("ready", value: check.ready.hex, allowed: digest.hex) }
    try sale.checkUse(check.time)
    try sale.check(countersignature.signature, of: .renter, over: check, network: network)
    if let signature = countersignature.providerSignature {
      try sale.check(signature, of: .provider, over: check, network: network)
    }
  }

  func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, ready.encoded())
    out.append(2, signature.bytes)
    if let countersignature {
      out.append(3, countersignature.check.encoded())
      out.append(4, countersignature.signature.bytes)
      out.append(5, countersignature.providerSignature?.bytes ?? [])
    }
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let (ready, providerSignature) = (reader.bytes(1), reader.bytes(2))
    let (check, renterSignature, second) = (reader.bytes(3), reader.bytes(4), reader.bytes(5))
    guard reader.isComplete else { throw .notCanonical("SignedReady", bytes) }
    self.ready = try Ready(ready)
    signature = try Leases.signature(providerSignature, "provider_signature")
    guard !check.isEmpty || !renterSignature.isEmpty || !second.isEmpty else {
      countersignature = nil
      return
    }
    countersignature = Countersignature(
      check: try Check(check), signature: try Leases.signature(renterSignature, "renter_signature"),
      providerSignature: second.isEmpty ? nil : try Leases.signature(second, "provider_check_signature"))
  }
}

extension SignedReady: Comparable {
  /// The order in which readies of one lease count: one that both have signed before a claim, then the later one.
  public static func < (left: SignedReady, right: SignedReady) -> Bool {
    let (isLeftAgreed, isRightAgreed) = (left.countersignature != nil, right.countersignature != nil)
    if isLeftAgreed != isRightAgreed { return isRightAgreed }
    if left.ready.time != right.ready.time { return left.ready.time < right.ready.time }
    return left != right && left.encoded().lexicographicallyPrecedes(right.encoded())
  }
}
