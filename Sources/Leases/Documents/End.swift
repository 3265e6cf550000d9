import Market
import NodeCrypto
import Settlement
import Wire

/// Why a lease ended before the end of its window.
public enum EndReason: UInt8, Hashable, Sendable, CaseIterable {
  /// The renter did not come to check what was ready.
  case renterAbsent = 1
  /// The renter found less than it had bought.
  case notAsSold = 2
  /// The provider could not prepare the machine.
  case notPrepared = 3
  /// An owner ended it.
  case givenUp = 4
  /// It was paused for too long, because readings were not signed or the credit was used up.
  case unpaid = 5

  /// Whose fault it can be.
  var faults: [Party] {
    switch self {
    case .renterAbsent, .unpaid: [.renter]
    case .notAsSold, .notPrepared: [.provider]
    case .givenUp: [.provider, .renter]
    }
  }
}

/// The statement that a lease has ended before the end of its window. No statement is needed at that end.
public struct End: Signable {
  /// The purpose of the parties' signatures.
  public static let domain = SigningDomain.end
  /// The longest note in bytes.
  public static let maximumNoteBytes = 256

  /// The trade.
  public let trade: TradeID
  /// When it ended.
  public let time: Timestamp
  /// Why.
  public let reason: EndReason
  /// Whose fault it is.
  public let fault: Party
  /// Details for people; may be empty.
  public let note: String

  /// An end; of a longer note only the beginning is kept.
  public init(trade: TradeID, time: Timestamp, reason: EndReason, fault: Party, note: String = "") {
    self.trade = trade
    self.time = time
    self.reason = reason
    self.fault = fault
    self.note = printable(note, maximumBytes: Self.maximumNoteBytes)
  }

  /// The canonical encoding, which the parties sign.
  public func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, trade.bytes)
    out.append(2, time.wire)
    out.append(3, UInt64(reason.rawValue))
    out.append(4, UInt64(fault.rawValue))
    out.append(5, note.utf8)
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let (trade, timeMs) = (reader.bytes(1), reader.uint64(2))
    let (reason, fault, note) = (reader.uint64(3), reader.uint64(4), reader.string(5))
    guard reader.isComplete else { throw .notCanonical("End", bytes) }
    self.trade = try identifier(trade, "trade")
    time = try Leases.time(timeMs)
    let known: EndReason = try choice(reason, "reason")
    guard let party = UInt8(exactly: fault).flatMap(Party.init), known.faults.contains(party) else {
      let allowed = known.faults.map { "\($0.rawValue) (\($0))" }.joined(separator: " or ")
      throw .field("fault", value: "\(fault)", allowed: "\(allowed) with the reason \(reason)")
    }
    (self.reason, self.fault, self.note) = (known, party, note)
    try checkText(note, "note", 0...Self.maximumNoteBytes)
  }
}

/// An end that one party has signed, which is a claim, or both.
public struct SignedEnd: Hashable, Sendable {
  /// What it says.
  public let end: End
  /// The provider's signature over it.
  public private(set) var providerSignature: Signature?
  /// The renter's signature over it.
  public private(set) var renterSignature: Signature?

  /// An end that one party signs.
  public init(_ end: End, by identity: Identity, as party: Party, network: NetworkID) {
    self.end = end
    sign(by: identity, as: party, network: network)
  }

  /// Whether both have signed.
  public var isAgreed: Bool { providerSignature != nil && renterSignature != nil }

  /// The party whose claim it is; the provider if both have signed.
  var claimant: Party { providerSignature != nil ? .provider : .renter }

  /// The same with the signature of the other party.
  public func countersigned(by identity: Identity, as party: Party, network: NetworkID) -> SignedEnd {
    var both = self
    both.sign(by: identity, as: party, network: network)
    return both
  }

  private mutating func sign(by identity: Identity, as party: Party, network: NetworkID) {
    let signature = identity.sign(end.encoded(), domain: .end, network: network)
    if party == .provider { providerSignature = signature } else { renterSignature = signature }
  }

  /// Checks that this belongs to the sale, and the signatures.
  ///
  /// Complexity: up to two Ed25519 verifications.
  public func verify(_ sale: Sale, network: NetworkID) throws(DocumentError) {
    try sale.checkTrade(end.trade)
    guard end.time < sale.terms.end else {
      throw .field(
        "time_ms", value: "\(end.time.milliseconds)",
        allowed: "at most \(sale.terms.end.milliseconds - 1), before the lease ends by itself")
    }
    if let providerSignature { try sale.check(providerSignature, of: .provider, over: end, network: network) }
    if let renterSignature { try sale.check(renterSignature, of: .renter, over: end, network: network) }
  }

  func encoded() -> [UInt8] {
    var out = CanonicalWriter()
    out.append(1, end.encoded())
    out.append(2, providerSignature?.bytes ?? [])
    out.append(3, renterSignature?.bytes ?? [])
    return out.encoded
  }

  init(_ bytes: UnsafeRawBufferPointer) throws(DocumentError) {
    var reader = CanonicalReader(bytes)
    let (end, provider, renter) = (reader.bytes(1), reader.bytes(2), reader.bytes(3))
    guard reader.isComplete else { throw .notCanonical("SignedEnd", bytes) }
    self.end = try End(end)
    guard !provider.isEmpty || !renter.isEmpty else {
      throw .field("provider_signature", value: "empty, like renter_signature", allowed: "at least one of the two")
    }
    if !provider.isEmpty { providerSignature = try signature(provider, "provider_signature") }
    if !renter.isEmpty { renterSignature = try signature(renter, "renter_signature") }
  }
}

extension SignedEnd: Comparable {
  /// The order in which ends of one lease count: the later one.
  public static func < (left: SignedEnd, right: SignedEnd) -> Bool {
    if left.end.time != right.end.time { return left.end.time < right.end.time }
    return left != right && left.encoded().lexicographicallyPrecedes(right.encoded())
  }
}
