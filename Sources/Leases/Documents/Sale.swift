import Market
import NodeCrypto
import Settlement

/// One of the two sides of a lease.
public enum Party: UInt8, Hashable, Sendable {
  /// The owner of the machine.
  case provider = 1
  /// The buyer of the trade, who uses the machine.
  case renter = 2

  /// The other side.
  public var other: Party { self == .provider ? .renter : .provider }
}

/// A settled trade, with all that the rules of its lease need to know of it.
public struct Sale: Hashable, Sendable {
  /// The trade's id, which is also the lease's.
  public let trade: TradeID
  /// What both parties have signed.
  public let terms: Terms
  /// The memory of one GPU in MiB: what the offer states, otherwise the class's; 0 when it is unknown.
  public let memoryMiB: UInt32

  /// A sale under the terms of a receipt that was verified.
  public init(_ terms: Terms, memoryMiB: UInt32) {
    trade = Blake2b.hash(terms.encoded())
    self.terms = terms
    self.memoryMiB = memoryMiB
  }

  /// The node of a party.
  public func node(_ party: Party) -> NodeID { party == .provider ? terms.provider : terms.buyer }

  /// The length of the lease.
  var milliseconds: Int64 { terms.end - terms.start }

  /// Whether its machine can go on in another lease of the same renter: as many GPUs of the same class, right after it.
  public func canGoOn(in next: Sale) -> Bool {
    let (own, other) = (terms, next.terms)
    return own.provider == other.provider && own.buyer == other.buyer && own.gpuClass == other.gpuClass
      && own.gpus == other.gpus && own.end == other.start
  }

  /// What the GPUs lack of what was bought, for people; nil if they lack nothing.
  public func shortfall(of gpus: [LeasedGPU]) -> String? {
    if gpus.count < terms.gpus { return "\(gpus.count) GPUs; bought: \(terms.gpus)" }
    guard let least = gpus.map(\.memoryMiB).min(), !isEnough(memoryMiB: least) else { return nil }
    return "a GPU with \(least) MiB; bought: \(memoryMiB) MiB"
  }

  /// Drivers keep a part of a board's memory, so a tenth may be missing, as when a GPU's class is found.
  func isEnough(memoryMiB found: UInt32) -> Bool { UInt64(found) * 10 >= UInt64(memoryMiB) * 9 }

  /// When the machine may be used: in the window, and before it for at most the lease's length.
  var useTimes: Range<Timestamp> { terms.start - milliseconds..<terms.end }

  /// Checks that the machine may be used at a moment.
  func checkUse(_ time: Timestamp) throws(DocumentError) {
    guard useTimes.contains(time) else {
      throw .field(
        "time_ms", value: "\(time.milliseconds)",
        allowed: "\(useTimes.lowerBound.milliseconds) to \(terms.end.milliseconds - 1), the lease and as long before it"
      )
    }
  }

  /// Checks that a statement is about this trade.
  func checkTrade(_ other: TradeID) throws(DocumentError) {
    guard other == trade else { throw .field("trade", value: other.hex, allowed: trade.hex) }
  }

  /// Checks a party's signature over a statement.
  func check(
    _ signature: Signature, of party: Party, over statement: some Signable, network: NetworkID
  ) throws(DocumentError) {
    let domain = type(of: statement).domain
    guard let key = try? VerifyingKey(node(party)),
      key.isValid(signature, over: statement.encoded(), domain: domain, network: network)
    else { throw .signature(party, node(party), purpose: "\(domain)") }
  }

  /// What is wrong with the GPUs that were found on the machine of a ready, for people; nil if nothing is.
  public func fault(of gpus: [LeasedGPU], against ready: Ready) -> String? {
    shortfall(of: gpus) ?? (ready.isOn(gpus) ? nil : "other GPUs than the provider has signed")
  }
}
